-- Records that a new schedule has skipped a run. The run is overdue, but has no attempts left, so claim.sql waits for the next scheduled time.
UPDATE twinbox_tick
SET due_at = CAST(:skipped AS timestamptz), attempts = 3, leased_until = now(), next_tick = CAST(:next AS timestamptz)
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
  AND due_at IS NULL
