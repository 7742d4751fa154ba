-- Groups failing and dead messages and events by their error, largest group first. It covers the topic and all its consumers. To repair a
-- whole group, pass its id to a repair as --ids. That id selects no later failures. Messages that are in doubt after a restore are included, whatever their topic.
-- The columns event_key and type describe the group's first event.
-- @limit=50  The maximum number of groups to show
WITH consumer AS (
  SELECT consumer FROM twinbox_consumers(:topic, :consumer, :key_parts)
  UNION
  -- Include consumers whose topic is unknown, because a database restore can erase the record of which topic a consumer reads.
  SELECT consumer FROM transactional_inbox_consumer
  WHERE began_at IS NOT NULL AND consumer NOT IN (SELECT consumer FROM twinbox_consumers('', '', NULL))
),
-- For the first message or event of each ordering key, count the later ones that it holds back.
line AS (
  SELECT 'inbox' AS part, min(id) AS place, count(*) FILTER (WHERE due_at IS NULL) AS waiting
  FROM transactional_inbox_dead_letter
  WHERE ordering_key IS NOT NULL AND discarded_at IS NULL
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
  SELECT group_id, part, name, f.state, call_state, f.key IS NOT NULL AS has_key, count(*) AS count, coalesce(sum(waiting), 0) AS holds_back,
         min(first_at) AS first_at, max(last_at) AS last_at, min(error) AS error, bool_and(c.at_most_once IS TRUE) AS at_most_once,
         max(caution) AS caution, min(place) AS first_place, max(mark) AS mark, count(*) OVER () AS rows_without_limit
  FROM twinbox_failure AS f
  LEFT JOIN line USING (part, place)
  LEFT JOIN inbox_call AS call ON part = 'inbox' AND call.id = place
  LEFT JOIN transactional_inbox_call AS c ON call_state IN ('unknown', 'carried out') AND c.consumer = name AND c.idempotency_key = f.key
  WHERE CASE part WHEN 'outbox' THEN :topic IN (name, '') ELSE name = ANY (ARRAY(TABLE consumer)) OR is_in_doubt END
  GROUP BY 1, 2, 3, 4, 5, 6
  HAVING CAST(:page_search AS text) IS NULL OR group_id = :page_search OR bool_or(twinbox_failure_has(part, f.id, f.key, f.ordering_key, f.error, :page_search))
      OR bool_or((part, name, f.ordering_key) IN (SELECT * FROM twinbox_held_back_with(:page_search)))
  ORDER BY count DESC, first_at, group_id
  OFFSET :page_start
  LIMIT :limit
),
export AS MATERIALIZED (
  SELECT name, 'unknown' AS call_state, true AS is_in_doubt, call_doubt_advice(name) || ' Then run: call-settle --made=FILE --others=make --consumer=' || name AS advice
  FROM grouped JOIN call_rule USING (caution)
  WHERE is_in_doubt AND call_state = 'unknown'
  GROUP BY name
)
SELECT concat_ws('-', group_id, count, to_hex(mark)) AS "group", name, g.state, count, holds_back, first.event_key, first.type, first_at, last_at, call_state, part, error,
       concat_ws(' ', (SELECT 'The consumer is not running, so nothing is retried until you start it.' FROM transactional_inbox_consumer
                       WHERE part = 'inbox' AND consumer = name AND seen_at < now() - interval '1 minute'), r.advice, export.advice) AS advice,
       -- Offer no repairs for a consumer of another topic, because the console cannot run them.
       CASE WHEN part = 'outbox' OR name IN (TABLE consumer) THEN r.repairs END AS repairs,
       CASE WHEN part = 'inbox' AND name <> :consumer AND (:consumer <> '' OR is_in_doubt) THEN 'TWINBOX_CONSUMER=' || name END AS repair_with,
       nullif(at_most_once, false) AS at_most_once, rows_without_limit,
       coalesce(CAST(first_event AS text), CAST(first_place AS text)) AS first_id
FROM grouped AS g
LEFT JOIN call_rule AS rule USING (caution)
LEFT JOIN export USING (name, call_state, is_in_doubt)
CROSS JOIN LATERAL (SELECT (SELECT id FROM pubsub_outbox WHERE part = 'outbox' AND seq = first_place)) AS outbox (first_event)
CROSS JOIN twinbox_event_name(first_event, CASE part WHEN 'inbox' THEN first_place END) AS first
CROSS JOIN twinbox_repairs(part, g.state, rule.state, has_key) AS r
ORDER BY count DESC, first_at, group_id
