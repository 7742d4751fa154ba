-- Shows the payload and attributes of an event or a stored message, if twinbox.operate.show-payloads allows it. Each view is recorded in the
-- audit trail.
-- @id             The event's id or event_key, or the id or key of a stored message
-- @reason=Viewed  Why you need to see the payload; kept in the audit trail
WITH named AS (
  SELECT * FROM twinbox_resolve(:topic, :source, :consumer, :key_parts, ARRAY[CAST(:id AS text)])
),
found AS (
  SELECT CASE WHEN kind = 'event' AND key <> CAST(event AS text) THEN 3 ELSE 1 END AS choice,
         coalesce(l.idempotency_key, CAST(l.id AS text)) AS id, l.payload, CAST(l.attributes AS text) AS attributes
  FROM named
  CROSS JOIN twinbox_consumers(:topic, :consumer, :key_parts) AS c
  JOIN transactional_inbox_dead_letter AS l ON l.consumer = c.consumer
  -- Find other consumers' messages only by event id, because two consumers may use the same custom message key for different events.
  WHERE (l.id = stored OR l.dead_letter_key = 'key:' || key AND (NOT is_known OR key = CAST(event AS text)))
    AND l.erased_at IS NULL
  UNION ALL
  SELECT 2, CAST(id AS text), payload, CAST(attributes AS text)
  FROM (SELECT id, topic_name, payload, attributes FROM pubsub_outbox
        UNION ALL SELECT id, topic_name, payload, attributes FROM pubsub_outbox_scheduled) AS event
  WHERE id = ANY (ARRAY(SELECT event FROM named WHERE kind = 'event')) AND :topic IN (topic_name, '')
  ORDER BY choice
  LIMIT 1
)
SELECT id, twinbox_text(payload) AS payload, attributes, twinbox_audit_add('payload', :reason, ARRAY[id]) AS audited_look
FROM found
