-- Shows which route sets an operator has paused in this database.
-- @age_seconds  How long a route set (consume, dispatch or produce) has been paused
SELECT part, name,
       CASE WHEN part <> 'consume' THEN name
            WHEN name = :consumer THEN :topic
            ELSE (SELECT min(value) FROM twinbox_name WHERE setting = 'topic.name' AND used_by = name) END AS topic,
       extract(EPOCH FROM now() - paused_at) AS age_seconds
FROM twinbox_pause
