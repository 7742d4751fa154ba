-- Sets when the job is due, unless another process has just done so.
UPDATE twinbox_tick
SET due_at = CAST(:next AS timestamptz)
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
  AND due_at IS NOT DISTINCT FROM CAST(:due AS timestamptz)
