-- Releases the lease of a scheduled job. Schedules the next run only if the job has finished, so that a paused job runs once it is resumed.
UPDATE twinbox_tick
SET due_at = CASE WHEN :done THEN greatest(due_at, CAST(:next AS timestamptz)) ELSE due_at END,
    attempts = 0,
    leased_until = NULL
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
