-- Returns, for each source of the given topics, the time just after the newest row read, in the format of twinbox.produce.from.
SELECT topic_name, source, to_char(max(read) AT TIME ZONE 'UTC' + interval '1 microsecond', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
FROM (SELECT topic_name, source, watermark
      FROM produce_watermark
      -- A backfill's watermark is the end of the time range that it has covered, which may be long after the newest row that it found. So
      -- use that watermark only if produce_run no longer has the backfill's runs.
      WHERE backfill = '' OR (topic_name, source, backfill) NOT IN (SELECT topic_name, source, backfill FROM produce_run)
      UNION ALL
      -- Include the newest row of each run, because a failed run reads rows without advancing the watermark.
      SELECT topic_name, source, newest FROM produce_run WHERE newest IS NOT NULL) AS position (topic_name, source, read)
WHERE topic_name = ANY (:topics)
GROUP BY topic_name, source
ORDER BY topic_name, source
