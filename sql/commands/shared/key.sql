-- Returns the event key for an event's id or for stored:ID. A stored message whose event key is unknown has its message key instead.
SELECT coalesce(event_key, (SELECT idempotency_key FROM transactional_inbox_dead_letter WHERE id = stored AND twinbox_uuid(idempotency_key) IS NULL))
FROM CAST(substring(CAST(:id AS text) FROM '^stored:([0-9]{1,18})$') AS bigint) AS stored, twinbox_event_name(twinbox_uuid(:id), stored)
