-- Counts changed rows, which have the event key of an earlier event but other content. The operation changed-rows lists them.
-- @events     Events that were skipped in the last 24 hours, because their event key had already been emitted with other content
-- @open_rows  Changed rows that no operator has accepted yet with the repair accept-changed
SELECT topic,
       count(*) FILTER (WHERE last_seen_at > now() - interval '1 day') AS events,
       count(*) FILTER (WHERE is_open) AS open_rows
FROM (SELECT topic_name, last_seen_at, accepted_hash IS DISTINCT FROM payload_hash
      FROM produce_changed
      WHERE last_seen_at > now() - interval '1 day' OR accepted_hash IS DISTINCT FROM payload_hash
      UNION ALL
      SELECT :topic, NULL, false) AS changed (topic, last_seen_at, is_open)
GROUP BY topic
