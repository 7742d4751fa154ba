-- Records this process's retention period, so that other maintain processes respect it, and can report payloads that are kept too long.
INSERT INTO twinbox_retention AS known (topic_name, consumer, retention)
VALUES (:#${properties:topic.name}, :#${properties:twinbox.consumer}, CAST(:#${properties:twinbox.maintain.payload-retention} AS interval))
ON CONFLICT ON CONSTRAINT twinbox_retention_pkey
DO UPDATE SET retention = excluded.retention
WHERE known.retention <> excluded.retention
