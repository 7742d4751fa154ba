-- Reserves the consumer's name for this subscription, unless another subscription has used it in the last minute.
-- Also saves the consumer's settings for the command `restore`, which cannot read the consumer's folder.
-- A process passes NULL for route_version and files_version until it has loaded that folder, so the saved values are kept until then.
INSERT INTO transactional_inbox_consumer AS known (consumer, subscription, repeat_call, route_version, files_version, call_changed_at, longest_retention, receives_all)
VALUES (?, ?, make_interval(secs => CAST(? AS bigint)), ?, ?, now(), make_interval(days => ?), ?)
ON CONFLICT ON CONSTRAINT transactional_inbox_consumer_pkey
DO UPDATE SET subscription = excluded.subscription, seen_at = now(),
              returned_at = CASE WHEN known.seen_at < now() - interval '1 minute' THEN now() ELSE known.returned_at END,
              repeat_call = excluded.repeat_call, receives_all = excluded.receives_all,
              longest_retention = greatest(known.longest_retention, excluded.longest_retention),
              route_version = coalesce(excluded.route_version, known.route_version),
              files_version = CASE WHEN excluded.route_version IS NULL THEN known.files_version ELSE excluded.files_version END,
              call_changed_at = CASE WHEN excluded.route_version IS NOT NULL
                                      AND (known.route_version, known.files_version) IS DISTINCT FROM (excluded.route_version, excluded.files_version)
                                     THEN now() ELSE known.call_changed_at END
WHERE known.subscription = excluded.subscription
   -- Let another subscription take over a consumer name that has been unused for a minute. Database downtime does not count.
   OR greatest(known.seen_at, pg_postmaster_start_time()) < now() - interval '1 minute'
