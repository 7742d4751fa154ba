-- The functions that keep track of calls to external services. Edit them here, and generate a migration as CONTRIBUTING.md describes.
-- Twinbox runs only the migrations. sql/schema/R__roles.sql sets who may call each function, and its final search path.
--
-- A message's call has a row in transactional_inbox_call until the message is applied. Read these functions first:
--   call_begin   records an attempt before its request is sent, so that a crash cannot hide the attempt.
--   call_decide  makes an operator's repair, if call_rule allows it.
--   call_doubt   blocks the calls that may have been made before a restore.
--
-- In views.sql, transactional_inbox_call_state names what is known about a call, and call_rule lists the repairs that each state allows.
--
-- docs/concepts.md defines the terms. Some names in the tables are older than those terms:
--   transactional_inbox_dead_letter  has all stored messages. Only those with due_at = 'infinity' are dead letters.
--   idempotency_key                  is the message key. A repair that needs a new idempotency key appends "/" and key_number.
--   answer                           is the service's response.
--   open_calls                       counts the attempts that the service may have acted on.
--   at_most_once                     marks a call that Twinbox never repeats by itself (twinbox.consume.repeat-call=0s).

-- ==== call_answer
-- Stores the response that an operator has found at the external service, so that the stored message is applied without another call.

CREATE OR REPLACE FUNCTION call_answer(id bigint, answer text, reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('answer', ARRAY[id], reason, ARRAY[answer]) $$;

-- ==== call_answer_all
-- Stores one response for the calls of several stored messages, replacing any they had, and retries the messages. This is allowed only for
-- calls that Twinbox never repeats (repeat-call=0s), such as sending a mail. Other calls, such as payments, each need their own response.

CREATE OR REPLACE FUNCTION call_answer_all(ids bigint[], answer text, reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('share', ids, reason, ARRAY(SELECT answer FROM unnest(ids))) $$;

-- ==== call_begin
-- Records the start of an attempt to make a message's call, and returns what is known about earlier attempts. Returns no row if no call is
-- due, because the message is already applied, discarded, stored for a retry, or waiting behind an earlier message.

-- The result column "forgotten" means that the external service may no longer remember the idempotency key, so a retry is unsafe.
-- It is also true for a retry with repeat-call=0s.
-- The parameter one_suffix is true if at most one step of call.camel.yaml sets the header Idempotency-Key.
CREATE OR REPLACE FUNCTION call_begin(
  its_consumer text, its_key text, waits_for text, stored boolean, its_route text, one_suffix boolean, repeat_call interval)
RETURNS TABLE (call_key text, response text, first_made timestamptz, forgotten boolean, route_changed boolean, maybe_busy boolean, began timestamptz)
LANGUAGE plpgsql
-- With the default of 1,000 rows, PostgreSQL would plan the caller's statement anew for every message.
ROWS 1
SET search_path FROM CURRENT
-- If another transaction has locked the call to apply or repair its message, give up soon, because waiting ties up a connection.
SET lock_timeout TO '500ms'
AS $$
DECLARE
  once CONSTANT boolean := repeat_call = interval '0';
  known transactional_inbox_call;
  first boolean;
BEGIN
  IF EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key)
     OR NOT stored AND EXISTS (
       SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || its_key AND due_at < 'infinity'
       UNION ALL
       SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND ordering_key = waits_for AND discarded_at IS NULL) THEN
    RETURN;
  END IF;
  began := clock_timestamp();
  -- Insert the call's row. If the row exists, DO UPDATE ... WHERE false locks it without changing it.
  INSERT INTO transactional_inbox_call (consumer, idempotency_key, route_version, running, at_most_once)
  VALUES (its_consumer, its_key, its_route, ARRAY[began], once)
  ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO UPDATE SET answer = NULL WHERE false;
  first := FOUND;
  -- Check the inbox again, because the transaction that held the call's lock may have applied or discarded the message.
  IF EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key) THEN
    DELETE FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key AND first;
    RETURN;
  END IF;
  IF first THEN
    RETURN QUERY SELECT its_key, CAST(NULL AS text), now(), false, false, false, began;
    RETURN;
  END IF;
  -- Block the retry of an at-most-once call if an earlier attempt may have succeeded. Do not increment open_calls (the attempts that may have
  -- succeeded), or the call would stay blocked even if the earlier attempt turns out to have failed.
  UPDATE transactional_inbox_call
  SET at_most_once = true
  WHERE consumer = its_consumer
    AND idempotency_key = its_key
    AND (once OR at_most_once)
    AND open_calls > 0
    AND answer IS NULL
    AND NOT waived
  RETURNING * INTO known;
  IF FOUND THEN
    RETURN QUERY
      SELECT its_key || CASE WHEN known.key_number > 1 THEN '/' || known.key_number ELSE '' END,
             known.answer, known.called_at, true, false, call_is_in_flight(known.running, NULL, NULL), began;
    RETURN;
  END IF;
  UPDATE transactional_inbox_call
  SET called_at = CASE WHEN open_calls = 0 THEN now() ELSE called_at END,
      route_version = CASE
                        WHEN open_calls = 0 THEN its_route
                        -- A call begun by Twinbox 0.3.0 has no route_version. Treat its route as unchanged only if a retry would send the same
                        -- idempotency key as 0.3.0 did. The key differs if several steps set it, or if it is not Latin-1.
                        WHEN route_version IS NULL AND one_suffix AND its_key ~ '^(?! )[ -~\u00A0-\u00FF]*(?<! )$' THEN its_route
                        ELSE coalesce(route_version, '0.3.0')
                      END,
      at_most_once = once,
      open_calls = open_calls + 1,
      running = ARRAY(SELECT at FROM unnest(running) AS at WHERE call_is_in_flight(ARRAY[at], NULL, NULL)) || began
  WHERE consumer = its_consumer
    AND idempotency_key = its_key
  RETURNING * INTO known;
  RETURN QUERY
    SELECT its_key || CASE WHEN known.key_number > 1 THEN '/' || known.key_number ELSE '' END,
           known.answer,
           known.called_at,
           known.called_at < now() - repeat_call,
           known.route_version <> its_route,
           -- Assume that the service has finished processing a request after an hour.
           known.open_calls > 1 AND known.called_at > now() - interval '1 hour',
           began;
