-- Marks a message as a dead letter in advance, so that it is not retried if it crashes the process. Otherwise the real result replaces the mark.
UPDATE transactional_inbox_dead_letter
SET due_at = 'infinity',
    reason = ?,
    last_dead_at = now()
WHERE id = ?
