-- Estimates the number of the topic's events in a time range.
SELECT greatest((SELECT count(*) FROM source_event),
                (SELECT count(*) FROM pubsub_outbox_done WHERE topic_name = :topic AND done_at >= :from AND done_at < :until),
                (SELECT count(*) FROM pubsub_outbox_queue WHERE topic_name = :topic))
