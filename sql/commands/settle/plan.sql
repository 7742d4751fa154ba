-- Plans the command `call-settle`. Uses the external service's CSV export to decide which calls were made before a database restore.
CREATE TEMPORARY TABLE plan ON COMMIT DROP AS
WITH record AS (
  SELECT key, min(response) FILTER (WHERE kind = 'complete') AS response, count(DISTINCT (sent_key, response)) FILTER (WHERE kind = 'complete') AS complete
  FROM made
  WHERE kind <> 'foreign'
  GROUP BY key
),
-- A call that is missing from the service's export counts as never made only if the export is known to reach back far enough.
proof AS MATERIALIZED (
  SELECT
  FROM call_doubt_start(:consumer) AS start,
       LATERAL (SELECT greatest(start, max(intact_until)) FROM twinbox_restore WHERE start BETWEEN date_trunc('second', backup) AND backup) AS intact (until)
  WHERE CAST(:since AS timestamptz) <= start
     OR EXISTS (SELECT FROM made
                WHERE kind = 'complete' AND (SELECT created_at FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = key) < until)
)
SELECT m.id, record.response,
       CASE
         WHEN c.answer IS NOT NULL THEN 'replace'
         WHEN complete = 1 THEN 'answer'
         WHEN complete > 1 THEN 'several rows'
         WHEN complete = 0 THEN 'other suffix'
         WHEN :others = 'keep' THEN 'keep'
         WHEN :others = 'make' AND EXISTS (SELECT FROM made WHERE kind = 'unknown') THEN 'unknown keys'
         WHEN :others <> ALL (allows) THEN substring(state FROM 'in flight|partly done|unclear')
         WHEN :others = 'make' AND NOT EXISTS (TABLE proof) THEN 'no proof'
         -- A call that is missing from the service's export may have been made with another account, if the consumer's settings have changed. So
         -- require the operator to confirm with `--complete-since` that the export lists all calls.
         WHEN :others = 'make' AND CAST(:since AS timestamptz) IS NULL AND (SELECT call_settings_advice(:consumer)) IS NOT NULL THEN 'two accounts'
         WHEN c.waived THEN 'waive'
         ELSE :others
       END AS outcome
FROM inbox_call AS m
CROSS JOIN LATERAL (SELECT doubt, waived, answer FROM transactional_inbox_call WHERE consumer = m.consumer AND idempotency_key = m.key OFFSET 0) AS c
LEFT JOIN record USING (key)
WHERE m.consumer = :consumer
  AND (is_in_doubt
       OR state = 'in flight' AND c.doubt <> 'settled'
       -- Also include failing messages whose saved response differs from the one in the service's export. An earlier run of `call-settle` may have
       -- saved a wrong response, which this run can correct.
       OR c.doubt <> 'settled' AND complete = 1 AND c.answer <> record.response
          AND (SELECT NOT replay AND state IN ('dead', 'retrying') FROM inbox_message WHERE id = m.id))
  AND (CAST(:ids AS text) IS NULL OR m.id IN (SELECT id FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)))
