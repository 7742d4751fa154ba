-- Returns whether this outbox has ever had an event of the topic.
SELECT EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = :topic) OR EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = :topic)
    OR EXISTS (SELECT FROM pubsub_outbox_scheduled WHERE topic_name = :topic)
