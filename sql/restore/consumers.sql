-- Lists the consumers, with what they have recorded about themselves. A name is NULL if it is not certain.
SELECT consumer AS name, topic, key_parts, CAST(repeat_call AS text) AS repeat_call,
       inbox_has_applied(consumer, 'infinity') AS has_begun
FROM (SELECT used_by,
             CASE WHEN count(*) FILTER (WHERE setting = 'topic.name') = 1 THEN min(value) FILTER (WHERE setting = 'topic.name') END,
             CASE WHEN count(*) FILTER (WHERE setting <> 'topic.name') = 1 THEN min(value) FILTER (WHERE setting <> 'topic.name') END
      FROM twinbox_name
      WHERE setting IN ('topic.name', 'twinbox.consume.key')
      GROUP BY used_by) AS known (consumer, topic, key_parts)
FULL JOIN transactional_inbox_consumer USING (consumer)
-- Of a consumer that began after the backup, only maintain may be running.
FULL JOIN (SELECT DISTINCT consumer FROM twinbox_retention WHERE consumer <> '') AS maintained USING (consumer)
ORDER BY consumer
