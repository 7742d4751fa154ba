-- Saves one page of query rows in a temporary table, and validates them in the same way as sql/produce/queue-events.sql.
INSERT INTO previewed
SELECT :page, line, CASE WHEN refusal IS NULL THEN id ELSE CAST(md5(concat_ws(chr(31), topic_name, source, event_key, payload_hash, attributes)) AS uuid) END,
       payload_hash, known_hash, CASE WHEN refusal IS NULL THEN outbox_attributes_hash(CAST(attributes AS jsonb)) END,
       CASE WHEN known_hash IS NOT NULL THEN produce_known_attributes(id) END, refusal, event_key, watermark, CAST(fields AS text[]), content.*
FROM produce_check_rows(:topic, :source, CAST(:event_key AS text[]), CAST(:payload AS bytea[]), CAST(:attributes AS text[]),
                        CAST(:ordering_key AS text[]), CAST(:topic_name AS text[]), CAST(:watermark AS timestamptz[]))
CROSS JOIN produce_known(id)
LEFT JOIN unnest(CAST(:fields AS text[])) WITH ORDINALITY AS given (fields, line) USING (line)
LEFT JOIN LATERAL (SELECT topic_name, ordering_key, attributes, payload WHERE :keeps_content) AS content (a, b, c, d) ON true
