-- Records how a requested run has ended. Puts back the previous lease, from whose end claim.sql times the retries of a scheduled run.
WITH finished AS (
  UPDATE twinbox_request
  SET outcome = :outcome, summary = :summary
  WHERE run_id = :run AND outcome IS NULL
  RETURNING expires_at
)
UPDATE twinbox_tick
SET leased_until = CAST(:previous_lease AS timestamptz)
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
  AND leased_until IN (SELECT expires_at FROM finished)
