-- Marks events from BigQuery that are older than --calls-from, so that they are applied without calling the external service. An event's
-- age comes from its BigQuery row's timestamp, because an old row may have been emitted only recently.
UPDATE history AS h
SET (is_waived, is_undated) = (
  SELECT (min(r.watermark) < CAST(:calls_from AS timestamptz)) IS TRUE,
         -- Treat an event's age as unknown if its BigQuery row looks recent but has been edited. The edit may have updated the timestamp.
         bool_or(r.watermark < CAST(:calls_from AS timestamptz)
                 OR r.watermark IS NOT NULL AND substr(sha256(r.payload), 1, 16) IS NOT DISTINCT FROM h.payload_hash) IS NOT TRUE
         -- An event emitted after `inbox-history` queried BigQuery is known to be recent, even though no BigQuery row gives its date.
         AND (count(*) > 0 OR h.emitted_at < CAST(:read_at AS timestamptz))
  FROM source_row AS r
  WHERE r.id = h.id)
WHERE is_waived IS NOT TRUE
  AND coalesce(seq, line) IS NOT NULL
  AND (source IN (SELECT source FROM produce_watermark) OR EXISTS (SELECT FROM source_row WHERE id = h.id))
