-- Returns the timestamp at which each BigQuery source's unread rows begin, as a value for the setting twinbox.produce.from.
SELECT topic_name, source, to_char(max(read) AT TIME ZONE 'UTC' + interval '1 microsecond', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
FROM (SELECT topic_name, source, watermark
      FROM produce_watermark
      -- For a backfill, prefer the times in produce_run, because its watermark may be much later than the newest row that it read.
      WHERE backfill = '' OR (topic_name, source, backfill) NOT IN (SELECT topic_name, source, backfill FROM produce_run)
      UNION ALL
      -- Also use the newest timestamp that each run has read, because a failed run does not save it as the watermark.
      SELECT topic_name, source, newest FROM produce_run WHERE newest IS NOT NULL) AS position (topic_name, source, read)
WHERE topic_name = ANY (:topics)
GROUP BY topic_name, source
ORDER BY topic_name, source