END
$$;

-- ==== call_decide
-- Repairs the calls of the given stored messages, retries the messages, and returns their number. Skips calls for which the view call_rule forbids
-- the repair. "change" names the repair, such as 'answer' or 'repeat'.
-- "responses" has the response to store for each id. The repair 'resend' uses it as a filter instead, on the text of the stored response.
-- The repair 'same-account' fails if the calls were made with different settings.

CREATE OR REPLACE FUNCTION call_decide(change text, ids bigint[], reason text, responses text[] DEFAULT NULL)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
DECLARE
  replays      CONSTANT boolean := change LIKE 'replay%';
  was_made     CONSTANT boolean := change IN ('answer', 'share');
  keeps_key    CONSTANT boolean := change IN ('make', 'make-all', 'waive');
  gets_new_key CONSTANT boolean := change IN ('repeat', 'never-made', 'start-over', 'resend');
  one     record;
  changed text[];
  sets    text[];
BEGIN
  PERFORM call_lock(ids);
  IF gets_new_key OR change = 'same-account' THEN
    ids := call_undecided(CASE WHEN gets_new_key THEN ARRAY['call_repeat', 'call_never_made'] ELSE ARRAY['call_same_account'] END, ids, reason);
  END IF;
  -- Calls with different settings may be in different accounts, so the operator confirms each set separately. List every id of a set, because an
  -- operator who came back for the rest would no longer be refused once only the other set is left.
  IF change = 'same-account' THEN
    sets := ARRAY(
      SELECT format('%s of %s, first made from %s to %s%s: --ids=%s', count(*), m.consumer, date_trunc('second', min(called_at)),
                    date_trunc('second', max(called_at)), CASE WHEN settings_version IS NULL THEN ', with settings that were not recorded' END,
                    string_agg('stored:' || id, ',' ORDER BY id))
      FROM inbox_call AS m
      CROSS JOIN LATERAL (SELECT * FROM transactional_inbox_call WHERE consumer = m.consumer AND idempotency_key = m.key OFFSET 0) AS c
      WHERE id = ANY (ids) AND change = ANY (allows)
      GROUP BY m.consumer, settings_version
      ORDER BY min(called_at));
    IF cardinality(sets) > 1 THEN
      RAISE EXCEPTION 'These calls were made with % different sets of settings, which may belong to different accounts, so nothing was done', cardinality(sets)
        USING ERRCODE = 'invalid_parameter_value',
              HINT = 'Run call-same-account with the ids of one set, and only if the account that you used at that time is the one that you use now. '
                     || 'Otherwise its calls are made a second time: look them up in the old account instead, then run call-answer or call-never-made. The sets of calls are:'
                     || chr(10) || array_to_string(sets, chr(10));
    END IF;
  END IF;
  FOR one IN
    SELECT DISTINCT ON (id) id, m.consumer, key, is_in_doubt, response
    FROM unnest(ids, responses) AS given (id, response)
    JOIN inbox_call AS m USING (id)
    LEFT JOIN LATERAL (SELECT * FROM transactional_inbox_call WHERE consumer = m.consumer AND idempotency_key = m.key OFFSET 0) AS c ON true
    WHERE allows && ARRAY[change, split_part(change, ':', 1)]
      -- The repair 'share' saves one response for many calls. It requires repeat-call=0s, as other calls, such as payments, need their own
      -- response.
      -- The repair 'resend' repeats a call. The call's response must contain the error that the operator named, or the call may have succeeded.
      AND CASE change WHEN 'share' THEN c.at_most_once WHEN 'resend' THEN strpos(c.answer, nullif(response, '')) > 0 ELSE true END
  LOOP
    IF was_made THEN
      UPDATE transactional_inbox_call
      SET answer = one.response,
          answered_group = coalesce(answered_group, (SELECT group_id FROM twinbox_failure WHERE change = 'share' AND part = 'inbox' AND place = one.id))
      WHERE consumer = one.consumer AND idempotency_key = one.key;
    ELSIF keeps_key OR gets_new_key THEN
      UPDATE transactional_inbox_call
      SET (open_calls, partly_done, final_error, answer, answered_group) = (0, false, NULL, NULL, NULL),
          key_number = key_number + CAST(gets_new_key AS int),
          waived = waived OR change = 'waive',
          doubt = CASE WHEN doubt IS NOT NULL THEN 'settled' END
      WHERE consumer = one.consumer AND idempotency_key = one.key;
    ELSIF change = 'same-account' THEN
      -- The operator has confirmed that the new settings use the same account at the external service. So the change of settings no longer blocks a
      -- retry. All other checks before a retry still apply.
      UPDATE transactional_inbox_call
      SET settings_version = (SELECT settings_version FROM transactional_inbox_consumer WHERE consumer = one.consumer),
          settings_changed = false
      WHERE consumer = one.consumer AND idempotency_key = one.key;
    ELSIF one.is_in_doubt THEN
      -- The operator is replaying a call that may have been made before a restore. Leave its outcome unknown, so that Twinbox still refuses to
      -- repeat it once the service has forgotten its idempotency key.
      UPDATE transactional_inbox_call SET doubt = 'settled' WHERE consumer = one.consumer AND idempotency_key = one.key;
    END IF;
    UPDATE transactional_inbox_dead_letter SET replay = true, call_was_found = call_was_found OR was_made WHERE id = one.id;
    changed := array_append(changed, CASE WHEN keeps_key THEN one.key ELSE CAST(one.id AS text) END);
  END LOOP;
  PERFORM twinbox_audit_add(CASE WHEN replays THEN 'inbox_replay' WHEN was_made THEN 'call_answer'
                                 WHEN change IN ('repeat', 'waive', 'same-account') THEN 'call_' || replace(change, '-', '_')
                                 WHEN keeps_key THEN 'call_make' ELSE 'call_never_made' END, reason, changed);
  IF change IN ('never-made', 'start-over', 'resend') AND changed IS NOT NULL THEN
    UPDATE twinbox_audit SET operation = 'call-' || change WHERE id = (SELECT currval(pg_get_serial_sequence('twinbox_audit', 'id')));
  END IF;
  RETURN coalesce(cardinality(changed), 0);
