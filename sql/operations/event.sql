-- Shows the state of events: scheduled, unpublished, dead event, published, not received, held back, failing, dead letter, applied
-- or discarded. The column state is the state in the outbox. The columns dead_letter and waits_for are ids of stored messages, in any state.
-- @ids  Event ids (the attribute outbox_id), event keys, message keys or stored:ID, separated by commas
SELECT wanted.id,
       CASE
         WHEN s.state = 'dead' THEN 'dead. Run outbox-replay or outbox-discard'
         WHEN s.state = 'scheduled' THEN 'scheduled for ' || date_trunc('second', s.due_at)
         WHEN s.state = 'waiting' THEN 'rejected by Pub/Sub, will be tried again'
         WHEN s.state = 'due' THEN coalesce('waits for ' || nullif(first.id, s.id) || ' of the same ordering key', 'waits for dispatch to publish it to ' || s.topic_name)
         WHEN s.id IS NOT NULL THEN s.state || CASE WHEN s.created_at IS NULL THEN ', and its payload has been deleted' ELSE '' END
         WHEN l.id IS NULL AND i.consumer IS NULL THEN 'nothing is known of this id. If it is an ordering key, run search'
           || CASE WHEN :topic = '' THEN '. If it is an event key, add --topic' ELSE '' END
         ELSE 'not in this database'
       END || CASE WHEN s.topic_name <> nullif(:topic, '') THEN '. To repair it, use --topic=' || s.topic_name ELSE '' END AS outbox,
       CASE
         WHEN l.state = 'discarded' THEN 'discarded' || CASE l.call_state
           WHEN 'carried out' THEN ', but its call was made'
           WHEN 'unknown' THEN ', but its call may have been made'
           ELSE ''
         END
         WHEN i.consumer IS NOT NULL THEN 'applied'
         WHEN l.id IS NOT NULL THEN inbox_next_step(l.state, (SELECT state FROM inbox_call WHERE id = l.id), l.replay, l.key)
         WHEN :consumer = '' THEN 'unknown, because no consumer is selected. Add --consumer'
         WHEN wanted.is_stored_id THEN coalesce(
           (SELECT format('applied, after repair %s (%s, by %s at %s: %s)', id, coalesce(operation, replace(action, '_', '-')), who, date_trunc('second', at), reason)
            FROM twinbox_audit
            WHERE CAST(wanted.stored AS text) = ANY (twinbox_audit_stored(action, ids)) AND action <> 'inbox_discard'
            ORDER BY id DESC
            LIMIT 1), 'not stored. It has been applied, or the id is wrong')
         WHEN s.id IS NULL THEN 'nothing is known of this id'
         WHEN wanted.key IS NULL AND s.state = 'published' AND :key_parts <> 'attributes.outbox_id' THEN 'unknown. Pass its message key instead (twinbox.consume.key)'
         ELSE 'not received yet'
       END || CASE WHEN l.consumer <> nullif(:consumer, '') THEN '. To repair it, use --consumer=' || l.consumer ELSE '' END AS inbox,
       s.topic_name AS topic, s.state, s.created_at, s.done_at, s.last_error,
       CASE WHEN l.discarded_at IS NULL THEN i.created_at END AS applied_at, l.discarded_at,
       l.id AS dead_letter, l.last_error AS consumer_error,
       CASE WHEN l.state IN ('retrying', 'due') THEN l.next_attempt_at END AS next_attempt,
       (SELECT min(earlier.id)
        FROM transactional_inbox_dead_letter AS earlier
        WHERE earlier.consumer = l.consumer AND earlier.ordering_key = l.ordering_key
          AND earlier.id < l.id AND earlier.discarded_at IS NULL) AS waits_for,
       (SELECT 'another ' || CASE WHEN refused_due_at IS NULL THEN 'payload or attribute' ELSE 'due time' END || ' was given for its event_key, and was not emitted. An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then run accept-changed --ids=' || id
        FROM produce_changed
        WHERE id = s.id AND accepted_hash IS DISTINCT FROM payload_hash) AS changed
FROM (SELECT CASE WHEN given ~* '^[0-9a-f-]{36}$' AND :key_parts = 'attributes.outbox_id' THEN lower(given) ELSE given END AS id,
             CAST(min(CAST(event AS text)) AS uuid) AS event, min(key) AS key, min(stored) AS stored, bool_and(kind = 'stored') AS is_stored_id
      FROM twinbox_ids(:topic, :source, :consumer, :key_parts, :ids) AS ids, twinbox_resolve(:topic, :source, :consumer, :key_parts, ids)
      GROUP BY given
      ORDER BY min(array_position(ids, given))) AS wanted
-- OFFSET 0 makes PostgreSQL look up one event at a time, instead of scanning the tables.
LEFT JOIN LATERAL (SELECT * FROM inbox_message WHERE id = wanted.stored OFFSET 0) AS l ON true
CROSS JOIN LATERAL (SELECT coalesce(l.consumer, :consumer), coalesce(l.key, wanted.key)) AS message (consumer, key)
LEFT JOIN LATERAL (SELECT * FROM transactional_inbox WHERE consumer = message.consumer AND idempotency_key = message.key OFFSET 0) AS i ON true
LEFT JOIN LATERAL (SELECT * FROM pubsub_outbox_status WHERE id = coalesce(wanted.event, twinbox_uuid(message.key)) OFFSET 0) AS s ON true
LEFT JOIN LATERAL (
  SELECT o.id
  FROM pubsub_outbox_queue AS q
  JOIN pubsub_outbox AS o USING (seq)
  WHERE q.topic_name = s.topic_name AND q.ordering_key = s.ordering_key
  ORDER BY q.seq
  LIMIT 1) AS first ON true
