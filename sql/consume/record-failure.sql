-- Records why applying a stored message failed, and when to retry it. Runs after the handler's rollback. Also counts the message's first
-- attempt, because take-stored.sql does not.
UPDATE transactional_inbox_dead_letter
SET attempts = CASE
                 WHEN :#attempts > 0 THEN greatest(attempts, 1)
                 -- This kind of failure does not use up an attempt. Always leave one attempt, so that even a replayed dead letter is retried.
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
    -- Put back the flag that this attempt cleared, so that an operator can still correct a manually assigned message key.
    key_assigned = :#keyAssigned
WHERE id = :#id
  AND discarded_at IS NULL
RETURNING message_id, idempotency_key AS key, reason, failures, CAST(:#attempts AS int) * attempts AS attempt, due_at = 'infinity' AS dead
