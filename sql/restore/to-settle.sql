-- Lists the consumers that have calls in doubt or, just after a restore, may get some, with the records that each needs.
SELECT consumer, call_doubt_advice(consumer) AS advice
FROM (SELECT consumer FROM transactional_inbox_consumer WHERE repeat_call IS NOT NULL AND :has_restored
      UNION
      SELECT consumer FROM inbox_message JOIN (SELECT consumer, idempotency_key AS key, doubt FROM transactional_inbox_call) AS c USING (consumer, key)
      WHERE NOT :has_restored AND doubt <> 'settled' AND state = 'dead' AND call_state <> 'carried out') AS each
ORDER BY consumer
