-- Counts the events that were published and applied during the last minute.
-- @published  Events published during the last minute
-- @applied    Messages applied during the last minute
SELECT (SELECT count(*)
        FROM pubsub_outbox_done
        WHERE topic_name = :topic AND done_at > now() - interval '1 minute') AS published,
       (SELECT count(*)
        FROM transactional_inbox
        WHERE consumer = :consumer AND created_at > now() - interval '1 minute') AS applied
