-- Raises the same error as a backfill if a row has already been emitted under an earlier name of the topic or the source.
SELECT produce_refuse_copies(:topic, :source, array_agg(event_key))
FROM previewed
WHERE known_hash IS NULL
GROUP BY page
