-- Records why applying a stored message failed, and when to retry it. Runs after the handler's rollback. Attempts are counted when they begin,
-- except for first attempts begun by take-stored.sql, which are counted here.
UPDATE transactional_inbox_dead_letter
SET attempts = CASE
                 WHEN :#attempts > 0 THEN greatest(attempts, 1)
                 -- This failure does not count towards max-attempts, so undo the increment that was made before the attempt. Keep the count
                 -- below the maximum, so that a replayed dead letter is retried too.
                 ELSE least(greatest(attempts, 1), CAST(:#${properties:twinbox.consume.max-attempts} AS int)) - 1
               END,
    failures = least(failures + 1, :#maxFailures),
    reason = left(:#reason, 4000),
    last_dead_at = now(),
    waited_at = CASE WHEN :#waitsForLock THEN now() END,
    due_at = CASE
               WHEN :#dead OR :#attempts > 0 AND greatest(attempts, 1) >= CAST(:#${properties:twinbox.consume.max-attempts} AS int)
                 THEN 'infinity'
               ELSE greatest(inbox_next_attempt(least(failures + 1, :#maxFailures)), now() + :#minPause * interval '1 millisecond')
             END,
    -- Starting the attempt cleared the flag key_assigned. Restore it, so that an operator can still correct a manually assigned message
    -- key.
    key_assigned = :#keyAssigned
WHERE id = :#id
  AND discarded_at IS NULL
RETURNING message_id, idempotency_key AS key, reason, failures, CAST(:#attempts AS int) * attempts AS attempt, due_at = 'infinity' AS dead
