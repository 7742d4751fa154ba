-- Matches each row of the export (the external service's list of calls) to a message, and decides whether the row proves that the whole
-- call was made. Rows are matched by idempotency key. In KEY/2/charge, KEY is the message key, /2 appears only if an operator has repeated
-- the call, and /charge is a suffix that the call's route adds.
CREATE TEMPORARY TABLE made ON COMMIT DROP AS
WITH own AS (
  SELECT coalesce(nullif(key_suffix, ''), 'none') FROM transactional_inbox_consumer
  WHERE consumer = :consumer AND key_suffix_route = route_version AND key_suffix IS NOT NULL
),
split AS MATERIALIZED (
  SELECT line, sent_key, response, key,
         CASE WHEN rest IN (TABLE own) OR rest = ANY (CAST(:suffixes AS text[]) || :foreign) THEN rest
              WHEN key IS NOT NULL THEN coalesce(nullif(regexp_replace(rest, '^/([2-9]|[1-9]\d)(?![[:alnum:]])', ''), ''), 'none') END AS suffix
  FROM export
  LEFT JOIN LATERAL (
    SELECT candidate COLLATE "C", substr(sent_key, n + 1)
    FROM generate_series(length(sent_key), 1, -1) AS n, left(sent_key, n) AS candidate
    WHERE substr(sent_key, n + 1, 1) !~ '[[:alnum:]]' AND inbox_knows(:consumer, candidate)
    ORDER BY n DESC
    LIMIT 1) AS message (key, rest) ON true
),
-- Find reasons not to trust CSV rows whose idempotency key has no suffix (KEY instead of KEY/charge). If there are none, such a row proves that the
-- call was made, because hand-written files often omit the suffix.
ambiguous AS MATERIALIZED (
  -- The external service's CSV export has both KEY and a suffixed form such as KEY/charge. The plain KEY then does not prove that the whole call
  -- was made. It may be only the call's first request, or another consumer's call.
  (SELECT key FROM split WHERE suffix = 'none' INTERSECT SELECT key FROM split WHERE suffix <> 'none' AND suffix <> ALL (:foreign))
  UNION ALL
  -- An idempotency key without a suffix may belong to another consumer that receives the same events.
  SELECT consumer
  FROM transactional_inbox_consumer
  WHERE consumer <> :consumer AND repeat_call > '0' AND (key_suffix <> '' AND key_suffix_route = route_version) IS NOT TRUE
    AND (EXISTS (SELECT FROM twinbox_name WHERE setting = 'topic.name' AND used_by IN (consumer, :consumer) GROUP BY value HAVING count(*) = 2)
         OR EXISTS (SELECT FROM split WHERE suffix = 'none' AND inbox_knows(consumer, key)))
  UNION ALL
  -- This consumer's idempotency keys have a suffix. So an older key without one suggests that the external service's CSV export also lists another
  -- consumer's calls.
  SELECT key
  FROM split, own
  WHERE suffix = 'none'
    AND (SELECT created_at FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = key) < (SELECT call_doubt_start(:consumer))
)
SELECT *,
       CASE
         WHEN suffix IN (TABLE own) THEN 'complete'
         WHEN suffix = ANY (:foreign) THEN 'foreign'
         WHEN key IS NULL THEN CASE WHEN EXISTS (SELECT FROM unnest(CAST(:foreign AS text[])) AS f WHERE right(sent_key, length(f)) = f AND f NOT IN (TABLE own))
                                    THEN 'foreign' ELSE 'unknown' END
         WHEN EXISTS (SELECT FROM unnest(CAST(:suffixes AS text[])) AS s WHERE suffix = s OR s LIKE '%*' AND starts_with(suffix, left(s, -1))) THEN 'complete'
         WHEN suffix = 'none' AND NOT EXISTS (TABLE ambiguous) THEN 'complete'
         ELSE 'undecided'
       END AS kind
FROM split
