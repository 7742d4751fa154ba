-- Takes a stored message's key as take-key.sql does, deletes its row and its call, and takes the next message of its ordering key.
-- As with a fresh message, the attempt of that one counts only when it fails. One that is large or has failed is left to take.sql.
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
-- Runs last, because nothing reads it. IS NULL would let PostgreSQL read a partial index instead of looking up the id.
-- After a restore, the id may be that of another message.
stored AS (
  DELETE FROM transactional_inbox_dead_letter WHERE id = :id AND idempotency_key = :key AND num_nulls(discarded_at) = 1
)
SELECT is_new, answer, is_open,
       id, idempotency_key, message_id, payload, CAST(attributes AS text) AS attributes, ordering_key,
       coalesce(published_at, last_dead_at) AS published_at
FROM (SELECT EXISTS (TABLE key) AS is_new) AS taken
LEFT JOIN call ON true
LEFT JOIN next ON true
