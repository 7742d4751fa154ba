-- Begins to apply a stored message, by inserting its key into the inbox and deleting the message and its call record.
-- Also claims the next message with the same ordering key, unless that message is large or has been tried before.
WITH key AS (
  INSERT INTO transactional_inbox (consumer, idempotency_key)
  VALUES (:consumer, :key)
  ON CONFLICT ON CONSTRAINT transactional_inbox_pkey DO NOTHING
  RETURNING set_config('lock_timeout', '0', true)
),
call AS (
  DELETE FROM transactional_inbox_call
  WHERE consumer = :consumer AND idempotency_key = :key AND EXISTS (TABLE key)
  RETURNING answer, open_calls > 0 AS is_open
),
next AS (
  UPDATE transactional_inbox_dead_letter
  SET due_at = now() + interval '1 minute'
  WHERE EXISTS (SELECT FROM key WHERE :takeNext)
    AND id = (
      SELECT id
      FROM transactional_inbox_dead_letter
      WHERE consumer = :consumer AND ordering_key = :orderingKey AND id > :id AND discarded_at IS NULL
      ORDER BY id
      LIMIT 1)
    AND attempts + failures = 0
    AND due_at IS DISTINCT FROM 'infinity'
    AND octet_length(payload) < 100000
    AND NOT key_assigned
  RETURNING *, set_config('twinbox.took_next_of', CAST(:id AS text), true)
),
-- This DELETE runs last, because nothing reads its result. It also compares the message key, because a restore can cause ids to be reused.
-- Writing IS NULL instead of num_nulls could make PostgreSQL choose a slower index.
stored AS (
  DELETE FROM transactional_inbox_dead_letter WHERE id = :id AND idempotency_key = :key AND num_nulls(discarded_at) = 1
)
SELECT is_new, answer, is_open,
       id, idempotency_key, message_id, payload, CAST(attributes AS text) AS attributes, ordering_key,
       coalesce(published_at, last_dead_at) AS published_at
FROM (SELECT EXISTS (TABLE key) AS is_new) AS taken
LEFT JOIN call ON true
LEFT JOIN next ON true
