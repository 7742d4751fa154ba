-- Finds events by id, event key, message key or ordering key, and shows their state for each consumer, oldest first. It finds ids, ordering
-- keys and the beginnings of event keys in every topic, unless you pass --topic or --consumer. For example, INV-77 finds INV-77/reminder-1, but not INV-770.
-- @for        An event's id, its event_key or the beginning of it, a message key, stored:ID, or an ordering key. For an exact match of one kind, add the prefix stored:, event: or key:
-- @limit=100  The maximum number of rows to show. If there are more, exact matches and the newest are shown
WITH topic (name) AS (
  SELECT CAST(:topic AS text) UNION SELECT twinbox_topics() WHERE :topic = '' AND :consumer = ''
),
consumer AS (
  SELECT * FROM twinbox_consumers(:topic, :consumer, :key_parts)
),
named AS (
  SELECT r.*
  FROM topic,
       LATERAL (SELECT * FROM twinbox_consumers(name, :consumer, :key_parts) UNION SELECT :consumer, :key_parts) AS c,
       twinbox_readings(name, :source, c.consumer, coalesce(c.key_parts, 'attributes.outbox_id'), ARRAY[CAST(:for AS text)]) AS r
  -- A plain number never finds a stored message.
  WHERE kind <> 'stored' OR value <> given
),
received AS (
  SELECT coalesce(inbox_event_id(attributes), (SELECT event FROM named WHERE stored = l.id ORDER BY event LIMIT 1), twinbox_uuid(idempotency_key)) AS event,
         consumer, idempotency_key AS key, id
  FROM transactional_inbox_dead_letter AS l
  JOIN consumer USING (consumer)
  WHERE id = ANY (ARRAY(SELECT stored FROM named))
     OR ordering_key = :for AND discarded_at IS NULL
  UNION ALL
  SELECT coalesce(event, (SELECT event FROM named WHERE consumer = n.consumer AND key = n.key ORDER BY event LIMIT 1), twinbox_uuid(key)), consumer, key, NULL
  FROM named AS n
  JOIN consumer USING (consumer)
  WHERE EXISTS (SELECT FROM transactional_inbox WHERE consumer = n.consumer AND idempotency_key = n.key OFFSET 0)
),
changed AS NOT MATERIALIZED (
  SELECT * FROM produce_changed WHERE accepted_hash IS DISTINCT FROM payload_hash
),
selected (name) AS (
  SELECT CASE current_setting('twinbox.is_selected', true) WHEN 'true' THEN :topic END
),
exact AS (
  SELECT id
  FROM (SELECT event FROM named WHERE kind <> 'stored' UNION SELECT id FROM pubsub_outbox WHERE ordering_key = :for
        UNION SELECT id FROM pubsub_outbox_scheduled WHERE ordering_key = :for
        UNION SELECT event FROM received WHERE id IS NOT NULL
        UNION SELECT id FROM changed WHERE :for IN (event_key, 'event:' || event_key) AND topic_name IN (TABLE topic)) AS found (id),
       outbox_origin(id)
  WHERE topic_name IN (TABLE topic) OR topic_name IS NOT NULL AND (TABLE selected) IS NULL
),
event (id, is_exact) AS (
  SELECT id, true FROM exact UNION ALL SELECT outbox_keys_from(name, :for, true, :limit), false FROM selected
),
-- INV-770 is another invoice than INV-77, so it is never a result. If nothing matches, the only row has a hint that names such keys.
hint AS (
  SELECT 'Similar event keys: ' || string_agg(event_key, ', ' ORDER BY event_key) AS nothing_found_hint
  FROM (SELECT DISTINCT event_key
        FROM (SELECT outbox_keys_from(name, :for, false, 5) AS id FROM selected WHERE NOT EXISTS (TABLE event) AND NOT EXISTS (TABLE received)) AS near,
             twinbox_event_name(id, NULL)
        ORDER BY event_key
        LIMIT 5) AS first
  HAVING count(*) > 0
),
message AS (
  SELECT event, consumer, key, max(id) AS id, bool_or(is_exact) AS is_exact, count(*) OVER () AS rows_without_limit
  FROM (SELECT *, true AS is_exact FROM received
        UNION ALL
        SELECT id, consumer, CASE WHEN key_parts <> 'attributes.outbox_id' THEN outbox_message_key(key_parts, id) ELSE CAST(id AS text) END, NULL, is_exact
        FROM event
        CROSS JOIN outbox_origin(id)
        LEFT JOIN twinbox_consumers(topic_name, CASE topic_name WHEN :topic THEN :consumer ELSE '' END, :key_parts) ON true) AS found
  GROUP BY event, consumer, key, CASE WHEN key IS NULL THEN id END
),
-- OFFSET 0 makes PostgreSQL look up one event at a time, instead of scanning all past events.
newest AS (
  SELECT m.event, m.consumer, m.key, l.id, m.rows_without_limit, o.seq, o.is_cancelled, s.due_at, at,
         (SELECT discard_reason FROM pubsub_outbox_done WHERE id = m.event),
         -- Sort the events of an ordering key in outbox order, even if the transaction of a later event began earlier.
         max(at) OVER (PARTITION BY o.topic_name, coalesce(o.ordering_key, CAST(m.event AS text)) ORDER BY o.seq) AS place
  FROM message AS m
  LEFT JOIN LATERAL (SELECT * FROM pubsub_outbox WHERE id = m.event OFFSET 0) AS o ON true
  LEFT JOIN LATERAL (SELECT * FROM pubsub_outbox_scheduled WHERE id = m.event OFFSET 0) AS s ON true
  CROSS JOIN coalesce(m.id, (SELECT id FROM transactional_inbox_dead_letter WHERE consumer = m.consumer AND dead_letter_key = 'key:' || m.key)) AS l (id)
  CROSS JOIN coalesce(o.created_at, (SELECT done_at FROM pubsub_outbox_done WHERE id = m.event), s.scheduled_at) AS at
  ORDER BY is_exact DESC, place DESC, o.seq DESC, l.id DESC
  LIMIT :limit
)
SELECT coalesce(event_key, event_id) AS name, type,
       coalesce((outbox_origin(n.event)).topic_name, nullif(:topic, ''), (SELECT min(value) FROM twinbox_name WHERE setting = 'topic.name' AND used_by = n.consumer), '') AS topic,
       n.consumer, CASE WHEN is_cancelled AND discard_reason = 'cancelled' THEN 'cancelled in the outbox' ELSE state END AS state, waits_for,
       coalesce(applied_at, discarded_at, last_failed_at, CASE state WHEN 'scheduled in the outbox' THEN due_at ELSE at END) AS at,
       CASE state WHEN 'scheduled in the outbox' THEN due_at END AS due_at, event_id AS event, CASE WHEN NOT is_cancelled THEN emitted_at END AS emitted_at,
       applied_at, ordering_key, published_at, attempts, last_failed_at, next_attempt_at, discarded_at, call_state, idempotency_key, error, repairs, advice,
       n.id AS stored_id, event_key,
       (SELECT format(CASE WHEN refused_due_at IS NULL THEN 'Another payload or attribute was given for the event_key %s, and was not emitted. An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund.'
                           ELSE 'The event_key %s was used again after its event had been cancelled or emitted, which had no effect. If the event should still come, schedule it under a new event_key. If the first was emitted, the new one is booked and charged in addition.' END
                      || ' Then run accept-changed --ids=%s', event_key, id)
        FROM changed WHERE id = n.event) AS changed,
       (SELECT true FROM transactional_inbox_call WHERE consumer = n.consumer AND idempotency_key = n.key AND at_most_once) AS at_most_once,
       (twinbox_event_name(twinbox_uuid(waits_for), NULL)).event_key AS waits_for_event_key,
       n.rows_without_limit, nothing_found_hint
FROM newest AS n
CROSS JOIN coalesce(CAST(n.event AS text), n.key, 'stored:' || n.id) AS event_id
CROSS JOIN twinbox_event_name(n.event, n.id)
CROSS JOIN LATERAL (SELECT * FROM twinbox_progress(n.event, n.consumer, n.key, n.id) OFFSET 0) AS p
FULL JOIN hint ON false
ORDER BY place, n.seq, n.due_at, CASE WHEN n.seq IS NULL THEN n.id END, n.event, n.consumer
