-- Lists the consumers whose calls an operator has to check at the external service, with advice on which calls to export from it. Right
-- after a restore, that is every consumer that makes calls. Otherwise, it is those that have calls in doubt.
SELECT consumer, call_doubt_advice(consumer) AS advice
FROM (SELECT consumer FROM transactional_inbox_consumer WHERE repeat_call IS NOT NULL AND :has_restored
      UNION
      SELECT consumer FROM inbox_call WHERE NOT :has_restored AND state LIKE 'unknown, in doubt%') AS each
ORDER BY consumer