END
$$;

-- ==== call_doubt
-- Turns the given stored messages into dead letters if their external calls may have been made before a restore. Marks those calls as in doubt, and
-- returns the number of messages.
-- If "anew" is true, as in the command `restore`, it also covers old messages, and ignores what operators decided after earlier restores.

CREATE OR REPLACE FUNCTION call_doubt(its_consumer text, keys text[], its_repeat_call interval, anew boolean)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  -- A consumer that had done no work before the backup may have run `inbox-history` afterwards, which waives calls.
  -- The restore has erased those waivers, so all calls of such a consumer are marked as unclear.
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
           -- Repeating a call is unsafe if its route or settings have changed since. The repeat could use another idempotency key or
           -- another account, so the service would not recognise it.
           least(since, call.called_at) <= greatest(recorded.call_changed_at, recorded.settings_changed_at) AS call_has_changed
    FROM unnest(keys) AS key
    CROSS JOIN LATERAL (SELECT * FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key OFFSET 0) AS stored
    LEFT JOIN LATERAL (SELECT * FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = key OFFSET 0) AS call ON true
    LEFT JOIN transactional_inbox_consumer AS recorded ON recorded.consumer = its_consumer
    -- Find the earliest time at which the external service may have been called. It is NULL if no restore affects this message.
    CROSS JOIN LATERAL (SELECT coalesce(inbox_doubt_since(its_consumer, stored.attributes, known_at), CASE WHEN anew THEN known_at END)
                        FROM coalesce(stored.published_at, stored.last_dead_at) AS known_at OFFSET 0) AS doubt (since)
  ),
  in_doubt AS MATERIALIZED (
    SELECT id, key, since, route_version, files_version,
           CASE
             WHEN may_have_had_another_id OR may_have_been_waived THEN 'unclear'
             -- Mark the call as 'old', which means unsafe to repeat. This includes every dead letter, because an operator may have repeated its
             -- call with a new idempotency key, and the restore has erased that key.
             WHEN is_dead_letter OR key_may_have_expired OR call_has_changed THEN 'old'
             ELSE 'recent'
           END AS doubt
    FROM candidate
    WHERE since IS NOT NULL
      AND can_be_marked
      AND NOT is_in_inbox
      AND NOT has_response
      -- Skip dead letters that were never attempted. If an operator replays one, Twinbox checks then whether its call may have been made.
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
                  -- Clear the recorded settings of a call that the backup shows as not made. It may have been made later, with different settings.
                  settings_version = CASE WHEN call.open_calls > 0 THEN call.settings_version END,
                  -- After a restore, clear the list of running attempts. It comes from the backup, so those attempts have long ended.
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

-- ==== call_doubt_advice
-- Returns the advice that tells an operator which calls to export from the external service for the command call-settle.

CREATE OR REPLACE FUNCTION call_doubt_advice(its_consumer text)
RETURNS text
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT format('Export the calls that were made at the service since %s to a CSV file with their idempotency keys and responses.',
                outbox_doubt(date_trunc('hour', least(min(start), min(created_at)) - interval '5 minutes')) ->> 'outbox_doubt')
         || coalesce(' ' || call_settings_advice(its_consumer), '')
  FROM call_doubt_start(its_consumer) AS start
  -- Ask for an export that starts ten applied messages earlier than needed. It then probably contains an older call, which proves that the export
  -- reaches back far enough.
  LEFT JOIN LATERAL (SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer AND created_at < start
                     ORDER BY created_at DESC LIMIT 10) AS earlier ON true
$$;

-- ==== call_doubt_reason
-- Returns the error to store with a message whose call is in doubt, or NULL for any other call. Do not reword these errors, because replays
-- select messages by them (see ErrorProtocolTest).

CREATE OR REPLACE FUNCTION call_doubt_reason(doubt text)
RETURNS text
LANGUAGE sql
IMMUTABLE
RETURN 'Restored. The call ' || CASE doubt
  WHEN 'recent' THEN 'is recent, and may have been made: look at the service'
  WHEN 'old' THEN 'may have been made: look at the service'
  WHEN 'unclear' THEN 'may have been made under another key, or waived: look at the service'
END;

-- ==== call_doubt_start
-- A restore erases the records of recent external calls. Returns the earliest time at which the consumer may have made such a call, even if its
-- message has not been redelivered yet.

CREATE OR REPLACE FUNCTION call_doubt_start(its_consumer text)
RETURNS timestamptz
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  -- Go back at least to the time of the backup, because a call's estimated time can be too late. The estimate uses the message's publish time,
  -- which is reset when a publisher other than Twinbox resends the event.
  SELECT least(first, (SELECT min(backup) FROM twinbox_restore WHERE doubt_until >= first),
                      (SELECT max(backup) FROM twinbox_restore WHERE doubt_until > now() - interval '35 days' AND first IS NULL))
  FROM (SELECT min(called_at)
        FROM transactional_inbox_call AS c
        WHERE consumer = its_consumer AND doubt <> 'settled' AND answer IS NULL
          AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = c.idempotency_key OFFSET 0)) AS doubt (first)
