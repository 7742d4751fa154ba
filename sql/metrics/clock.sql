-- Counts the events and messages that were written while the database's clock was ahead.
-- @postponed  Events and stored messages whose next attempt is too far in the future, because the database's clock was set back
SELECT CAST(:topic AS text) AS topic, '' AS consumer, count(*) AS postponed
FROM pubsub_outbox_queue
WHERE topic_name = :topic AND outbox_is_postponed(due_at)
UNION ALL
SELECT :topic, :consumer, count(*)
FROM transactional_inbox_dead_letter
WHERE consumer = :consumer AND discarded_at IS NULL AND inbox_is_postponed(due_at)
HAVING :consumer <> ''
