-- Records why an attempt to apply a stored message failed, and when to retry it. Runs after the handler's rollback.
-- Usually take.sql has already counted the attempt. Only a first attempt that take-stored.sql began is not counted yet, so the count is
-- raised to at least 1.
UPDATE transactional_inbox_dead_letter
SET attempts = CASE
                 WHEN :#attempts > 0 THEN greatest(attempts, 1)
                 -- This kind of failure does not use up an attempt, so take back the attempt that was counted in advance. Also leave at
                 -- least one attempt, so that a replayed dead letter, which had none left, is retried too.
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
    -- key_assigned lets an operator correct a message key that was assigned by hand. It is cleared during an attempt, so put its old value
    -- back.
    key_assigned = :#keyAssigned
WHERE id = :#id
  AND discarded_at IS NULL
RETURNING message_id, idempotency_key AS key, reason, failures, CAST(:#attempts AS int) * attempts AS attempt, due_at = 'infinity' AS dead
