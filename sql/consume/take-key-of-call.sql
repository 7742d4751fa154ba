-- Like take-key-in-order.sql, for a consumer with a call. It also deletes the call's record, which would otherwise take another round trip.
WITH taken AS (
  INSERT INTO transactional_inbox AS i (consumer, idempotency_key)
  VALUES (?, ?)
  ON CONFLICT ON CONSTRAINT transactional_inbox_pkey DO NOTHING
  RETURNING
    consumer, idempotency_key,
    EXISTS (
      SELECT
      FROM transactional_inbox_dead_letter
      WHERE consumer = i.consumer
        AND dead_letter_key = 'key:' || i.idempotency_key) AS has_leftovers,
    EXISTS (
      SELECT
      FROM transactional_inbox_dead_letter
      WHERE consumer = i.consumer
        AND ordering_key = ?
        AND discarded_at IS NULL) AS held_back,
    set_config('lock_timeout', '0', true)
),
call AS (
  DELETE FROM transactional_inbox_call
  WHERE (consumer, idempotency_key) = (SELECT consumer, idempotency_key FROM taken WHERE NOT held_back)
)
SELECT has_leftovers, held_back FROM taken
