-- Records that a message's call begins, and returns what is known of earlier ones. No row while the database is held.
WITH attempt AS MATERIALIZED (
  SELECT call_key, response, first_made, forgotten, maybe_busy, began, waived, CAST(kept_rows AS text) AS kept_rows,
         -- 0.5.0 did not record which values it read its rows with, and could make another request from the same rows.
         route_changed OR lookups IS NOT NULL OR call_files_changed(:consumer, :key, :filesVersion) IS TRUE AS route_changed,
         -- This statement does not see what the function writes.
         :repeatSeconds = 0 OR at_most_once AS at_most_once,
         final_error, partly_done, call_doubt_reason(doubt) AS doubt
  FROM call_begin(:consumer, :key, :waitsFor, :stored, :routeVersion, :oneSuffix, make_interval(secs => :repeatSeconds))
  LEFT JOIN transactional_inbox_call ON consumer = :consumer AND idempotency_key = :key
  -- PostgreSQL checks this first, and then does not run the function.
  WHERE NOT (SELECT :obeysHold AND twinbox_is_held(:consumer))
)
SELECT *, call_settings_changed(:consumer, :key, :settingsVersion, NOT (forgotten OR route_changed)) AS settings_changed
FROM attempt
