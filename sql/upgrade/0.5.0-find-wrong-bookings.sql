-- Lists what defects of 0.5.0 may have booked or charged wrongly. See docs/upgrade.md#check-for-wrong-data. It changes nothing.
--   psql "$ADMIN_URL" -f sql/upgrade/0.5.0-find-wrong-bookings.sql

\echo '1. Messages that an operator had retried. For automatic retries, search the log of consume.'
SELECT at, action, name, keys FROM twinbox_audit WHERE action IN ('inbox_replay', 'call_repeat') ORDER BY at;

\echo '2. Calls that were made again with a new key.'
SELECT at, name, keys FROM twinbox_audit WHERE action = 'call_never_made' ORDER BY at;

\echo '3. Payloads from BigQuery that were published under several names. Topics that share rows on purpose are listed, too.'
SELECT array_agg(DISTINCT topic_name || ' / ' || source) AS names, array_agg(id ORDER BY done_at) AS events
FROM pubsub_outbox_done
WHERE message_id IS NOT NULL AND source IN (SELECT source FROM produce_watermark)
GROUP BY payload_hash
HAVING count(DISTINCT (topic_name, source)) > 1;

\echo '4. Functions that use currval or lastval.'
SELECT CAST(oid AS regprocedure) FROM pg_proc WHERE prosrc ~* '(currval|lastval) *\(';

\echo '5. Repairs of a stored message whose id is also a key, even if you named no id. This and query 6 need the outbox and the inbox in one database.'
SELECT a.id AS repair, a.at, a.action, n AS number
FROM twinbox_audit AS a
CROSS JOIN LATERAL (
  SELECT unnest(ids) WHERE action ~ '^(inbox_(replay|discard|assign_key)|call_)'
  UNION
  SELECT CAST(l.id AS text) FROM transactional_inbox_dead_letter AS l
  WHERE action = 'erase' AND l.message_id <> '' AND coalesce(l.idempotency_key, CAST(l.id AS text)) = ANY (ids)) AS given (n)
WHERE n ~ '^[0-9]+$'
  AND (EXISTS (SELECT FROM (SELECT DISTINCT topic_name, source FROM pubsub_outbox_done) AS s
               JOIN pubsub_outbox_done AS d ON d.id = outbox_event_id(s.topic_name, s.source, n))
       OR EXISTS (SELECT FROM transactional_inbox WHERE idempotency_key = n AND consumer IN (SELECT used_by FROM twinbox_name)));

\echo '6. Events whose key was erased, but whose payload is still there.'
SELECT DISTINCT k.used_by AS consumer, o.id
FROM twinbox_name AS k
JOIN twinbox_name AS t ON t.setting = 'topic.name' AND t.used_by = k.used_by
JOIN pubsub_outbox AS o ON o.topic_name = t.value
LEFT JOIN pubsub_outbox_done AS d USING (id)
WHERE k.setting = 'twinbox.consume.key' AND k.value <> 'attributes.outbox_id'
  AND inbox_message_key(k.value, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', o.id) AS json), d.message_id)
      IN (SELECT unnest(ids) FROM twinbox_audit WHERE action = 'erase');

\echo '7. The keys that each run of inbox-history or inbox-restore has stored. Tell the runs apart by their reason.'
SELECT at, reason, unnest(ids) AS key FROM twinbox_audit WHERE action = 'inbox_restore';

\echo '8. Events that a takeover may have charged again. Fill in your values; ran_at is when you ran the command.'
\set topic invoices
\set calls_from 2026-03-01T06:00:00Z
\set ran_at 2026-03-01T09:30:00Z
SELECT id, CASE WHEN o.created_at < :'calls_from' THEN 'still queued' ELSE 'check its watermark' END AS why
FROM pubsub_outbox_done AS d
LEFT JOIN pubsub_outbox AS o USING (id)
WHERE d.topic_name = :'topic' AND d.message_id IS NOT NULL
  AND CASE WHEN o.created_at < :'calls_from' THEN d.done_at > :'ran_at'
           ELSE d.done_at >= :'calls_from' AND d.source IN (SELECT source FROM produce_watermark) END;
