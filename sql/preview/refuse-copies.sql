-- Fails as a backfill does if a row was sent under an earlier name of the topic or the source.
SELECT produce_refuse_copies(:topic, :source, array_agg(event_key))
FROM previewed
WHERE known_hash IS NULL
GROUP BY page
