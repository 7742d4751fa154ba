-- Shows which consumers, queries, receivers and dispatchers of this database do not work, although nobody has paused or retired them.
-- @not_running  1 if a consumer, a query or a receiver of webhooks is not running and not retired, or if somebody has stopped a route through JMX
SELECT part, name,
       CASE WHEN part <> 'consume' THEN min(topic)
            WHEN name = :consumer THEN :topic
            ELSE (SELECT min(value) FROM twinbox_name WHERE setting = 'topic.name' AND used_by = name) END AS topic,
       CAST(bool_or(is_missing) AS int) AS not_running
FROM (SELECT part, name, regexp_replace(name, '/[^/]*$', '') AS topic, is_missing FROM twinbox_part
      UNION ALL
      SELECT part, name, name, true FROM twinbox_process WHERE stopped_at IS NOT NULL AND seen_at > now() - interval '1 minute') AS parts
GROUP BY part, name
