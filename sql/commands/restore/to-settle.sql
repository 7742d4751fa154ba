-- Lists the consumers whose calls an operator must look up at the external service, with instructions. Right after a restore, it lists
-- every consumer that makes calls. Later, it lists only those with calls whose outcome the restore has left unknown.
SELECT consumer, call_doubt_advice(consumer) AS advice
FROM (SELECT consumer FROM transactional_inbox_consumer WHERE repeat_call IS NOT NULL AND :has_restored
      UNION
      SELECT consumer FROM inbox_call WHERE NOT :has_restored AND state LIKE 'unknown, in doubt%') AS each
ORDER BY consumer
