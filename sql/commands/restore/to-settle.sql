-- Lists the consumers that have calls in doubt, or may have soon after a restore, with advice on the export that each consumer needs.
SELECT consumer, call_doubt_advice(consumer) AS advice
FROM (SELECT consumer FROM transactional_inbox_consumer WHERE repeat_call IS NOT NULL AND :has_restored
      UNION
      SELECT consumer FROM inbox_call WHERE NOT :has_restored AND state LIKE 'unknown, in doubt%') AS each
ORDER BY consumer
