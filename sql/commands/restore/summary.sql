-- Counts the consumer's restored messages by what happens to them next.
SELECT count(*) AS messages,
       CASE
         WHEN l.due_at IS DISTINCT FROM 'infinity' OR l.replay THEN 'will be applied when consume starts'
         WHEN c.doubt = 'recent' THEN 'dead letters with a recent call, which may have been made'
         WHEN c.doubt = 'old' THEN 'dead letters whose call may have been made: look at the service'
         WHEN c.doubt = 'unclear' THEN 'dead letters whose call may have been made under another key, or waived: look at the service'
         ELSE 'dead letters for another reason, which inbox-dead shows'
       END AS outcome
FROM transactional_inbox_dead_letter AS l
LEFT JOIN LATERAL (SELECT doubt FROM transactional_inbox_call WHERE consumer = l.consumer AND idempotency_key = l.idempotency_key OFFSET 0) AS c ON true
WHERE l.consumer = :consumer
  AND l.discarded_at IS NULL
  AND (l.attempts + l.failures = 0 OR c.doubt IS NOT NULL)
GROUP BY outcome
ORDER BY outcome DESC
