-- Counts the events that were published and applied during the last minute.
-- @published  Events published during the last minute
-- @applied    Messages applied during the last minute
SELECT CAST(:topic AS text) AS topic, '' AS consumer, count(*) AS published, NULL AS applied
FROM pubsub_outbox_done
WHERE topic_name = :topic AND done_at > now() - interval '1 minute'
UNION ALL
SELECT :topic, :consumer, NULL, count(*)
FROM transactional_inbox
WHERE consumer = :consumer AND created_at > now() - interval '1 minute'
HAVING :consumer <> ''
