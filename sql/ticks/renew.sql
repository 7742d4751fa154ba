-- Extends the lease of a job that is running.
UPDATE twinbox_tick
SET leased_until = now() + interval '1 minute', seen_at = now()
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
  AND leased_until IS NOT NULL
