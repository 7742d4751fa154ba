-- Returns the timestamp at which each BigQuery source's unread rows begin, as a value for the setting twinbox.produce.from.
SELECT topic_name AS topic, source, produce_first_unread(topic_name, source) AS time,
       -- If another source has begun since this one's last run, it may have emitted the rows after that timestamp.
       (max(last_run) < max(max(first_run)) OVER ()) IS TRUE AS is_replaced
FROM produce_watermark AS w,
     LATERAL (SELECT min(started_at) AS first_run, max(started_at) AS last_run
              FROM produce_run WHERE (topic_name, source, backfill) = (w.topic_name, w.source, '')) AS runs
WHERE topic_name = ANY (:topics)
GROUP BY topic_name, source
ORDER BY topic_name, source
