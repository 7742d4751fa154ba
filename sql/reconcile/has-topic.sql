-- Returns whether this database has the topic's outbox. That of a consumer with a database of its own does not.
SELECT EXISTS (SELECT FROM produce_watermark WHERE topic_name = :topic)
    OR EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = :topic)
    OR EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = :topic)
