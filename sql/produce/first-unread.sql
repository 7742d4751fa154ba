-- Returns the first moment after the rows that these topics have read, as twinbox.produce.from takes it. NULL if they have read none.
SELECT to_char(max(read) AT TIME ZONE 'UTC' + interval '1 microsecond', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
FROM (SELECT topic_name, watermark FROM produce_watermark
      UNION ALL
      -- A run that has failed has not moved the watermark.
      SELECT topic_name, newest FROM produce_run) AS position (topic_name, read)
WHERE topic_name = ANY (:topics)
