-- Marks a message as a dead letter before an attempt that may crash the process. If the process survives, it records the real result.
UPDATE transactional_inbox_dead_letter
SET due_at = 'infinity',
    reason = ?,
    last_dead_at = now()
WHERE id = ?
