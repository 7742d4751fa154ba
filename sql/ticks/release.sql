-- Releases the lease of a scheduled job. A finished job gets its next due time, and a paused job stays due.
UPDATE twinbox_tick
SET due_at = CASE WHEN :done THEN greatest(due_at, CAST(:next AS timestamptz)) ELSE due_at END,
    attempts = 0,
    leased_until = NULL
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