$$;

-- ==== call_files_changed
-- Returns whether a call's templates, helper routes or jars have changed since an earlier attempt that may have succeeded. Without such an attempt,
-- saves their hash for the next comparison. Must run after call_begin, in the same transaction.

CREATE OR REPLACE FUNCTION call_files_changed(its_consumer text, its_key text, its_files text)
RETURNS boolean
LANGUAGE sql
STRICT
SET search_path FROM CURRENT
AS $$
  UPDATE transactional_inbox_call
  SET files_version = CASE WHEN open_calls = 1 THEN its_files ELSE coalesce(files_version, its_files) END
  WHERE consumer = its_consumer
    AND idempotency_key = its_key
  RETURNING files_version <> its_files
$$;

-- ==== call_forget_lookups
-- A trigger that deletes a call's stored lookup results once the call is known not to have been made, so that the next attempt reads current data.

-- Fail if both version 0.5.0 (column "lookups") and a later version (kept_rows) have saved query results for this call. The two versions could send
-- different requests with the same idempotency key.
CREATE OR REPLACE FUNCTION call_forget_lookups()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  IF NEW.open_calls = 0 THEN
    NEW.lookups := NULL;
    NEW.kept_rows := NULL;
  ELSIF NEW.lookups IS NOT NULL AND NEW.kept_rows IS NOT NULL THEN
    RAISE EXCEPTION 'Another version of Twinbox has begun this call, and this one might repeat it with other values. Replay it with that version, or look at the service, then run call-answer or call-never-made';
  END IF;
  RETURN NEW;
