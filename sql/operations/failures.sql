-- Groups what is failing or dead by its error, for the topic and all its consumers, the largest group first. Repairs take a group as --ids.
-- @limit=50  At most this many groups
WITH consumer AS (
  SELECT consumer FROM twinbox_consumers(:topic, :consumer, :key_parts)
  UNION
  -- A restore has lost the topic of a consumer that began after the backup.
  SELECT consumer FROM transactional_inbox_consumer
  WHERE began_at IS NOT NULL AND consumer NOT IN (SELECT consumer FROM twinbox_consumers('', '', NULL))
),
-- The first of an ordering key holds back the others.
line AS (
  SELECT 'inbox' AS part, min(id) AS place, count(*) FILTER (WHERE due_at IS NULL) AS waiting
  FROM transactional_inbox_dead_letter
  WHERE consumer IN (TABLE consumer) AND ordering_key IS NOT NULL AND discarded_at IS NULL
  GROUP BY consumer, ordering_key
  HAVING count(*) > 1
  UNION ALL
  SELECT 'outbox', min(seq), count(*) - 1
  FROM pubsub_outbox_queue
  WHERE :topic IN (topic_name, '') AND ordering_key IS NOT NULL
  GROUP BY topic_name, ordering_key
  HAVING count(*) > 1
),
grouped AS (
  SELECT group_id, part, name, state, call_state, key IS NOT NULL AS has_key, count(*) AS count, coalesce(sum(waiting), 0) AS holds_back,
         min(first_at) AS first_at, max(last_at) AS last_at, min(error) AS error, bool_and(c.at_most_once IS TRUE) AS at_most_once,
         bool_or(f.partly_done) AS partly_done, bool_or(call_doubt_reason(c.doubt) IS NOT NULL AND call_state = 'unknown') AS in_doubt,
         max(attempts) = 0 AND state = 'dead' AND part = 'inbox' AND key IS NOT NULL AND call_state IS NULL AS is_untried,
         count(*) OVER () AS rows_without_limit
  FROM twinbox_failure AS f
  LEFT JOIN line USING (part, place)
  LEFT JOIN transactional_inbox_call AS c ON call_state IN ('unknown', 'carried out') AND c.consumer = name AND c.idempotency_key = key
  WHERE CASE part WHEN 'outbox' THEN :topic IN (name, '') ELSE name = ANY (ARRAY(TABLE consumer)) END
  GROUP BY 1, 2, 3, 4, 5, key IS NOT NULL
  ORDER BY count DESC, first_at, group_id
  LIMIT :limit
)
SELECT group_id AS "group", name, state, count, holds_back, first_at, last_at, call_state, part, error,
       CASE
         WHEN in_doubt THEN 'Their calls may have been made before a restore. ' || call_doubt_advice(name) || ' Then run: call-settle --made=FILE --others=make'
         WHEN is_untried THEN 'They have had no attempt. Their error says what to check. Replay those that should take effect, and discard the others.'
         ELSE advice
       END AS advice,
       CASE WHEN in_doubt THEN 'call-answer' ELSE repairs END AS repairs,
       CASE WHEN part = 'inbox' AND name <> nullif(:consumer, '') THEN 'TWINBOX_CONSUMER=' || name END AS repair_with,
       nullif(at_most_once, false) AS at_most_once, rows_without_limit
FROM grouped
CROSS JOIN twinbox_repairs(part, state, call_state, has_key, at_most_once, partly_done)
ORDER BY count DESC, first_at, group_id
