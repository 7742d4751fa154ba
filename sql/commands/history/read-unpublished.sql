-- Returns the events that are not published yet, as batches for the function inbox_store_history.
SELECT count(*) AS size, jsonb_agg(jsonb_build_object('key', key, 'waived', is_waived)) AS events, jsonb_agg(key) AS keys
FROM (SELECT key, bool_or(is_waived) AS is_waived, row_number() OVER () AS position
      FROM history
      WHERE message_id IS NULL
      GROUP BY key, CASE WHEN key IS NULL THEN id END) AS message
GROUP BY position / 10000
