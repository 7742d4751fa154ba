-- Waives the call of an event from BigQuery if its row is older than --calls-from. The event may have been emitted much later than that.
UPDATE history AS h
SET (is_waived, is_undated) = (
  SELECT (min(r.watermark) < CAST(:calls_from AS timestamptz)) IS TRUE,
         -- A changed row may originally have had an earlier watermark, so the date of its event counts as unknown.
         bool_or(r.watermark < CAST(:calls_from AS timestamptz)
                 OR r.watermark IS NOT NULL AND substr(sha256(r.payload), 1, 16) IS NOT DISTINCT FROM h.payload_hash) IS NOT TRUE
         -- produce keeps running, so an event that was emitted after the query was read may have no row here. Treat the event as new.
         AND (count(*) > 0 OR h.emitted_at < CAST(:read_at AS timestamptz))
  FROM source_row AS r
  WHERE r.id = h.id)
WHERE is_waived IS NOT TRUE
  AND coalesce(seq, line) IS NOT NULL
  AND (source IN (SELECT source FROM produce_watermark) OR EXISTS (SELECT FROM source_row WHERE id = h.id))
