-- Saves one page of the topic's query result in a temporary table, with the event id that produce computes for each row.
INSERT INTO source_row (id, payload, attributes, ordering_key, watermark)
SELECT outbox_event_id(:topic, :source, event_key), payload, attributes, nullif(ordering_key, ''), watermark
FROM unnest(CAST(:event_key AS text[]), CAST(:payload AS bytea[]), CAST(:attributes AS text[]), CAST(:ordering_key AS text[]),
            CAST(:topic_name AS text[]), CAST(:watermark AS timestamptz[]))
     WITH ORDINALITY AS r (event_key, payload, attributes, ordering_key, topic_name, watermark, line)
WHERE coalesce(topic_name, :topic) = :topic AND btrim(event_key) <> ''
ORDER BY line
