-- Events that came again with the same event_key and another payload. The table produce_changed lists them.
-- @events  Events of the last day that were not sent, because their event_key was known with another payload
SELECT topic, count(last_seen_at) AS events
FROM (SELECT topic_name, last_seen_at FROM produce_changed WHERE last_seen_at > now() - interval '1 day'
      UNION ALL
      SELECT :topic, NULL) AS changed (topic, last_seen_at)
GROUP BY topic
