-- Shows the payload and attributes of an event, a stored message or a rejected row, if twinbox.operate.show-payloads allows it. For a message with
-- a call, it also shows the stored response or the service's last refusal. Each view is recorded in the audit trail.
-- @id             The event's id or event_key, a message key, stored:ID, or the id of a rejected row
-- @reason=Viewed  Why you need to see the payload; kept in the audit trail
WITH named AS (
  SELECT * FROM twinbox_resolve(:topic, :source, :consumer, :key_parts, ARRAY[CAST(:id AS text)])
),
message AS (
  SELECT CASE WHEN kind = 'event' AND key <> CAST(event AS text) THEN 3 ELSE 1 END AS choice,
         coalesce(l.idempotency_key, CAST(l.id AS text)) AS id, l.payload, CAST(l.attributes AS text) AS attributes,
         l.consumer, call.answer, call.refusal, call.refused_at
  FROM named
  CROSS JOIN twinbox_consumers(:topic, :consumer, :key_parts) AS c
  JOIN transactional_inbox_dead_letter AS l ON l.consumer = c.consumer
  LEFT JOIN transactional_inbox_call AS call ON call.consumer = l.consumer AND call.idempotency_key = l.idempotency_key
  -- Find other consumers' messages only by event id, because two consumers may use the same custom message key for different events.
  WHERE (l.id = stored OR l.dead_letter_key = 'key:' || key AND (NOT is_known OR key = CAST(event AS text)))
    AND l.erased_at IS NULL
  -- Each consumer has its own call, so prefer the message that was asked for.
  ORDER BY l.id = stored IS NOT TRUE, choice, coalesce(call.answer, call.refusal) IS NULL, l.id
  LIMIT 1
),
found AS (
  SELECT choice, id, payload, attributes, NULL AS rejected, NULL AS ordering_key FROM message
  UNION ALL
  SELECT 2, CAST(id AS text), payload, CAST(attributes AS text), NULL, NULL
  FROM (SELECT id, topic_name, payload, attributes FROM pubsub_outbox
        UNION ALL SELECT id, topic_name, payload, attributes FROM pubsub_outbox_scheduled) AS event
  WHERE id = ANY (ARRAY(SELECT event FROM named WHERE kind = 'event')) AND :topic IN (topic_name, '')
  UNION ALL
  (SELECT 4, CAST(id AS text), payload, attributes, reason, ordering_key
   FROM named
   JOIN produce_reject ON id = event OR event_key = value
   WHERE :topic IN (topic_name, '') AND reason <> 'erased' AND kind = 'event'
   ORDER BY last_seen_at DESC
   LIMIT 1)
  ORDER BY choice
  LIMIT 1
)
SELECT f.id, twinbox_text(f.payload) AS payload, f.attributes, consumer, answer AS response, refusal, refused_at, rejected, ordering_key,
       twinbox_audit_add('payload', :reason, ARRAY[f.id]) AS audited_look
FROM found AS f
LEFT JOIN message ON coalesce(answer, refusal) IS NOT NULL
