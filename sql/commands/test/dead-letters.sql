-- Reads the consumer's oldest dead letters, with the responses to their calls, and counts all of them.
SELECT coalesce(idempotency_key, message_id) AS id,
       idempotency_key AS key,
       message_id,
       ordering_key,
       payload,
       CAST(attributes AS text) AS attributes,
       coalesce(answer, attributes ->> 'CamelTwinboxAnswer') AS response,
       out_of
FROM (SELECT id, count(*) OVER () AS out_of FROM inbox_dead WHERE consumer = :consumer ORDER BY id LIMIT :limit) AS dead
JOIN transactional_inbox_dead_letter USING (id)
LEFT JOIN transactional_inbox_call USING (consumer, idempotency_key)
ORDER BY dead.id
