-- Records why a stored message failed again, and when to try it next. Runs after the rollback.
-- take.sql has counted its attempt already. take-stored.sql has not, but takes only messages that have had none.
UPDATE transactional_inbox_dead_letter
SET attempts = CASE
                 WHEN :#attempts > 0 THEN greatest(attempts, 1)
                 -- A dead letter that is replayed has another attempt, too.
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
    -- Taking the message cleared this. Now an assigned key can be corrected again.
    key_assigned = :#keyAssigned
WHERE id = :#id
  AND discarded_at IS NULL
RETURNING message_id, idempotency_key AS key, reason, failures, CAST(:#attempts AS int) * attempts AS attempt, due_at = 'infinity' AS dead
