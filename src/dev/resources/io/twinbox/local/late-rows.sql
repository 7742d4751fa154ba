-- Describes the counted rows that no scheduled run will read, because they lie before the lookback.
SELECT format(E'Too late for the lookback, so no run reads them: %s %s, such as %s. %s\n  %s backfill --from=%s --until=%s',
              count(*), state, coalesce(min(left(event_key, 100)), 'a row without an event_key'),
              CASE state WHEN 'new' THEN 'A backfill emits them:' ELSE 'A backfill reports them, but emits nothing:' END, :program,
              -- Whole days, because the query may filter by a DATE column.
              to_char(greatest(date_trunc('day', min(watermark), 'UTC'), :since) AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
              to_char(coalesce(max(watermark), :until) AT TIME ZONE 'UTC' + interval '1 day', 'YYYY-MM-DD"T00:00:00Z"'))
FROM judged AS j
WHERE state = 'new'
   OR state = 'changed' AND NOT EXISTS (SELECT FROM produce_changed WHERE (id, payload_hash) = (j.id, j.payload_hash))
   OR state = 'rejected' AND NOT EXISTS (SELECT FROM produce_reject WHERE id = j.id)
GROUP BY state
ORDER BY state
