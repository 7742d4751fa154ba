-- Lists what the repair in this transaction has changed, according to the audit trail.
WITH entry AS (
  -- The prefix is computed here, because reading the whole array again for each id would take quadratic time.
  SELECT twinbox_audit.*, stored, CASE WHEN stored <> '{}' THEN 'stored:' END AS prefix
  FROM twinbox_audit, twinbox_audit_stored(action, ids) AS stored
  WHERE at = now()
)
SELECT max(entry.id) OVER () AS number, action, concat(prefix, item) AS id, coalesce(event, item) AS event, consumer,
       count(*) OVER () AS count
FROM entry, unnest(coalesce(nullif(stored, '{}'), ids), events, consumers) WITH ORDINALITY AS items (item, event, consumer, n)
WHERE action = (SELECT action FROM entry ORDER BY id DESC LIMIT 1)
ORDER BY entry.id, n
LIMIT :limit
