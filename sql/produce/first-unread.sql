-- Returns, for each source of these topics, the first moment after the rows that it has read, as twinbox.produce.from takes it.
SELECT topic_name, source, to_char(max(read) AT TIME ZONE 'UTC' + interval '1 microsecond', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
FROM (SELECT topic_name, source, watermark
      FROM produce_watermark
      -- A backfill's watermark is the end of its range, which may be long after its last row. Its runs know better, until they are deleted.
      WHERE backfill = '' OR (topic_name, source, backfill) NOT IN (SELECT topic_name, source, backfill FROM produce_run)
      UNION ALL
      -- A run that has failed has not moved the watermark.
      SELECT topic_name, source, newest FROM produce_run WHERE newest IS NOT NULL) AS position (topic_name, source, read)
WHERE topic_name = ANY (:topics)
GROUP BY topic_name, source
ORDER BY topic_name, source