END
$$;

-- ==== call_is_in_flight
-- Returns whether a call to an external service may be in progress. An unfinished attempt is assumed to be over after ten minutes.

CREATE OR REPLACE FUNCTION call_is_in_flight(running timestamptz[], last_called_at timestamptz, last_failed_at timestamptz)
RETURNS boolean
LANGUAGE sql
STABLE
RETURN (now() - interval '10 minutes' < ANY (running) OR last_called_at > greatest(last_failed_at, now() - interval '10 minutes')) IS TRUE;

-- ==== call_lock
-- Locks stored messages and their calls, so that their state cannot change during a repair. The calls come first, because the consumer locks them
-- first too, and the opposite order could deadlock.

CREATE OR REPLACE FUNCTION call_lock(ids bigint[])
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  PERFORM FROM transactional_inbox_dead_letter AS l,
    LATERAL (SELECT FROM transactional_inbox_call WHERE consumer = l.consumer AND idempotency_key = l.idempotency_key FOR UPDATE) AS c
  WHERE id = ANY (ids);
  PERFORM FROM transactional_inbox_dead_letter WHERE id = ANY (ids) FOR NO KEY UPDATE;
END
$$;

-- ==== call_prevent
-- Keeps a message's call from beginning until the transaction ends, so that the message can be discarded or erased. Returns false if the call is
-- already in flight.

CREATE OR REPLACE FUNCTION call_prevent(its_consumer text, its_key text)
RETURNS boolean
LANGUAGE plpgsql
-- Force index scans. With outdated statistics, discarding a large group would scan the table of calls once for each message.
SET enable_seqscan TO off
AS $$
BEGIN
  -- Lock the call's row, so that the call cannot begin during this transaction. If the row is missing, insert and delete it to lock its key.
  INSERT INTO transactional_inbox_call (consumer, idempotency_key)
  VALUES (its_consumer, its_key)
  ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO UPDATE SET answer = NULL WHERE false;
  IF FOUND THEN
    DELETE FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key;
  END IF;
  RETURN NOT EXISTS (
    SELECT
    FROM transactional_inbox_call AS c
    LEFT JOIN transactional_inbox_dead_letter AS l ON l.consumer = its_consumer AND l.dead_letter_key = 'key:' || its_key
    WHERE c.consumer = its_consumer
      AND c.idempotency_key = its_key
      AND c.answer IS NULL
      AND call_is_in_flight(c.running, c.last_called_at, l.last_dead_at));
