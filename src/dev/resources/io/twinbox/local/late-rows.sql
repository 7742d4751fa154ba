-- Describes the counted rows that no scheduled run will read, because they lie before the lookback or before twinbox.produce.from.
SELECT format(E'%s, so no run reads them: %s %s, such as %s. %s\n  %s backfill --from=%s --until=%s',
              CASE WHEN is_early THEN 'Loaded before twinbox.produce.from' ELSE 'Too late for the lookback' END,
              count(*), state, coalesce(min(left(event_key, 100)), 'a row without an event_key'),
              CASE WHEN state <> 'new' THEN 'A backfill reports them, but emits nothing:'
                   WHEN is_early THEN 'Only if nothing else has billed them, emit them with a backfill:' ELSE 'A backfill emits them:' END, :program,
              -- Whole days, because the query may filter by a DATE column.
              to_char(greatest(date_trunc('day', min(watermark), 'UTC'), CASE WHEN NOT is_early THEN CAST(:beginning AS timestamptz) END) AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
              to_char(coalesce(max(watermark), :until) AT TIME ZONE 'UTC' + interval '1 day', 'YYYY-MM-DD"T00:00:00Z"'))
FROM judged AS j, LATERAL (SELECT (watermark < :beginning) IS TRUE) AS row (is_early)
WHERE state = 'new'
   OR state = 'changed' AND NOT EXISTS (SELECT FROM produce_changed WHERE (id, payload_hash) = (j.id, j.content_hash))
   OR state = 'rejected' AND NOT EXISTS (SELECT FROM produce_reject WHERE id = j.id)
GROUP BY state, is_early
ORDER BY state, is_early
