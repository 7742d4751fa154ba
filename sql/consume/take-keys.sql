-- The batch version of take-key.sql. Inserts message keys into the inbox, except for messages that must wait for an earlier message.
WITH message AS (
  SELECT key, position
  FROM unnest(:keys, :orderingKeys) WITH ORDINALITY AS m (key, ordering_key, position)
  -- Read only the first stored message of the ordering key, because there may be thousands.
  WHERE (SELECT id
         FROM transactional_inbox_dead_letter AS earlier
         WHERE earlier.consumer = :consumer
           AND earlier.ordering_key = m.ordering_key
           AND earlier.discarded_at IS NULL
         ORDER BY id
         LIMIT 1) IS NULL
),
no_longer_stored AS (
  DELETE FROM transactional_inbox_dead_letter
  WHERE consumer = :consumer
    AND dead_letter_key = ANY (ARRAY(SELECT 'key:' || key FROM message))
    AND num_nulls(discarded_at) = 1
),
taken AS (
  INSERT INTO transactional_inbox (consumer, idempotency_key)
  SELECT :consumer, key
  FROM message
  -- Insert the keys in sorted order, so that pods with overlapping batches do not deadlock.
  ORDER BY key COLLATE "C"
  ON CONFLICT ON CONSTRAINT transactional_inbox_pkey DO NOTHING
  RETURNING idempotency_key
)
SELECT position, key IN (SELECT idempotency_key FROM taken) AND position = min(position) OVER (PARTITION BY key) AS is_new,
       EXISTS (SELECT FROM transactional_inbox_call WHERE consumer = :consumer AND idempotency_key = key OFFSET 0) AS has_call,
       (SELECT set_config('lock_timeout', '0', true))
FROM message
ORDER BY position
