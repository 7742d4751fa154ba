-- Returns the timestamp at which each BigQuery source's unread rows begin, as a value for the setting twinbox.produce.from.
SELECT topic_name AS topic, source, produce_first_unread(topic_name, source) AS time
FROM produce_watermark
WHERE topic_name = ANY (:topics)
GROUP BY topic_name, source
ORDER BY topic_name, source
