-- Records the start of a message's call, and returns what is known about earlier attempts. Returns no row while the database is on hold.
WITH attempt AS MATERIALIZED (
  SELECT call_key, response, first_made, forgotten, maybe_busy, began, waived, CAST(kept_rows AS text) AS kept_rows,
         -- Version 0.5.0 did not record the parameters of lookups, and could build a different request from the same rows. So a call with
         -- lookups from 0.5.0 counts as having a changed route.
         route_changed OR lookups IS NOT NULL OR call_files_changed(:consumer, :key, :filesVersion) IS TRUE AS route_changed,
         -- This statement cannot see the at_most_once that call_begin writes, so check the setting repeat-call as well.
         :repeatSeconds = 0 OR at_most_once AS at_most_once,
         final_error, partly_done, call_doubt_reason(doubt) AS doubt
  FROM call_begin(:consumer, :key, :waitsFor, :stored, :routeVersion, :oneSuffix, make_interval(secs => :repeatSeconds))
  LEFT JOIN transactional_inbox_call ON consumer = :consumer AND idempotency_key = :key
  -- PostgreSQL evaluates this condition first, so call_begin does not run while the database is on hold.
  WHERE NOT (SELECT :obeysHold AND twinbox_is_held(:consumer))
)
SELECT *, call_settings_changed(:consumer, :key, :settingsVersion, NOT (forgotten OR route_changed)) AS settings_changed
FROM attempt
