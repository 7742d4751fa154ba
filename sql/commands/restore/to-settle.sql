-- Lists the consumers whose external calls an operator must verify after a database restore, with instructions. Right after the restore, these are
-- all consumers that make calls. Later, they are those that still have unverified calls.
SELECT consumer, call_doubt_advice(consumer) AS advice
FROM (SELECT consumer FROM transactional_inbox_consumer WHERE repeat_call IS NOT NULL AND :has_restored
      UNION
      SELECT consumer FROM inbox_call WHERE NOT :has_restored AND state LIKE 'unknown, in doubt%') AS each
ORDER BY consumer
