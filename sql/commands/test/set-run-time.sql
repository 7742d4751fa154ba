-- Sets the start time of a run of produce, and the watermark's update time, to the time that a test specifies.
WITH watermark AS (
  UPDATE produce_watermark SET updated_at = CAST(:at AS timestamptz)
)
UPDATE produce_run
SET started_at = CAST(:at AS timestamptz)
WHERE run_id = :run
