-- Returns whether the last verdict on these totals was "balanced", for a time range that began earlier and included this one. That is so when a
-- new month shortens the range of a query that has not run again yet.
SELECT EXISTS (
  SELECT
  FROM (SELECT * FROM reconcile_result WHERE consumer = :consumer AND name = :name AND (result = 'different' OR result = 'balanced' AND NOT is_advisory)
        ORDER BY checked_at DESC LIMIT 1) AS verdict
  WHERE result = 'balanced' AND unsettled = 0 AND since < CAST(:since AS timestamptz) AND until >= CAST(:until AS timestamptz))
