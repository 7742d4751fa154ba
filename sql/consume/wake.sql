-- Makes the first stored message of an ordering key due if it blocks the key for no reason. That happens if it waits for a message that no
-- longer exists, or if it is a dead letter whose event has since been applied.
WITH RECURSIVE first AS (
  -- Skip from one ordering key to the next in the index, because each key may have thousands of stored messages.
  SELECT CAST('' AS text) COLLATE "C" AS ordering_key, CAST(NULL AS bigint) AS id
  UNION ALL
  SELECT next.ordering_key, next.id
  FROM first
  CROSS JOIN LATERAL (
    SELECT ordering_key, id
    FROM transactional_inbox_dead_letter
    WHERE consumer = :#${properties:twinbox.consumer}
      AND ordering_key > first.ordering_key
      AND discarded_at IS NULL
    ORDER BY ordering_key, id
    LIMIT 1) AS next
)
UPDATE transactional_inbox_dead_letter AS l
SET due_at = now(),
    -- If the message is a dead letter, set the flag "replay" too. It has no attempts left, so it would otherwise become a dead letter again
    -- at once.
    replay = replay OR due_at IS NOT NULL
WHERE id IN (SELECT id FROM first)
  AND (due_at IS NULL
       OR due_at = 'infinity'
          AND EXISTS (
            SELECT
            FROM transactional_inbox AS i
            WHERE i.consumer = l.consumer
              AND i.idempotency_key = l.idempotency_key))
