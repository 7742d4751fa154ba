-- Lists what the repair in this transaction has changed, according to the audit trail.
WITH entry AS (
  SELECT *, twinbox_audit_stored(action, ids) AS stored FROM twinbox_audit WHERE at = now()
)
SELECT max(entry.id) OVER () AS number, action, concat(CASE WHEN stored <> '{}' THEN 'stored:' END, item) AS id, coalesce(event, item) AS event, consumer,
       count(*) OVER () AS count
FROM entry, unnest(coalesce(nullif(stored, '{}'), ids), events, consumers) WITH ORDINALITY AS items (item, event, consumer, n)
WHERE action = (SELECT action FROM entry ORDER BY id DESC LIMIT 1)
ORDER BY entry.id, n
LIMIT :limit
