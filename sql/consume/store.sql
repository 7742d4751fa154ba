-- Stores a message that has failed or is held back, unless it is already stored or applied. Runs after the handler's rollback.
WITH counted_by_earlier_versions AS (
  DELETE FROM transactional_inbox_failure
  WHERE consumer = :#${properties:twinbox.consumer}
    AND idempotency_key = CAST(:#key AS text)
),
earlier AS (
  -- Lock the previous stored message with this ordering key. If it were deleted before the new message is committed, nothing would ever release the
  -- new one from waiting behind it. SKIP LOCKED ignores a message that is already being deleted.
  SELECT id
  FROM transactional_inbox_dead_letter
  WHERE consumer = :#${properties:twinbox.consumer}
    AND ordering_key = CAST(:#orderingKey AS text)
    AND discarded_at IS NULL
  ORDER BY id DESC
  LIMIT 1
  FOR SHARE SKIP LOCKED
),
next_attempt AS (
  SELECT CASE
           WHEN :#maxFailures = 0 THEN CASE WHEN NOT EXISTS (SELECT FROM earlier) THEN now() END
           WHEN :#dead OR CAST(:#attempts AS int) >= CAST(:#${properties:twinbox.consume.max-attempts} AS int)
             THEN 'infinity'
           ELSE greatest(inbox_next_attempt(1), now() + :#minPause * interval '1 millisecond')
         END AS due_at
)
INSERT INTO transactional_inbox_dead_letter
  (consumer, idempotency_key, message_id, payload, attributes, published_at, ordering_key, reason, attempts, failures, due_at)
SELECT :#${properties:twinbox.consumer}, CAST(:#key AS text), :#messageId, CAST(:#payload AS bytea), CAST(:#attributes AS json),
       CAST(:#publishedAt AS timestamptz), CAST(:#orderingKey AS text), left(:#reason, 4000), CAST(:#attempts AS int),
       least(1, :#maxFailures), due_at
FROM next_attempt
WHERE NOT EXISTS (
    SELECT
    FROM transactional_inbox_dead_letter
    WHERE consumer = :#${properties:twinbox.consumer}
      AND dead_letter_key = coalesce('key:' || CAST(:#key AS text), 'message:' || :#messageId))
  AND NOT EXISTS (
    SELECT
    FROM transactional_inbox
    WHERE consumer = :#${properties:twinbox.consumer}
      AND idempotency_key = CAST(:#key AS text))
ON CONFLICT ON CONSTRAINT transactional_inbox_dead_letter_once DO NOTHING
RETURNING message_id, idempotency_key AS key, reason, failures, CAST(:#attempts AS int) * attempts AS attempt, due_at = 'infinity' AS dead
