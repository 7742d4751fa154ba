-- Takes a job's lease for one run that answers all its waiting requests. Returns the end of the previous lease, or no row if there is nothing to do.
WITH cancelled AS (
  UPDATE twinbox_request
  SET outcome = 'cancelled', summary = 'The database was put on hold before the run, so nothing was run.'
  WHERE (job, name) = (:job, :folder) AND run_id IS NULL AND outcome IS NULL AND expires_at > now() AND twinbox_is_held('')
),
free AS (
  SELECT leased_until
  FROM twinbox_tick
  WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule) AND (leased_until IS NULL OR leased_until < now())
  FOR UPDATE
),
taken AS (
  UPDATE twinbox_request
  SET run_id = :run, expires_at = now() + interval '1 minute'
  -- The margin keeps a waiting command from reporting a request as expired while this statement takes it.
  WHERE (job, name) = (:job, :folder) AND run_id IS NULL AND outcome IS NULL AND expires_at > now() + interval '10 seconds'
    AND NOT twinbox_is_held('') AND EXISTS (TABLE free)
  RETURNING run_id
)
UPDATE twinbox_tick
SET leased_until = now() + interval '1 minute',
    -- This lets claim.sql take over an expired lease if the run is killed.
    next_tick = CASE WHEN attempts = 0 THEN now() ELSE next_tick END
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule) AND EXISTS (TABLE taken)
RETURNING CAST((TABLE free) AS text)
