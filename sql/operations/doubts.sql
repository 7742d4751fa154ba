-- Counts the messages that are in doubt after a restore, for every consumer in this database, and says how to settle them.
SELECT consumer, count(*) AS count, CASE WHEN has_call THEN 'their call may have been made' ELSE 'they may be applied twice or out of order' END AS doubt,
       'TWINBOX_CONSUMER=' || consumer AS repair_with,
       CASE WHEN has_call THEN call_doubt_advice(consumer) || ' Then run: call-settle --made=FILE --others=make --consumer=' || consumer
            ELSE 'inbox-dead lists them. ' || min(advice) END AS advice
FROM inbox_call, LATERAL (SELECT state <> 'none, untried') AS kind (has_call)
WHERE is_in_doubt
  -- Look up the state only for messages that can be in doubt, because a consumer may have many others.
  AND id = ANY (ARRAY(SELECT id FROM transactional_inbox_dead_letter LEFT JOIN transactional_inbox_call USING (consumer, idempotency_key)
                      WHERE doubt IS NOT NULL OR due_at = 'infinity' AND attempts = 0))
GROUP BY consumer, has_call
UNION ALL
SELECT NULL, NULL, 'not known yet, because the database is on hold', NULL, advice FROM twinbox_hold
ORDER BY consumer, doubt
