-- Moves a run of produce to the time that a test gives it.
WITH watermark AS (
  UPDATE produce_watermark SET updated_at = CAST(:at AS timestamptz)
)
UPDATE produce_run
SET started_at = CAST(:at AS timestamptz)
WHERE run_id = :run