END
$$;

-- ==== call_repeat
-- Retries calls that the external service has refused, with a new idempotency key. With never_made, it instead retries calls that an operator
-- has confirmed never took effect. Calls that have partly succeeded are skipped.

CREATE OR REPLACE FUNCTION call_repeat(ids bigint[], never_made boolean, reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide(CASE WHEN never_made THEN 'never-made' ELSE 'repeat' END, ids, reason) $$;

-- ==== call_settings_advice
-- Returns a warning for an operator who exports calls from the external service after a restore. It says that the consumer may have
-- switched accounts, so the export must cover both. Returns NULL if the consumer's settings have not changed since its earliest call in
-- doubt.

CREATE OR REPLACE FUNCTION call_settings_advice(its_consumer text)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT 'The settings of the call have changed. If you have switched to another service or account, the file needs the calls of both the old and the new one.'
  FROM transactional_inbox_consumer
  WHERE consumer = its_consumer AND settings_changed_at + interval '2 minutes' >= call_doubt_start(its_consumer)
$$;

-- ==== call_settings_changed
-- Returns whether a call's settings, such as its URL, may have changed since an earlier attempt that may have succeeded. Also records the result.
-- Pass is_repeatable as false if something else already blocks the retry. Must run after call_begin, in the same transaction.

CREATE OR REPLACE FUNCTION call_settings_changed(its_consumer text, its_key text, its_settings text, is_repeatable boolean)
RETURNS boolean
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
DECLARE
  changed boolean;
BEGIN
  SELECT CASE
           WHEN open_calls = 1 THEN false
           WHEN settings_version IS NOT NULL THEN settings_version <> its_settings
           -- This call's settings were not recorded, for example because a restore created its row. So check whether the consumer's settings have
           -- changed since the call. Allow two minutes for pods with the old settings to stop.
           ELSE EXISTS (SELECT FROM transactional_inbox_consumer
                        WHERE consumer = its_consumer AND (settings_version <> its_settings OR settings_changed_at + interval '2 minutes' >= called_at))
         END
  INTO changed
  FROM transactional_inbox_call
  WHERE consumer = its_consumer AND idempotency_key = its_key;
  UPDATE transactional_inbox_call
  SET settings_version = CASE WHEN changed THEN settings_version ELSE its_settings END,
      settings_changed = changed AND is_repeatable
  WHERE consumer = its_consumer AND idempotency_key = its_key;
  RETURN changed;
END
$$;

-- ==== call_start_over
-- Restarts calls whose outcome is unknown, with a new idempotency key. All their requests are sent again, even those that have succeeded.

CREATE OR REPLACE FUNCTION call_start_over(ids bigint[], reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('start-over', ids, reason) $$;

-- ==== call_undecided
-- Returns the ids, with NULL for each message about which one of the actions has already decided for this reason, and warns of those. A decision
-- about a group also covers the messages that have joined it since, because nobody has looked them up.

CREATE OR REPLACE FUNCTION call_undecided(actions text[], given bigint[], why text)
RETURNS bigint[]
LANGUAGE plpgsql
AS $$
DECLARE
  earlier record;
BEGIN
  FOR earlier IN
    SELECT *, groups && string_to_array(current_setting('twinbox.groups', true), ',') AS is_same_group
    FROM twinbox_audit
    WHERE action = ANY (actions) AND reason = btrim(why)
    ORDER BY id
  LOOP
    IF num_nonnulls(VARIADIC given) > 0 AND earlier.is_same_group OR EXISTS (SELECT unnest(earlier.ids) INTERSECT SELECT CAST(unnest(given) AS text)) THEN
      RAISE WARNING 'Skipped what repair % (%, by % at %) has already decided for this reason. To decide a second time, give another --reason.',
        earlier.id, coalesce(earlier.operation, replace(earlier.action, '_', '-')), earlier.who, date_trunc('second', earlier.at);
      given := ARRAY(SELECT CASE WHEN earlier.is_same_group IS NOT TRUE AND decided IS NULL THEN id END
                     FROM unnest(given) WITH ORDINALITY AS list (id, n)
                     LEFT JOIN unnest(earlier.ids) AS decided ON decided = CAST(id AS text)
                     ORDER BY n);
    END IF;
  END LOOP;
  RETURN given;
END
$$;
