-- Decides about each of the consumer's calls in doubt.
CREATE TEMPORARY TABLE plan ON COMMIT DROP AS
WITH record AS (
  SELECT key, min(response) AS response, count(DISTINCT (sent_key, response)) AS rows FROM made GROUP BY key
)
SELECT m.id, record.response,
       CASE
         WHEN record.rows = 1 THEN 'answered'
         WHEN record.rows > 1 THEN 'several rows'
         WHEN :others = 'keep' THEN 'kept'
         WHEN m.call_state = 'in flight' THEN 'in flight'
         WHEN c.partly_done THEN 'partly done'
         WHEN :others = 'make' AND EXISTS (SELECT FROM made WHERE key IS NULL) THEN 'unknown keys'
         WHEN :others = 'waive' OR c.waived THEN 'waived'
         WHEN :others = 'make' AND c.doubt = 'unclear' THEN 'unclear'
         ELSE 'made'
       END AS outcome
FROM inbox_message AS m
JOIN transactional_inbox_call AS c ON c.consumer = m.consumer AND c.idempotency_key = m.key
LEFT JOIN record USING (key)
WHERE m.consumer = :consumer
  AND m.state NOT IN ('discarded', 'applied')
  AND c.answer IS NULL
  AND c.doubt <> 'settled'
  AND (CAST(:ids AS text) IS NULL OR m.id IN (SELECT id FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)))
