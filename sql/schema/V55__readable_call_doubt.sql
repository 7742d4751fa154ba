-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION call_doubt(its_consumer text, keys text[], its_repeat_call interval, anew boolean)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  -- new_consumer has a row if the backup shows no work of the consumer. inbox-history may have waived any of its calls since the backup.
  WITH new_consumer AS MATERIALIZED (
    SELECT
    FROM twinbox_restore
    WHERE doubt_until = inbox_doubt_until(its_consumer)
      AND NOT inbox_has_applied(its_consumer, CASE WHEN anew THEN 'infinity' ELSE doubt_until END)
      AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND anew AND attempts > 0)
  ),
  candidate AS (
    SELECT stored.id, key, since, recorded.route_version, recorded.files_version,
           call.consumer IS NOT NULL AS has_call,
           call.doubt IS NULL OR anew AND call.doubt = 'settled' AS can_be_marked,
           -- Version 0.3.0 stores the response among the message's attributes.
           call.answer IS NOT NULL OR strpos(CAST(stored.attributes AS text), '"CamelTwinboxAnswer"') <> 0 AS has_response,
           EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key OFFSET 0) AS is_in_inbox,
           stored.due_at IS NOT DISTINCT FROM 'infinity' AS is_dead_letter,
           stored.attempts + stored.failures <> 0 AS was_attempted,
           inbox_has_random_id(stored.attributes) AND inbox_time(stored.attributes, 'outbox_doubt') IS NOT NULL AS may_have_had_another_id,
           EXISTS (TABLE new_consumer) OR stored.published_at < recorded.began_at AS may_have_been_waived,
           least(since, call.called_at) <= now() - its_repeat_call AS key_may_have_expired,
           -- An earlier route may have sent another idempotency key, and earlier settings may have chosen another account.
           least(since, call.called_at) <= greatest(recorded.call_changed_at, recorded.settings_changed_at) AS call_has_changed
    FROM unnest(keys) AS key
    CROSS JOIN LATERAL (SELECT * FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key OFFSET 0) AS stored
    LEFT JOIN LATERAL (SELECT * FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = key OFFSET 0) AS call ON true
    LEFT JOIN transactional_inbox_consumer AS recorded ON recorded.consumer = its_consumer
    -- The column "since" is the earliest time at which the call may have been made, or NULL if the message is not in doubt.
    CROSS JOIN LATERAL (SELECT coalesce(inbox_doubt_since(its_consumer, stored.attributes, known_at), CASE WHEN anew THEN known_at END)
                        FROM coalesce(stored.published_at, stored.last_dead_at) AS known_at OFFSET 0) AS doubt (since)
  ),
  in_doubt AS MATERIALIZED (
    SELECT id, key, since, route_version, files_version,
           CASE
             WHEN may_have_had_another_id OR may_have_been_waived THEN 'unclear'
             -- A dead letter's call is never 'recent', because an operator may have repeated it with a new idempotency key.
             WHEN is_dead_letter OR key_may_have_expired OR call_has_changed THEN 'old'
             ELSE 'recent'
           END AS doubt
    FROM candidate
    WHERE since IS NOT NULL
      AND can_be_marked
      AND NOT is_in_inbox
      AND NOT has_response
      -- Skip a dead letter that has had neither an attempt nor a call. Its call is put in doubt if an operator replays it.
      AND (NOT is_dead_letter OR was_attempted OR has_call)
  ),
  marked_calls AS (
    INSERT INTO transactional_inbox_call AS call (consumer, idempotency_key, called_at, doubt, at_most_once, route_version, files_version)
    SELECT its_consumer, key, since, doubt, its_repeat_call = '0', route_version, files_version
    FROM in_doubt
    ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey
    DO UPDATE SET doubt = excluded.doubt,
                  called_at = least(call.called_at, excluded.called_at),
                  open_calls = call.open_calls + 1,
                  -- Forget the settings of a refused call, because it may have been made with other settings after the backup.
                  settings_version = CASE WHEN call.open_calls > 0 THEN call.settings_version END,
                  -- Attempts that were in flight at the time of the backup have ended, so a restore clears them.
                  running = CASE WHEN anew THEN '{}' ELSE call.running END,
                  at_most_once = call.at_most_once OR excluded.at_most_once
  ),
  dead_letters AS (
    UPDATE transactional_inbox_dead_letter AS stored
    SET due_at = 'infinity',
        replay = false,
        last_dead_at = now(),
        reason = call_doubt_reason(in_doubt.doubt) || CASE WHEN stored.attempts + stored.failures > 0 THEN '. Before that: ' || stored.reason ELSE '' END
    FROM in_doubt
    WHERE stored.id = in_doubt.id
  )
  SELECT count(*) FROM in_doubt
$$;

COMMENT ON FUNCTION call_doubt(text,text[],interval,boolean) IS
  'Makes dead letters of the given stored messages whose calls a restore has left in doubt, marks their calls, and returns their number. A restore sets anew, to include messages of any age and calls that were settled after an earlier restore.';
