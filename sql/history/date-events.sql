-- Dates events from BigQuery by their rows: one that was queued after --calls-from may be much older.
UPDATE history AS h
SET (is_waived, is_undated) = (
  SELECT (min(r.watermark) < CAST(:calls_from AS timestamptz)) IS TRUE,
         -- A row that has changed may have had an earlier watermark.
         bool_or(r.watermark < CAST(:calls_from AS timestamptz)
                 OR r.watermark IS NOT NULL AND substr(sha256(r.payload), 1, 16) IS NOT DISTINCT FROM h.payload_hash) IS NOT TRUE
         -- produce keeps running, and queues rows that have appeared since the query was read.
         AND (count(*) > 0 OR h.emitted_at < CAST(:read_at AS timestamptz))
  FROM source_row AS r
  WHERE r.id = h.id)
WHERE is_waived IS NOT TRUE
  AND coalesce(seq, line) IS NOT NULL
  AND (source IN (SELECT source FROM produce_watermark) OR EXISTS (SELECT FROM source_row WHERE id = h.id))
