-- Lists the other topics in this database that have a maintain process, unpublished events, or a consumer with stored messages.
SELECT topic
FROM (SELECT topic_name FROM twinbox_retention
      UNION SELECT topic_name FROM pubsub_outbox_queue
      UNION SELECT topic_name FROM pubsub_outbox_scheduled WHERE due_at <= now()
      UNION SELECT value FROM twinbox_name
            WHERE setting = 'topic.name' AND EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = used_by AND discarded_at IS NULL)
     ) AS known (topic)
WHERE topic NOT IN (:topic, '')
ORDER BY topic
