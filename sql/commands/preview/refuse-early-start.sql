-- Raises the same error as a run if twinbox.produce.from is too early after a rename.
SELECT produce_refuse_early_start(:topic, :source, array_agg(topic_name), array_agg(event_key), array_agg(payload_hash), array_agg(watermark))
FROM previewed
WHERE known_hash IS NULL
GROUP BY page
