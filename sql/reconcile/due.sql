-- Returns the time before which the query's rows should have been read. An older row that is still unread is a fault.
SELECT greatest(
         -- The last successful run should have found these rows. But if the next run comes within a day, leave rows to it that are only a little late.
         -- Nobody has said when an on-demand query should run, so its rows wait for the next run.
         CASE WHEN schedule IS DISTINCT FROM 'on-demand' THEN read_at END - CAST(:lookback AS interval) - CASE WHEN :reads_days THEN interval '1 day' ELSE interval '0' END
           - CASE WHEN NOT :had_faults AND (schedule IS NULL OR due_at < now() + interval '25 hours') THEN interval '2 days' ELSE interval '0' END,
         -- A new query's rows have waited only since the first nightly run.
         CASE WHEN read_at IS NOT NULL AND schedule = 'on-demand' OR read_at IS NULL AND :first_checked_at < now() - max_wait THEN now() - max_wait END) AS due_before,
       -- Watermarks before this time are not times, but ids or constants.
       CASE WHEN :has_row_times THEN greatest(CAST(:from AS timestamptz) - interval '1 day', '2000-01-01Z') END AS dated_from,
       schedule IS NOT NULL AS has_schedule, (schedule = 'on-demand') IS TRUE AS is_on_demand, read_at AS last_run_at,
       EXISTS (SELECT FROM produce_watermark WHERE (topic_name, source, backfill) = (:topic, :source, '') AND watermark > :from AND watermark > beginning) AS has_read_rows
FROM (SELECT max(started_at) FROM produce_run WHERE (topic_name, source, backfill) = (:topic, :source, '') AND finished_at IS NOT NULL AND error IS NULL) AS run (read_at)
LEFT JOIN produce_schedule ON (topic_name, source) = (:topic, :source)
CROSS JOIN LATERAL (SELECT CASE WHEN schedule = 'on-demand' THEN CAST(:max_wait AS interval) WHEN schedule IS NULL THEN interval '20 hours' END) AS patience (max_wait)
