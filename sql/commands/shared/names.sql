-- Lists the topics and consumers that have run in this database, with their settings. A setting is empty unless exactly one value is recorded.
WITH RECURSIVE emitted (topic) AS (
  -- Find the distinct topics with one index lookup each, instead of scanning the outbox.
  SELECT min(topic_name) FROM pubsub_outbox
  UNION ALL
  SELECT (SELECT min(topic_name) FROM pubsub_outbox WHERE topic_name > topic) FROM emitted WHERE topic IS NOT NULL
),
pair (topic, consumer) AS (
  SELECT value, used_by FROM twinbox_name WHERE setting = 'topic.name'
  UNION SELECT topic_name, consumer FROM twinbox_retention
  UNION SELECT topic, '' FROM emitted
  UNION SELECT topic_name, '' FROM produce_watermark
  UNION SELECT topic_name, '' FROM produce_schedule
  UNION SELECT DISTINCT topic_name, '' FROM pubsub_outbox_scheduled
  UNION SELECT '', consumer FROM transactional_inbox_consumer
  UNION SELECT DISTINCT '', consumer FROM transactional_inbox_dead_letter
  UNION SELECT '', name FROM twinbox_pause WHERE part = 'consume'
  UNION SELECT name, '' FROM twinbox_pause WHERE part <> 'consume'
),
named (kind, name, topic, key_parts) AS (
  SELECT 'topic', topic, topic, 'attributes.outbox_id' FROM pair WHERE topic <> ''
  UNION
  SELECT 'consumer', consumer, CASE WHEN count(nullif(topic, '')) = 1 THEN max(topic) ELSE '' END,
         (SELECT min(value) FROM twinbox_name WHERE setting = 'twinbox.consume.key' AND used_by = consumer HAVING count(*) = 1)
  FROM pair
  WHERE consumer <> ''
  GROUP BY consumer
)
SELECT *, coalesce((SELECT min(source) FROM produce_watermark WHERE topic_name = topic HAVING count(DISTINCT source) = 1), '') AS source
FROM named
ORDER BY name
