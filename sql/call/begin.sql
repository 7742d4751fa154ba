-- Records the start of a message's call, and returns what is known about earlier attempts. Returns no row while the database is on hold.
WITH attempt AS MATERIALIZED (
  SELECT call_key, first_made, forgotten, maybe_busy, began, waived, CAST(kept_rows AS text) AS kept_rows,
         CASE WHEN octet_length(response) <= :smallResponse THEN response END AS response, octet_length(response) AS response_size,
         route_changed OR call_files_changed(:consumer, :key, :filesVersion) IS TRUE AS route_changed,
         -- Also check the setting repeat-call=0s (never repeat a call), because this statement cannot see the value that call_begin has just
         -- written to at_most_once.
         :repeatSeconds = 0 OR at_most_once AS at_most_once,
         final_error, partly_done, call_doubt_reason(doubt) AS doubt,
         host_down_since < now() - greatest(make_interval(secs => :repeatSeconds), interval '1 day') AS host_was_long_down
  -- With one_suffix false, an open call that has no route_version counts as changed.
  FROM call_begin(:consumer, :key, :waitsFor, :stored, :routeVersion, false, make_interval(secs => :repeatSeconds))
  LEFT JOIN transactional_inbox_call ON consumer = :consumer AND idempotency_key = :key
  -- PostgreSQL evaluates this condition first, so call_begin does not run while the database is on hold.
  WHERE NOT (SELECT :obeysHold AND twinbox_is_held(:consumer))
)
SELECT *, call_settings_changed(:consumer, :key, :settingsVersion, NOT (forgotten OR route_changed)) AS settings_changed
FROM attempt
