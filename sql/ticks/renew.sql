-- Extends the lease of a job that is running, and the requests that it answers or keeps waiting. All folders take turns for reconcile.
WITH extended AS (
  UPDATE twinbox_request
  SET expires_at = now() + CASE WHEN run_id IS NULL THEN interval '10 minutes' ELSE interval '1 minute' END
  WHERE outcome IS NULL
    AND (run_id = :run OR run_id IS NULL AND job = :job AND (name = :folder OR job = 'reconcile') AND expires_at > now() + interval '10 seconds')
)
UPDATE twinbox_tick
SET leased_until = now() + interval '1 minute', seen_at = now()
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
  AND leased_until IS NOT NULL
