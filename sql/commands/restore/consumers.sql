-- Lists the consumers with the settings that their processes have recorded. The column "topic" is NULL if a consumer has recorded no topic,
-- or several. The same goes for key_parts, which is the setting twinbox.consume.key.
SELECT consumer AS name, topic, key_parts, CAST(repeat_call AS text) AS repeat_call,
       inbox_has_applied(consumer, 'infinity') AS has_begun
FROM (SELECT used_by,
             CASE WHEN count(*) FILTER (WHERE setting = 'topic.name') = 1 THEN min(value) FILTER (WHERE setting = 'topic.name') END,
             CASE WHEN count(*) FILTER (WHERE setting <> 'topic.name') = 1 THEN min(value) FILTER (WHERE setting <> 'topic.name') END
      FROM twinbox_name
      WHERE setting IN ('topic.name', 'twinbox.consume.key')
      GROUP BY used_by) AS known (consumer, topic, key_parts)
FULL JOIN transactional_inbox_consumer USING (consumer)
-- Also look in twinbox_retention, which may be the only table that lists a consumer added after the backup.
FULL JOIN (SELECT DISTINCT consumer FROM twinbox_retention WHERE consumer <> '') AS maintained USING (consumer)
WHERE consumer NOT IN (SELECT name FROM twinbox_part WHERE part = 'consume' AND is_retired)
ORDER BY consumer
