-- A database of deced163 (0.13.0).

--
-- PostgreSQL database dump
--


-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: call_answer(bigint, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_answer(id bigint, answer text, reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$ SELECT call_decide('answer', ARRAY[id], reason, ARRAY[answer]) $$;


--
-- Name: FUNCTION call_answer(id bigint, answer text, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_answer(id bigint, answer text, reason text) IS 'Stores the response that an operator has found at the external service, so that the stored message is applied without another call.';


--
-- Name: call_answer_all(bigint[], text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_answer_all(ids bigint[], answer text, reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$ SELECT call_decide('share', ids, reason, ARRAY(SELECT answer FROM unnest(ids))) $$;


--
-- Name: FUNCTION call_answer_all(ids bigint[], answer text, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_answer_all(ids bigint[], answer text, reason text) IS 'Stores one response for the calls of several stored messages, replacing any they had, and retries the messages. This is allowed only for calls that Twinbox never repeats (repeat-call=0s), such as sending a mail. Other calls, such as payments, each need their own response.';


--
-- Name: call_begin(text, text, text, boolean, text, boolean, interval); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_begin(its_consumer text, its_key text, waits_for text, stored boolean, its_route text, one_suffix boolean, repeat_call interval) RETURNS TABLE(call_key text, response text, first_made timestamp with time zone, forgotten boolean, route_changed boolean, maybe_busy boolean, began timestamp with time zone)
    LANGUAGE plpgsql ROWS 1
    SET search_path TO 'public', 'pg_temp'
    SET lock_timeout TO '500ms'
    AS $_$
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
$_$;


--
-- Name: FUNCTION call_begin(its_consumer text, its_key text, waits_for text, stored boolean, its_route text, one_suffix boolean, repeat_call interval); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_begin(its_consumer text, its_key text, waits_for text, stored boolean, its_route text, one_suffix boolean, repeat_call interval) IS 'Records the start of an attempt to make a message''s call, and returns what is known about earlier attempts. Returns no row if no call is due, because the message is already applied, discarded, stored for a retry, or waiting behind an earlier message.';


--
-- Name: call_decide(text, bigint[], text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_decide(change text, ids bigint[], reason text, responses text[] DEFAULT NULL::text[]) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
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


--
-- Name: FUNCTION call_decide(change text, ids bigint[], reason text, responses text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_decide(change text, ids bigint[], reason text, responses text[]) IS 'Repairs the calls of the given stored messages, retries the messages, and returns their number. Skips calls for which the view call_rule forbids the repair. "change" names the repair, such as ''answer'' or ''repeat''. "responses" has the response to store for each id. The repair ''resend'' uses it as a filter instead, on the text of the stored response. The repair ''same-account'' fails if the calls were made with different settings.';


--
-- Name: call_doubt(text, text[], interval, boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_doubt(its_consumer text, keys text[], its_repeat_call interval, anew boolean) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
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


--
-- Name: FUNCTION call_doubt(its_consumer text, keys text[], its_repeat_call interval, anew boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_doubt(its_consumer text, keys text[], its_repeat_call interval, anew boolean) IS 'Turns the given stored messages into dead letters if their external calls may have been made before a restore. Marks those calls as in doubt, and returns the number of messages. If "anew" is true, as in the command `restore`, it also covers old messages, and ignores what operators decided after earlier restores.';


--
-- Name: call_doubt_advice(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_doubt_advice(its_consumer text) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'public', 'pg_temp'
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


--
-- Name: FUNCTION call_doubt_advice(its_consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_doubt_advice(its_consumer text) IS 'Returns the advice that tells an operator which calls to export from the external service for the command call-settle.';


--
-- Name: call_doubt_reason(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_doubt_reason(doubt text) RETURNS text
    LANGUAGE sql IMMUTABLE
    RETURN ('Restored. The call '::text || CASE doubt WHEN 'recent'::text THEN 'is recent, and may have been made: look at the service'::text WHEN 'old'::text THEN 'may have been made: look at the service'::text WHEN 'unclear'::text THEN 'may have been made under another key, or waived: look at the service'::text ELSE NULL::text END);


--
-- Name: FUNCTION call_doubt_reason(doubt text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_doubt_reason(doubt text) IS 'Returns the error to store with a message whose call is in doubt, or NULL for any other call. Do not reword these errors, because replays select messages by them (see ErrorProtocolTest).';


--
-- Name: call_doubt_start(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_doubt_start(its_consumer text) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $$
  -- An event that another publisher has sent again does not tell when it first came.
  SELECT least(first, (SELECT min(backup) FROM twinbox_restore WHERE doubt_until >= first),
                      (SELECT max(backup) FROM twinbox_restore WHERE doubt_until > now() - interval '35 days' AND first IS NULL))
  FROM (SELECT min(called_at)
        FROM transactional_inbox_call AS c
        WHERE consumer = its_consumer AND doubt <> 'settled' AND answer IS NULL
          AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = c.idempotency_key OFFSET 0)) AS doubt (first)
$$;


--
-- Name: FUNCTION call_doubt_start(its_consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_doubt_start(its_consumer text) IS 'A restore erases the records of recent external calls. Returns the earliest time at which the consumer may have made such a call, even if its message has not been redelivered yet.';


--
-- Name: call_files_changed(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_files_changed(its_consumer text, its_key text, its_files text) RETURNS boolean
    LANGUAGE sql STRICT
    SET search_path TO 'public', 'pg_temp'
    AS $$
  UPDATE transactional_inbox_call
  SET files_version = CASE WHEN open_calls = 1 THEN its_files ELSE coalesce(files_version, its_files) END
  WHERE consumer = its_consumer
    AND idempotency_key = its_key
  RETURNING files_version <> its_files
$$;


--
-- Name: FUNCTION call_files_changed(its_consumer text, its_key text, its_files text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_files_changed(its_consumer text, its_key text, its_files text) IS 'Returns whether a call''s templates, helper routes or jars have changed since an earlier attempt that may have succeeded. Without such an attempt, saves their hash for the next comparison. Must run after call_begin, in the same transaction.';


--
-- Name: call_forget_lookups(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_forget_lookups() RETURNS trigger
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


--
-- Name: FUNCTION call_forget_lookups(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_forget_lookups() IS 'A trigger that deletes a call''s stored lookup results once the call is known not to have been made, so that the next attempt reads current data.';


--
-- Name: call_is_in_flight(timestamp with time zone[], timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_is_in_flight(running timestamp with time zone[], last_called_at timestamp with time zone, last_failed_at timestamp with time zone) RETURNS boolean
    LANGUAGE sql STABLE
    RETURN ((((now() - '00:10:00'::interval) < ANY (running)) OR (last_called_at > GREATEST(last_failed_at, (now() - '00:10:00'::interval)))) IS TRUE);


--
-- Name: FUNCTION call_is_in_flight(running timestamp with time zone[], last_called_at timestamp with time zone, last_failed_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_is_in_flight(running timestamp with time zone[], last_called_at timestamp with time zone, last_failed_at timestamp with time zone) IS 'Returns whether a call to an external service may be in progress. An unfinished attempt is assumed to be over after ten minutes.';


--
-- Name: call_lock(bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_lock(ids bigint[]) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  PERFORM FROM transactional_inbox_dead_letter AS l,
    LATERAL (SELECT FROM transactional_inbox_call WHERE consumer = l.consumer AND idempotency_key = l.idempotency_key FOR UPDATE) AS c
  WHERE id = ANY (ids);
  PERFORM FROM transactional_inbox_dead_letter WHERE id = ANY (ids) FOR NO KEY UPDATE;
END
$$;


--
-- Name: FUNCTION call_lock(ids bigint[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_lock(ids bigint[]) IS 'Locks stored messages and their calls, so that their state cannot change during a repair. The calls come first, because the consumer locks them first too, and the opposite order could deadlock.';


--
-- Name: call_prevent(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_prevent(its_consumer text, its_key text) RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    AS $$
BEGIN
  -- Locks the row if it exists. One that is inserted and deleted again makes call_begin wait just the same.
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


--
-- Name: FUNCTION call_prevent(its_consumer text, its_key text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_prevent(its_consumer text, its_key text) IS 'Keeps a message''s call from beginning until the transaction ends, so that the message can be discarded or erased. Returns false if the call is already in flight.';


--
-- Name: call_repeat(bigint[], boolean, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_repeat(ids bigint[], never_made boolean, reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$ SELECT call_decide(CASE WHEN never_made THEN 'never-made' ELSE 'repeat' END, ids, reason) $$;


--
-- Name: FUNCTION call_repeat(ids bigint[], never_made boolean, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_repeat(ids bigint[], never_made boolean, reason text) IS 'Retries calls that the external service has refused, with a new idempotency key. With never_made, it instead retries calls that an operator has confirmed never took effect. Calls that have partly succeeded are skipped.';


--
-- Name: call_settings_advice(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_settings_advice(its_consumer text) RETURNS text
    LANGUAGE sql STABLE
    AS $$
  SELECT 'The settings of the call have changed. If you have switched to another service or account, the file needs the calls of both the old and the new one.'
  FROM transactional_inbox_consumer
  WHERE consumer = its_consumer AND settings_changed_at + interval '2 minutes' >= call_doubt_start(its_consumer)
$$;


--
-- Name: FUNCTION call_settings_advice(its_consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_settings_advice(its_consumer text) IS 'Returns a warning for an operator who exports calls from the external service after a restore. It says that the consumer may have switched accounts, so the export must cover both. Returns NULL if the consumer''s settings have not changed since its earliest call in doubt.';


--
-- Name: call_settings_changed(text, text, text, boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_settings_changed(its_consumer text, its_key text, its_settings text, is_repeatable boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'public', 'pg_temp'
    AS $$
DECLARE
  changed boolean;
BEGIN
  SELECT CASE
           WHEN open_calls = 1 THEN false
           WHEN settings_version IS NOT NULL THEN settings_version <> its_settings
           -- A restore, outbox-republish and pods of 0.8.0 record no settings, so any later change counts. The margin covers old pods that are still stopping.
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


--
-- Name: FUNCTION call_settings_changed(its_consumer text, its_key text, its_settings text, is_repeatable boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_settings_changed(its_consumer text, its_key text, its_settings text, is_repeatable boolean) IS 'Returns whether a call''s settings, such as its URL, may have changed since an earlier attempt that may have succeeded. Also records the result. Pass is_repeatable as false if something else already blocks the retry. Must run after call_begin, in the same transaction.';


--
-- Name: call_start_over(bigint[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_start_over(ids bigint[], reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$ SELECT call_decide('start-over', ids, reason) $$;


--
-- Name: FUNCTION call_start_over(ids bigint[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_start_over(ids bigint[], reason text) IS 'Restarts calls whose outcome is unknown, with a new idempotency key. All their requests are sent again, even those that have succeeded.';


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: transactional_inbox_call; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.transactional_inbox_call (
    consumer text NOT NULL COLLATE pg_catalog."C",
    idempotency_key text NOT NULL COLLATE pg_catalog."C",
    key_number integer DEFAULT 1 NOT NULL,
    open_calls integer DEFAULT 1 NOT NULL,
    called_at timestamp with time zone DEFAULT now() NOT NULL,
    answer text,
    route_version text,
    last_called_at timestamp with time zone,
    running timestamp with time zone[] DEFAULT '{}'::timestamp with time zone[] NOT NULL,
    lookups jsonb,
    waived boolean DEFAULT false NOT NULL,
    kept_rows jsonb,
    at_most_once boolean DEFAULT false NOT NULL,
    files_version text,
    final_error text,
    partly_done boolean DEFAULT false NOT NULL,
    answered_group text,
    doubt text,
    settings_version text,
    settings_changed boolean DEFAULT false NOT NULL,
    refusal text,
    refused_at timestamp with time zone,
    host_down_since timestamp with time zone
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='1000');


--
-- Name: TABLE transactional_inbox_call; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.transactional_inbox_call IS 'Calls whose messages have not taken effect yet. A row is deleted in the transaction in which its message does.';


--
-- Name: COLUMN transactional_inbox_call.key_number; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.key_number IS 'The service gets idempotency_key or, from 2 on, idempotency_key/2 and so on. Operators repeat a call with a new key.';


--
-- Name: COLUMN transactional_inbox_call.open_calls; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.open_calls IS 'How many calls with this key may have taken effect: those that go on, that had no answer, or whose process was killed.';


--
-- Name: COLUMN transactional_inbox_call.called_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.called_at IS 'When the first of them began.';


--
-- Name: COLUMN transactional_inbox_call.answer; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.answer IS 'The answer for the next attempt to apply the message.';


--
-- Name: COLUMN transactional_inbox_call.route_version; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.route_version IS 'A hash of the call.camel.yaml that made the open calls. Another route may send another key, so it does not repeat them. NULL if 0.3.0 made them.';


--
-- Name: COLUMN transactional_inbox_call.last_called_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.last_called_at IS 'When the latest attempt of a pod of 0.4.0 began.';


--
-- Name: COLUMN transactional_inbox_call.running; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.running IS 'When each attempt began that has not ended. That of a process that has died counts for 10 minutes.';


--
-- Name: COLUMN transactional_inbox_call.lookups; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.lookups IS 'The rows that pods of 0.5.0 have kept, by statement.';


--
-- Name: COLUMN transactional_inbox_call.waived; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.waived IS 'Set by inbox-history. The message takes effect without a call, and without a response.';


--
-- Name: COLUMN transactional_inbox_call.kept_rows; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.kept_rows IS 'By lookup: a hash of its values, its rows, and how many attempts have made a request with them that may have taken effect (uses).';


--
-- Name: COLUMN transactional_inbox_call.at_most_once; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.at_most_once IS 'Set by a process with twinbox.consume.repeat-call=0s. While the call is open, no process repeats it, whatever its own setting is.';


--
-- Name: COLUMN transactional_inbox_call.files_version; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.files_version IS 'A hash of the templates, further routes and jars of the first attempt whose outcome is unknown. NULL if it had none, or was made by 0.5.0.';


--
-- Name: COLUMN transactional_inbox_call.final_error; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.final_error IS 'The error that has left a call at most once to an operator. A replay keeps it.';


--
-- Name: COLUMN transactional_inbox_call.partly_done; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.partly_done IS 'A request has succeeded, and the call went on or failed. Starting over would repeat that request.';


--
-- Name: COLUMN transactional_inbox_call.answered_group; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.answered_group IS 'The group of failures in which an operator has first answered it. call-answer still takes that id.';


--
-- Name: COLUMN transactional_inbox_call.doubt; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.doubt IS 'Whether the call may have been made before a restore. No request is made until a repair has set it to settled. recent: the service still knows its key. old: its key can be looked up at the service. unclear: it may have had another key, or a waiver.';


--
-- Name: COLUMN transactional_inbox_call.settings_version; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.settings_version IS 'A salted hash of the settings with which the open calls were made, or NULL if that was not recorded.';


--
-- Name: COLUMN transactional_inbox_call.settings_changed; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.settings_changed IS 'Whether the last attempt sent nothing only because it had other settings.';


--
-- Name: COLUMN transactional_inbox_call.refusal; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.refusal IS 'The status and the beginning of the error response to the last request, without credentials. It is only shown, and decides nothing.';


--
-- Name: COLUMN transactional_inbox_call.host_down_since; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_call.host_down_since IS 'Since when every request has found the host that the message chooses unavailable. NULL after any other result, and for a dead letter.';


--
-- Name: transactional_inbox_dead_letter; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.transactional_inbox_dead_letter (
    id bigint NOT NULL,
    consumer text NOT NULL COLLATE pg_catalog."C",
    idempotency_key text COLLATE pg_catalog."C",
    key_assigned boolean DEFAULT false NOT NULL,
    message_id text NOT NULL,
    payload bytea NOT NULL,
    attributes json NOT NULL,
    reason text NOT NULL,
    attempts integer NOT NULL,
    published_at timestamp with time zone,
    last_dead_at timestamp with time zone DEFAULT now() NOT NULL,
    replay boolean DEFAULT false NOT NULL,
    discarded_at timestamp with time zone,
    dead_letter_key text GENERATED ALWAYS AS (COALESCE(('key:'::text || idempotency_key), ('message:'::text || message_id))) STORED NOT NULL COLLATE pg_catalog."C",
    ordering_key text COLLATE pg_catalog."C",
    due_at timestamp with time zone DEFAULT 'infinity'::timestamp with time zone,
    failures integer DEFAULT 0 NOT NULL,
    erased_at timestamp with time zone,
    stuck_since timestamp with time zone DEFAULT now() NOT NULL,
    error_kind bigint,
    waited_at timestamp with time zone,
    call_was_found boolean DEFAULT false NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='1000');
ALTER TABLE ONLY public.transactional_inbox_dead_letter ALTER COLUMN ordering_key SET (n_distinct=-1);


--
-- Name: TABLE transactional_inbox_dead_letter; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.transactional_inbox_dead_letter IS 'Messages that could not take effect yet, stored whole and then acknowledged. A row is deleted in the transaction in which its message takes effect after all.';


--
-- Name: COLUMN transactional_inbox_dead_letter.attempts; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.attempts IS 'Attempts that count. Failures of the database do not.';


--
-- Name: COLUMN transactional_inbox_dead_letter.replay; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.replay IS 'Set by inbox_replay. A consumer clears it and tries the message once.';


--
-- Name: COLUMN transactional_inbox_dead_letter.discarded_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.discarded_at IS 'Set by inbox_discard, which also puts the key into transactional_inbox, so that the message never takes effect.';


--
-- Name: COLUMN transactional_inbox_dead_letter.ordering_key; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.ordering_key IS 'If set, this message takes effect after those with the same ordering key and a lower id.';


--
-- Name: COLUMN transactional_inbox_dead_letter.due_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.due_at IS 'When to try the message again: infinity if it is a dead letter, NULL while it waits for an earlier one of its ordering key.';


--
-- Name: COLUMN transactional_inbox_dead_letter.failures; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.failures IS 'All failed attempts. The pause before the next one grows with them.';


--
-- Name: COLUMN transactional_inbox_dead_letter.erased_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.erased_at IS 'When erasure or retention removed the content of this discarded message. The row stays, to tell it from one that was applied.';


--
-- Name: COLUMN transactional_inbox_dead_letter.stuck_since; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.stuck_since IS 'When the message first failed or, until then, when it was stored. For older rows, the time of the upgrade.';


--
-- Name: COLUMN transactional_inbox_dead_letter.error_kind; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.error_kind IS 'twinbox_error_kind(reason), which is too slow to compute for each look. NULL in older rows: a generated column would rewrite the table.';


--
-- Name: COLUMN transactional_inbox_dead_letter.waited_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.waited_at IS 'Equals last_dead_at if the last attempt has only waited for a lock.';


--
-- Name: COLUMN transactional_inbox_dead_letter.call_was_found; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_dead_letter.call_was_found IS 'Whether an operator has settled its call as made. It is kept here because the call is deleted before inbox_pass_on_doubt runs.';


--
-- Name: call_state(public.transactional_inbox_dead_letter, public.transactional_inbox_call); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_state(l public.transactional_inbox_dead_letter, c public.transactional_inbox_call) RETURNS text
    LANGUAGE sql STABLE
    RETURN CASE WHEN (strpos(((l).attributes)::text, '"CamelTwinboxAnswer"'::text) > 0) THEN 'carried out, in use'::text WHEN ((c).consumer IS NULL) THEN CASE WHEN (((l).due_at = 'infinity'::timestamp with time zone) AND ((l).attempts = 0)) THEN 'none, untried'::text ELSE 'none'::text END WHEN public.call_is_in_flight((c).running, (c).last_called_at, (l).last_dead_at) THEN CASE WHEN ((c).answer IS NULL) THEN 'in flight'::text ELSE 'carried out, in use'::text END WHEN ((c).answer IS NOT NULL) THEN CASE WHEN (c).partly_done THEN 'carried out, several requests'::text ELSE 'carried out'::text END WHEN ((c).doubt <> 'settled'::text) THEN ('unknown, in doubt'::text || CASE WHEN (((c).doubt = 'recent'::text) AND (c).partly_done) THEN ', recent, partly done'::text WHEN (c).partly_done THEN ', partly done'::text WHEN (((c).doubt = 'recent'::text) AND (((l).attempts + (l).failures) > 0)) THEN ', recent, was failing'::text WHEN ((c).doubt = 'recent'::text) THEN ', recent'::text WHEN (((c).doubt = 'unclear'::text) AND (NOT (c).waived)) THEN ', unclear'::text ELSE ''::text END) WHEN ((c).open_calls = 0) THEN 'not carried out'::text ELSE (('unknown'::text || CASE WHEN (c).partly_done THEN ', partly done'::text ELSE ''::text END) || CASE WHEN (c).at_most_once THEN ', at most once'::text WHEN (c).settings_changed THEN ', settings changed'::text ELSE ''::text END) END;


--
-- Name: FUNCTION call_state(l public.transactional_inbox_dead_letter, c public.transactional_inbox_call); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_state(l public.transactional_inbox_dead_letter, c public.transactional_inbox_call) IS 'Returns the state of a stored message''s call to an external service, such as ''in flight''. The view call_rule lists all states.';


--
-- Name: call_undecided(text[], bigint[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.call_undecided(actions text[], given bigint[], why text) RETURNS bigint[]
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


--
-- Name: FUNCTION call_undecided(actions text[], given bigint[], why text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.call_undecided(actions text[], given bigint[], why text) IS 'Returns the ids, with NULL for each message about which one of the actions has already decided for this reason, and warns of those. A decision about a group also covers the messages that have joined it since, because nobody has looked them up.';


--
-- Name: inbox_analyze(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_analyze() RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET client_min_messages TO 'error'
    AS $$
DECLARE
  grown regclass;
BEGIN
  FOR grown IN
    SELECT oid
    FROM pg_class
    WHERE oid = ANY (CAST('{transactional_inbox_dead_letter, transactional_inbox_call}' AS regclass[]))
      AND (pg_relation_size(oid) / 8192 > 2 * relpages + 4 OR pg_stat_get_live_tuples(oid) > 2 * reltuples + 200)
  LOOP
    EXECUTE format('ANALYZE (SKIP_LOCKED) %s', grown);
  END LOOP;
END
$$;


--
-- Name: FUNCTION inbox_analyze(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_analyze() IS 'Analyzes the tables of stored messages and calls if they have doubled in size. Autovacuum would take up to a minute.';


--
-- Name: inbox_assign_key(bigint, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_assign_key(id bigint, key text, reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH assigned AS (
    UPDATE transactional_inbox_dead_letter AS l
    SET idempotency_key = inbox_assign_key.key,
        key_assigned = true
    WHERE l.id = inbox_assign_key.id
      AND (l.idempotency_key IS NULL OR l.key_assigned)
      AND l.discarded_at IS NULL
      AND NOT EXISTS (
        SELECT
        FROM transactional_inbox AS i
        WHERE i.consumer = l.consumer
          AND i.idempotency_key = inbox_assign_key.key)
    RETURNING ARRAY[CAST(l.id AS text), l.idempotency_key] AS ids
  )
  SELECT count(twinbox_audit_add('inbox_assign_key', reason, ids))
  FROM assigned
$$;


--
-- Name: FUNCTION inbox_assign_key(id bigint, key text, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_assign_key(id bigint, key text, reason text) IS 'Sets the message key of a dead letter that arrived without one, so that it can be replayed. Run it again to correct a mistyped key. Does nothing if the key is already in the inbox.';


--
-- Name: inbox_discard(bigint[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_discard(ids bigint[], reason text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  one       record;
  discarded bigint[];
BEGIN
  FOR one IN
    WITH wanted AS MATERIALIZED (
      SELECT id, consumer, idempotency_key, ordering_key
      FROM transactional_inbox_dead_letter
      -- With IS NULL, the planner might search a whole partial index, instead of the primary key.
      WHERE id IN (SELECT unnest(ids)) AND num_nulls(discarded_at) = 1
    ),
    -- Put the message key into the inbox, so that later duplicates are skipped. If a duplicate is being applied now, the INSERT waits for it.
    taken AS (
      INSERT INTO transactional_inbox (consumer, idempotency_key)
      SELECT consumer, idempotency_key
      FROM wanted
      WHERE CASE WHEN idempotency_key IS NOT NULL THEN call_prevent(consumer, idempotency_key) END
      ORDER BY id
      ON CONFLICT DO NOTHING
      RETURNING consumer, idempotency_key
    )
    SELECT id, idempotency_key
    FROM wanted
    WHERE idempotency_key IS NULL OR (consumer, idempotency_key) IN (TABLE taken)
    -- In this order, inbox_wake_next searches each ordering key only once.
    ORDER BY consumer, ordering_key, id
  LOOP
    UPDATE transactional_inbox_dead_letter
    SET discarded_at = now(),
        replay = false
    WHERE id = one.id AND num_nulls(discarded_at) = 1 AND idempotency_key IS NOT DISTINCT FROM one.idempotency_key;
    IF FOUND THEN
      discarded := array_append(discarded, one.id);
    END IF;
  END LOOP;
  RETURN twinbox_audit_add('inbox_discard', reason, (SELECT array_agg(CAST(id AS text) ORDER BY id) FROM unnest(discarded) AS id));
END
$$;


--
-- Name: FUNCTION inbox_discard(ids bigint[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_discard(ids bigint[], reason text) IS 'Discards stored messages, so that they are never applied and no longer hold back later messages of their ordering key. Skips a message whose call is in flight.';


--
-- Name: inbox_doubt_copies(text, text[], boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_doubt_copies(its_consumer text, keys text[], are_fresh boolean) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
  WITH dead AS (
    UPDATE transactional_inbox_dead_letter
    SET due_at = 'infinity',
        attempts = 0,
        failures = 0,
        reason = 'Restored. It has no event_key, so the same event may also come under another id. Discard it if that one has taken effect or will, and otherwise replay it'
    WHERE id = ANY (ARRAY(SELECT (SELECT id FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key)
                          FROM unnest(keys) AS key))
      -- A delivery may have failed while the database was being restored.
      AND (are_fresh OR attempts + failures = 0)
      AND inbox_has_random_id(attributes)
      AND idempotency_key = CAST(inbox_event_id(attributes) AS text)
      AND CASE WHEN are_fresh THEN inbox_doubt_since(consumer, attributes, published_at) ELSE inbox_time(attributes, 'outbox_doubt') END IS NOT NULL
      -- Otherwise the outbox has gone back together with the inbox, and this is the id that counts.
      AND outbox_origin(inbox_event_id(attributes)) IS NULL
    RETURNING id
  )
  SELECT count(*) FROM dead
$$;


--
-- Name: FUNCTION inbox_doubt_copies(its_consumer text, keys text[], are_fresh boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_doubt_copies(its_consumer text, keys text[], are_fresh boolean) IS 'After an outbox restore, turns stored messages without an event_key into dead letters. Their events may be emitted again with new ids, and would then be applied twice. Pass are_fresh as true for messages just received from Pub/Sub, and false when a restore checks all stored messages.';


--
-- Name: inbox_doubt_ends(timestamp with time zone, json); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_doubt_ends(since timestamp with time zone, attributes json) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    AS $$
  SELECT greatest(greatest(since, max(doubt_until + (doubt_until - greatest(backup, 'epoch')))) + interval '35 days', inbox_time(attributes, 'outbox_doubt_ends'))
  FROM twinbox_restore
$$;


--
-- Name: FUNCTION inbox_doubt_ends(since timestamp with time zone, attributes json); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_doubt_ends(since timestamp with time zone, attributes json) IS 'Returns the cutoff for treating follow-up events as possible duplicates after a restore. A message that is due later does not pass its "in doubt" mark on to them. Without a cutoff, a chain of events such as monthly renewals would stay in doubt forever.';


--
-- Name: inbox_doubt_since(text, json, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_doubt_since(its_consumer text, attributes json, published_at timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $$
DECLARE
  emitted CONSTANT timestamptz := least(inbox_time(attributes, 'outbox_created_at'), published_at);
BEGIN
  RETURN least(inbox_time(attributes, 'outbox_doubt'), CASE WHEN emitted < inbox_doubt_until(its_consumer) THEN emitted END);
END
$$;


--
-- Name: FUNCTION inbox_doubt_since(its_consumer text, attributes json, published_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_doubt_since(its_consumer text, attributes json, published_at timestamp with time zone) IS 'Returns the earliest time at which a message may have been handled before a database restore, or NULL if no restore affects the message.';


--
-- Name: inbox_doubt_until(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_doubt_until(its_consumer text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT max(doubt_until)
          FROM twinbox_restore
          WHERE NOT EXISTS (SELECT FROM transactional_inbox_consumer WHERE consumer = its_consumer AND began_at > doubt_until + longest_retention));
END
$$;


--
-- Name: FUNCTION inbox_doubt_until(its_consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_doubt_until(its_consumer text) IS 'Returns when the latest database restore ended. Events from before then may be duplicates, because the restore may have erased their inbox rows. Returns NULL if there was no restore, or if the consumer is too new to have received such events.';


--
-- Name: inbox_erase_discarded(text, interval); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_erase_discarded(its_consumer text, retention interval) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT inbox_remove_content(ARRAY(
    SELECT id
    FROM transactional_inbox_dead_letter
    WHERE consumer = its_consumer
      AND discarded_at < now() - retention
      AND erased_at IS NULL
    LIMIT 5000
    FOR UPDATE SKIP LOCKED))
$$;


--
-- Name: FUNCTION inbox_erase_discarded(its_consumer text, retention interval); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_erase_discarded(its_consumer text, retention interval) IS 'Erases a batch of discarded messages whose retention period is over.';


--
-- Name: inbox_erase_message(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_erase_message(its_consumer text, its_key text) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  stored    bigint;
  discarded boolean;
BEGIN
  -- The key keeps the message from taking effect. Waits for a delivery that is being handled.
  INSERT INTO transactional_inbox (consumer, idempotency_key) VALUES (its_consumer, its_key) ON CONFLICT DO NOTHING;
  IF FOUND THEN
    INSERT INTO transactional_inbox_dead_letter
      (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, discarded_at)
    VALUES (its_consumer, its_key, '', '', '{}', '', 0, now())
    ON CONFLICT ON CONSTRAINT transactional_inbox_dead_letter_once DO UPDATE SET discarded_at = now(), replay = false;
  END IF;
  SELECT id, discarded_at IS NOT NULL INTO stored, discarded
  FROM transactional_inbox_dead_letter
  WHERE consumer = its_consumer
    AND dead_letter_key = 'key:' || its_key;
  IF discarded THEN
    PERFORM inbox_remove_content(ARRAY[stored]);
  ELSE
    -- What is left over of a message that has taken effect.
    DELETE FROM transactional_inbox_dead_letter WHERE id = stored;
    DELETE FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key;
    DELETE FROM transactional_inbox_failure WHERE consumer = its_consumer AND idempotency_key = its_key;
  END IF;
END
$$;


--
-- Name: FUNCTION inbox_erase_message(its_consumer text, its_key text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_erase_message(its_consumer text, its_key text) IS 'Erases one consumer''s copy of a message, and prevents it from being applied if Pub/Sub delivers it again.';


--
-- Name: twinbox_uuid(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_uuid(id text) RETURNS uuid
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN ((length(id) = 36) AND (id ~* '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'::text)) THEN (id)::uuid ELSE NULL::uuid END;


--
-- Name: FUNCTION twinbox_uuid(id text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_uuid(id text) IS 'Converts a text to a UUID, or returns NULL if the text is not a UUID.';


--
-- Name: inbox_event_id(json); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_event_id(attributes json) RETURNS uuid
    LANGUAGE sql IMMUTABLE
    RETURN public.twinbox_uuid(split_part(split_part(replace((attributes)::text, '"outbox_id" :'::text, '"outbox_id":'::text), '"outbox_id":'::text, 2), '"'::text, 2));


--
-- Name: FUNCTION inbox_event_id(attributes json); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_event_id(attributes json) IS 'Returns the event id in a stored message''s attribute outbox_id, or NULL if there is none.';


--
-- Name: inbox_find(text, text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_find(topic text, source text, its_consumer text, key_parts text, ids text) RETURNS TABLE(id bigint, name text)
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH named AS (
    SELECT given, stored FROM twinbox_resolve(topic, source, its_consumer, key_parts, twinbox_ids(topic, source, its_consumer, key_parts, ids))
    UNION
    SELECT given, f.place
    FROM twinbox_split(ids) AS given
    CROSS JOIN twinbox_group(given) AS f
    WHERE strpos(ids, 'group-') > 0 AND starts_with(given, 'group-') AND part = 'inbox' AND its_consumer IN (f.name, '')
  )
  SELECT DISTINCT stored, coalesce(CAST(stored AS text), given)
  FROM (SELECT *, count(stored) OVER (PARTITION BY given) AS found FROM named) AS each
  WHERE stored IS NOT NULL OR found = 0
$$;


--
-- Name: FUNCTION inbox_find(topic text, source text, its_consumer text, key_parts text, ids text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_find(topic text, source text, its_consumer text, key_parts text, ids text) IS 'Finds a consumer''s stored messages from a comma-separated list of ids, which may include ids of groups of failures. A numeric row id also finds another consumer''s message. Entries without a match are returned with a NULL id.';


--
-- Name: inbox_has_applied(text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_has_applied(its_consumer text, before timestamp with time zone) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT EXISTS (
    SELECT
    FROM transactional_inbox AS i
    WHERE consumer = its_consumer
      AND created_at < before
      AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter
                      WHERE consumer = its_consumer AND dead_letter_key = 'key:' || i.idempotency_key AND discarded_at IS NOT NULL OFFSET 0))
$$;


--
-- Name: FUNCTION inbox_has_applied(its_consumer text, before timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_has_applied(its_consumer text, before timestamp with time zone) IS 'Returns whether a consumer had applied any message before the given time. Ignores inbox entries for discarded or erased messages.';


--
-- Name: inbox_has_random_id(json); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_has_random_id(attributes json) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN ((substr((public.inbox_event_id(attributes))::text, 15, 1) = '7'::text) IS TRUE);


--
-- Name: FUNCTION inbox_has_random_id(attributes json); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_has_random_id(attributes json) IS 'Returns whether a stored message''s event has no event_key, so that it gets another id if it is emitted again.';


--
-- Name: inbox_is_postponed(timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_is_postponed(due_at timestamp with time zone) RETURNS boolean
    LANGUAGE sql STABLE
    RETURN ((due_at > (now() + '01:10:00'::interval)) AND (due_at < 'infinity'::timestamp with time zone));


--
-- Name: FUNCTION inbox_is_postponed(due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_is_postponed(due_at timestamp with time zone) IS 'Returns whether a stored message''s retry is scheduled further ahead than any backoff allows, which means that the clock was wrong.';


--
-- Name: inbox_key_parts(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_key_parts(its_consumer text) RETURNS text
    LANGUAGE sql STABLE
    AS $$
  SELECT coalesce(
    (SELECT min(value) FROM twinbox_name WHERE setting = 'twinbox.consume.key' AND used_by = its_consumer HAVING count(*) = 1),
    'attributes.outbox_id')
$$;


--
-- Name: FUNCTION inbox_key_parts(its_consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_key_parts(its_consumer text) IS 'Returns a consumer''s recorded setting twinbox.consume.key, or the default if none or several are recorded.';


--
-- Name: inbox_knows(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_knows(its_consumer text, its_key text) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key)
      OR EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || its_key)
      OR EXISTS (SELECT FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key AND NOT waived)
      OR EXISTS (SELECT FROM transactional_inbox_failure WHERE consumer = its_consumer AND idempotency_key = its_key)
$$;


--
-- Name: FUNCTION inbox_knows(its_consumer text, its_key text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_knows(its_consumer text, its_key text) IS 'Returns whether a consumer has received a message.';


--
-- Name: inbox_message_key(text, bytea, json, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_message_key(parts text, payload bytea, attributes json, message_id text) RETURNS text
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  part    text;
  name    text;
  field   json;
  value   text;
  escaped text[] := '{}';
  list    text;
BEGIN
  FOREACH part IN ARRAY string_to_array(parts, ',') LOOP
    IF part LIKE 'payload.%' THEN
      field := CAST(convert_from(payload, 'UTF8') AS json);
      FOREACH name IN ARRAY (string_to_array(part, '.'))[2:] LOOP
        field := field -> name;
      END LOOP;
      value := CASE WHEN json_typeof(field) IN ('string', 'number', 'boolean') THEN field #>> '{}' END;
    ELSE
      value := CASE part WHEN 'message-id' THEN message_id ELSE attributes ->> substr(part, length('attributes.') + 1) END;
    END IF;
    IF value IS NULL OR value !~ '\S' THEN
      RETURN NULL;
    ELSIF part = parts THEN
      RETURN CASE WHEN octet_length(value) <= 512 THEN value END;
    END IF;
    escaped := escaped || (
      SELECT string_agg(CASE WHEN c ~ '[-A-Za-z0-9._~/]' THEN c
                             ELSE regexp_replace(upper(encode(convert_to(c, 'UTF8'), 'hex')), '..', '%\&', 'g') END, '' ORDER BY n)
      FROM string_to_table(value, NULL) WITH ORDINALITY AS characters (c, n));
  END LOOP;
  list := array_to_string(escaped, ':');
  RETURN CASE WHEN length(list) <= 200 THEN list ELSE encode(sha256(convert_to(list, 'UTF8')), 'hex') END;
EXCEPTION WHEN data_exception THEN
  -- The payload is not JSON.
  RETURN NULL;
END
$$;


--
-- Name: FUNCTION inbox_message_key(parts text, payload bytea, attributes json, message_id text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_message_key(parts text, payload bytea, attributes json, message_id text) IS 'Computes a message''s message key, or returns NULL if it has none. The parameter "parts" is the setting twinbox.consume.key without spaces.';


--
-- Name: inbox_messages_of(text, text, uuid[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_messages_of(its_consumer text, key_parts text, events uuid[]) RETURNS TABLE(event uuid, key text, stored bigint)
    LANGUAGE sql STABLE
    AS $$
  WITH keyed AS MATERIALIZED (
    SELECT id AS event,
           CASE WHEN key_parts = 'attributes.outbox_id' THEN CAST(id AS text)
                ELSE coalesce(outbox_message_key(key_parts, id),
                              (SELECT min(key) FROM twinbox_erased WHERE event = id AND consumer = its_consumer),
                              CASE WHEN inbox_knows(its_consumer, CAST(id AS text)) THEN CAST(id AS text) END)
           END AS key
    FROM (SELECT DISTINCT unnest(events)) AS given (id)
    WHERE id IS NOT NULL
  ),
  not_received AS MATERIALIZED (
    SELECT event FROM keyed WHERE NOT inbox_knows(its_consumer, key)
  ),
  -- They may be stored under another key, or without one. This reads all of the consumer's stored messages.
  under_another_key AS (
    SELECT event, l.idempotency_key AS key, l.id
    FROM transactional_inbox_dead_letter AS l
    JOIN not_received ON event = inbox_event_id(l.attributes)
    WHERE l.consumer = its_consumer AND EXISTS (TABLE not_received)
  )
  SELECT event, key, (SELECT id FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key)
  FROM keyed
  UNION ALL
  TABLE under_another_key
$$;


--
-- Name: FUNCTION inbox_messages_of(its_consumer text, key_parts text, events uuid[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_messages_of(its_consumer text, key_parts text, events uuid[]) IS 'Returns each event''s message key and stored message for one consumer, with NULL for whatever is unknown.';


--
-- Name: inbox_next_attempt(integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_next_attempt(failures integer) RETURNS timestamp with time zone
    LANGUAGE sql
    AS $$
  SELECT now() + (0.5 + random()) * interval '250 milliseconds' * least(4 ^ least(failures - 1, 6), 1200)
$$;


--
-- Name: FUNCTION inbox_next_attempt(failures integer); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_next_attempt(failures integer) IS 'Returns the time of a failed message''s next attempt. The delay is randomised, and grows fourfold with each failure, up to about 5 minutes.';


--
-- Name: inbox_next_step(text, text, boolean, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_next_step(state text, call_state text, replay boolean, key text) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $$
  SELECT CASE
    WHEN call_state = 'in flight' OR call_state ~ 'partly done|in doubt' AND NOT replay THEN next_step
    WHEN state = 'held back' THEN 'waits for an earlier message of the same ordering key'
    WHEN replay OR state = 'due' THEN 'will be tried again at once'
    WHEN state = 'retrying' AND call_state LIKE 'unknown%'
      THEN 'failed, will be tried again with the same key. If its call was made, you can run call-answer'
    WHEN state = 'retrying' THEN 'failed, will be tried again'
    WHEN key IS NULL THEN 'dead letter without a key. Run inbox-assign-key and inbox-replay or, if its event is applied, inbox-discard'
    ELSE coalesce(next_step, 'dead letter. Run inbox-replay or inbox-discard')
  END
  FROM (SELECT min(next_step) FROM call_rule WHERE call_rule.state = call_state) AS rule (next_step)
$$;


--
-- Name: FUNCTION inbox_next_step(state text, call_state text, replay boolean, key text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_next_step(state text, call_state text, replay boolean, key text) IS 'Returns a text that tells an operator what happens next to a stored message, or how to repair it.';


--
-- Name: inbox_not_received(text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_not_received(topic text, consumers text[]) RETURNS TABLE(consumer text, events bigint, since timestamp with time zone)
    LANGUAGE sql STABLE
    AS $$
  WITH recent AS MATERIALIZED (
    SELECT CAST(id AS text) AS key, (SELECT done_at FROM pubsub_outbox_done WHERE id = o.id AND message_id IS NOT NULL)
    FROM pubsub_outbox AS o
    WHERE topic_name = topic AND created_at > now() - interval '50 hours'
    ORDER BY created_at DESC
    LIMIT 1000
  ),
  expecting AS MATERIALIZED (
    -- Leave out events from before the consumer began, and those that an operator has accepted as lost.
    SELECT consumer, greatest(began_at, 'epoch', (SELECT CASE WHEN accepted_at IS NOT NULL THEN checked_at - interval '15 minutes' END
                                                  FROM reconcile_result WHERE consumer = c.consumer AND name = '' ORDER BY checked_at DESC LIMIT 1)) AS start
    FROM transactional_inbox_consumer AS c
    WHERE consumer = ANY (consumers) AND receives_all
  )
  SELECT consumer, count(*), min(done_at) FROM expecting, recent WHERE done_at >= start AND NOT inbox_knows(consumer, key) GROUP BY consumer
$$;


--
-- Name: FUNCTION inbox_not_received(topic text, consumers text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_not_received(topic text, consumers text[]) IS 'Estimates each consumer''s backlog, which the database does not know, by checking which of the topic''s newest 1,000 events have arrived. It looks back two nights, after which `reconcile` has reported what is lost.';


--
-- Name: inbox_note_failure(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_note_failure() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public', 'pg_temp'
    AS $$
BEGIN
  new.error_kind := twinbox_error_kind(new.reason);
  IF old.failures = 0 AND new.failures > 0 AND old.due_at < 'infinity' THEN
    new.stuck_since := now();
  END IF;
  RETURN new;
END
$$;


--
-- Name: inbox_pass_on_doubt(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_pass_on_doubt() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  since CONSTANT timestamptz := inbox_doubt_since(old.consumer, old.attributes, coalesce(old.published_at, old.last_dead_at));
  due   timestamptz;
  ends  timestamptz;
  doubt jsonb;
BEGIN
  IF since IS NULL THEN
    RETURN NULL;
  END IF;
  due := least(old.published_at, inbox_time(old.attributes, 'outbox_created_at'), now(),
               (SELECT created_at FROM pubsub_outbox WHERE id = inbox_event_id(old.attributes)));
  -- If its call was found at the service, its handler may have run in the lost time, too.
  ends := inbox_doubt_ends(greatest(since, CASE WHEN old.call_was_found THEN due END), old.attributes);
  IF due > ends THEN
    RETURN NULL;
  END IF;
  -- A long wait for an operator delays the follow-up events, which the lost time may have seen without that delay.
  ends := ends + greatest(now() - greatest(due, inbox_doubt_until(old.consumer)) - interval '1 day', '0');
  doubt := outbox_doubt(since);
  IF ends > inbox_doubt_ends(since, '{}') THEN
    doubt := doubt || jsonb_build_object('outbox_doubt_ends', outbox_doubt(ends) -> 'outbox_doubt');
  END IF;
  PERFORM set_config('twinbox.doubt', CAST(doubt AS text), true);
  RETURN NULL;
END
$$;


--
-- Name: FUNCTION inbox_pass_on_doubt(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_pass_on_doubt() IS 'A trigger that marks the events that a handler emits as possible duplicates, if the handler may already have emitted them before a restore. It fires when a stored message is deleted, just before its handler runs. pubsub_outbox_enqueue reads the mark from the variable twinbox.doubt.';


--
-- Name: inbox_remove_content(bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_remove_content(ids bigint[]) RETURNS bigint
    LANGUAGE sql
    AS $$
  WITH erased AS (
    UPDATE transactional_inbox_dead_letter
    SET payload = '', attributes = '{}', ordering_key = NULL, reason = 'erased', erased_at = now()
    WHERE id = ANY (ids)
    RETURNING consumer, idempotency_key
  ),
  response AS (
    DELETE FROM transactional_inbox_call WHERE (consumer, idempotency_key) IN (SELECT * FROM erased)
  ),
  error AS (
    DELETE FROM transactional_inbox_failure WHERE (consumer, idempotency_key) IN (SELECT * FROM erased)
  )
  SELECT count(*) FROM erased
$$;


--
-- Name: FUNCTION inbox_remove_content(ids bigint[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_remove_content(ids bigint[]) IS 'Removes the payloads, attributes, ordering keys, responses and errors of stored messages, and returns the number of messages.';


--
-- Name: inbox_replay(bigint[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_replay(ids bigint[], reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$ SELECT call_decide('replay:id', ids, reason) $$;


--
-- Name: FUNCTION inbox_replay(ids bigint[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_replay(ids bigint[], reason text) IS 'Asks a consumer to apply dead letters again. Skips those whose call is in doubt, and those without a key; see inbox_assign_key.';


--
-- Name: inbox_replay_kind(text, boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_replay_kind(error_like text, has_ids boolean) RETURNS text
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN (error_like ~* '^%?(restored|recent|event_key|overtaken)[.%]?$|restored\. |is recent|have been made|no event_key|another id|overtaken it|dead event'::text) THEN 'replay:error'::text WHEN has_ids THEN 'replay:id'::text ELSE 'replay'::text END;


--
-- Name: FUNCTION inbox_replay_kind(error_like text, has_ids boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_replay_kind(error_like text, has_ids boolean) IS 'Returns whether a replay selects its messages by an error that a restore has written, by id, or in another way. The view call_rule uses this to decide whether messages that the restore has blocked may be replayed. Do not reword the pattern''s phrases (see ErrorProtocolTest).';


--
-- Name: inbox_restore(text, jsonb, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_restore(its_consumer text, events jsonb, reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
  WITH lost AS (
    SELECT e.*
    FROM jsonb_to_recordset(events) AS e (
      seq bigint, key text, payload text, attributes json, ordering_key text, message_id text, created_at timestamptz, problem text)
    WHERE NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = e.key OFFSET 0)
  ),
  stored AS (
    INSERT INTO transactional_inbox_dead_letter
      (consumer, idempotency_key, message_id, payload, attributes, ordering_key, published_at, reason, attempts, due_at)
    SELECT its_consumer, key, message_id, decode(payload, 'base64'), attributes, ordering_key, created_at,
           coalesce(problem, 'Restored from the outbox'), 0,
           CASE
             WHEN problem IS NOT NULL THEN 'infinity'
             WHEN ordering_key IS NULL THEN now()
             WHEN seq = min(seq) OVER (PARTITION BY ordering_key)
                  AND ordering_key IS DISTINCT FROM (
                    SELECT earlier.ordering_key
                    FROM transactional_inbox_dead_letter AS earlier
                    WHERE earlier.consumer = its_consumer
                      AND earlier.ordering_key >= lost.ordering_key
                      AND earlier.discarded_at IS NULL
                    ORDER BY earlier.ordering_key
                    LIMIT 1) THEN now()
           END
    FROM lost
    ORDER BY seq
    ON CONFLICT ON CONSTRAINT transactional_inbox_dead_letter_once DO NOTHING
    RETURNING coalesce(idempotency_key, CAST(id AS text)) AS name
  )
  SELECT twinbox_audit_add('inbox_restore', reason, array_agg(name))
  FROM stored
$$;


--
-- Name: FUNCTION inbox_restore(its_consumer text, events jsonb, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_restore(its_consumer text, events jsonb, reason text) IS 'Saves events from the outbox as stored messages of a consumer, except those that the consumer has already applied or stored.';


--
-- Name: inbox_spell(text, text, text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_spell(topic text, source text, its_consumer text, key_parts text, names text[]) RETURNS text[]
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT array_agg(CASE WHEN name IN (SELECT given FROM twinbox_readings(topic, source, its_consumer, key_parts, names) WHERE is_ambiguous AND kind = 'stored')
                        THEN 'stored:' || name ELSE name END ORDER BY n)
  FROM unnest(names) WITH ORDINALITY AS given (name, n)
$$;


--
-- Name: FUNCTION inbox_spell(topic text, source text, its_consumer text, key_parts text, names text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_spell(topic text, source text, its_consumer text, key_parts text, names text[]) IS 'Adds the prefix "stored:" to each id of a stored message that could be mistaken for a message key or an event key.';


--
-- Name: inbox_store_history(text, jsonb, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_store_history(its_consumer text, events jsonb, reason text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $_$
DECLARE
  stored  CONSTANT bigint := inbox_restore(its_consumer, jsonb_path_query_array(events, '$[*] ? (@.message_id != null)'), reason);
  waive   text[];
  unwaive text[];
BEGIN
  SELECT array_agg(e.key) FILTER (WHERE e.waived AND c.consumer IS NULL),
         array_agg(e.key) FILTER (WHERE NOT e.waived AND c.waived AND c.open_calls = 0 AND c.answer IS NULL)
  INTO waive, unwaive
  FROM jsonb_to_recordset(events) AS e (key text, attributes json, message_id text, waived boolean)
  LEFT JOIN LATERAL (
    SELECT * FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || e.key OFFSET 0) AS l ON true
  LEFT JOIN LATERAL (
    SELECT * FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = e.key OFFSET 0) AS c ON true
  WHERE e.key IS NOT NULL
    AND e.waived IS NOT NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = e.key OFFSET 0)
    AND (l.id IS NULL
         OR e.message_id IS NOT NULL AND l.reason LIKE 'Restored%' AND l.attempts + l.failures = 0
            -- Of several events with one key, the stored one decides.
            AND inbox_event_id(l.attributes) IS NOT DISTINCT FROM inbox_event_id(e.attributes));

  INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls, waived)
  SELECT its_consumer, unnest(waive), 0, true
  ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO NOTHING;

  DELETE FROM transactional_inbox_call
  WHERE consumer = its_consumer
    AND idempotency_key = ANY (unwaive)
    AND open_calls = 0;

  PERFORM twinbox_audit_add('inbox_waive_calls', reason, waive), twinbox_audit_add('inbox_unwaive_calls', reason, unwaive);
  RETURN stored;
END
$_$;


--
-- Name: FUNCTION inbox_store_history(its_consumer text, events jsonb, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_store_history(its_consumer text, events jsonb, reason text) IS 'Gives a consumer a topic''s past events, as stored messages. Also records which events must be applied without calling the external service. Messages that the consumer has already received or tried to apply stay unchanged.';


--
-- Name: inbox_take(text, integer, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_take(its_consumer text, max_attempts integer, most integer) RETURNS SETOF public.transactional_inbox_dead_letter
    LANGUAGE plpgsql
    SET search_path TO 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  -- The payloads of a batch are limited to max_bytes. A larger message forms a batch of its own.
  max_bytes CONSTANT int := 1000000;
  due bigint[] := ARRAY(
    SELECT id
    FROM transactional_inbox_dead_letter
    WHERE consumer = its_consumer
      AND CASE WHEN replay THEN '-infinity' ELSE due_at END <= now()
      AND discarded_at IS NULL
    ORDER BY CASE WHEN replay THEN '-infinity' ELSE due_at END
    LIMIT most
    FOR UPDATE SKIP LOCKED);
BEGIN
  -- Commit asynchronously. If a server crash loses the commit, the messages are simply claimed again.
  PERFORM set_config('synchronous_commit', 'off', true);
  -- Make a message wait if an earlier one with the same ordering key is stored. Lock the earlier one, because otherwise it could be deleted
  -- concurrently, and nothing would wake the waiting message. If it is locked already, try again in 100 ms.
  UPDATE transactional_inbox_dead_letter AS l
  SET replay = false,
      due_at = CASE
                 WHEN EXISTS (
                   SELECT
                   FROM transactional_inbox_dead_letter AS earlier
                   WHERE earlier.consumer = l.consumer
                     AND earlier.ordering_key = l.ordering_key
                     AND earlier.id < l.id
                     AND earlier.discarded_at IS NULL
                   ORDER BY earlier.id DESC
                   LIMIT 1
                   FOR SHARE SKIP LOCKED) THEN NULL
                 ELSE now() + interval '100 milliseconds'
               END
  WHERE id = ANY (due)
    AND EXISTS (
      SELECT
      FROM transactional_inbox_dead_letter AS earlier
      WHERE earlier.consumer = l.consumer
        AND earlier.ordering_key = l.ordering_key
        AND earlier.id < l.id
        AND earlier.discarded_at IS NULL);
  -- If a process died during a message's last allowed attempt, the message is still due for a retry. Make it a dead letter instead, unless it
  -- has never failed and this was its only attempt.
  UPDATE transactional_inbox_dead_letter
  SET due_at = 'infinity', last_dead_at = now()
  WHERE id = ANY (due)
    AND attempts >= max_attempts
    AND attempts + failures > 1
    AND NOT replay;
  due := ARRAY(
    SELECT id
    FROM (SELECT id, sum(octet_length(payload)) OVER (ORDER BY id) AS bytes, row_number() OVER (ORDER BY id) AS n
          FROM transactional_inbox_dead_letter
          WHERE id = ANY (due)
            AND (due_at <= now() OR replay)) AS first
    WHERE bytes <= max_bytes OR n = 1);
  UPDATE transactional_inbox_dead_letter
  SET replay = false,
      attempts = attempts + 1,
      due_at = now() + (1 + random()) * interval '1 minute',
      -- Stop operators from reassigning the message key, because this attempt may write it to the inbox.
      key_assigned = false
  WHERE id = ANY (due);
  RETURN QUERY
    SELECT *
    FROM transactional_inbox_dead_letter
    WHERE id = ANY (due || ARRAY(
      SELECT id
      FROM (SELECT later.id,
                   sum(octet_length(later.payload)) OVER (ORDER BY later.id) AS bytes,
                   -- Also return the later messages with the same ordering key. Stop at the first that has its own due_at, because it is a dead
                   -- letter, or another process may claim it.
                   bool_and(later.due_at IS NULL) OVER (PARTITION BY first.id ORDER BY later.id) AS waits
            FROM transactional_inbox_dead_letter AS first
            CROSS JOIN LATERAL (
              SELECT l.id, l.payload, l.due_at
              FROM transactional_inbox_dead_letter AS l
              WHERE l.consumer = first.consumer
                AND l.ordering_key = first.ordering_key
                AND l.id > first.id
                AND l.discarded_at IS NULL
              ORDER BY l.id
              LIMIT most) AS later
            WHERE first.id = ANY (due)
              AND first.failures = 0) AS later
      WHERE bytes <= max_bytes
        AND waits
      ORDER BY id
      LIMIT most - cardinality(due)))
    ORDER BY id;
END
$$;


--
-- Name: FUNCTION inbox_take(its_consumer text, max_attempts integer, most integer); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_take(its_consumer text, max_attempts integer, most integer) IS 'Claims the stored messages that are due or marked for replay. Also returns the later messages with the same ordering keys. A claim holds no lock. It counts an attempt and postpones the message by a minute or two, so a message that keeps crashing its process eventually becomes a dead letter.';


--
-- Name: inbox_time(json, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_time(attributes json, name text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  IF strpos(CAST(attributes AS text), name) = 0 THEN
    RETURN NULL;
  END IF;
  BEGIN
    RETURN greatest(CAST(attributes ->> name AS timestamptz), CASE WHEN attributes ->> name IS NOT NULL THEN timestamptz 'epoch' END);
  EXCEPTION WHEN data_exception THEN
    RETURN 'epoch';
  END;
END
$$;


--
-- Name: FUNCTION inbox_time(attributes json, name text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_time(attributes json, name text) IS 'Returns the timestamp in a stored message''s attribute, or NULL if the attribute is missing. An invalid timestamp counts as 1970.';


--
-- Name: inbox_wake_next(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_wake_next() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  line      CONSTANT text := ROW(statement_timestamp(), old.consumer, old.ordering_key);
  searched  CONSTANT text[] := nullif(current_setting('twinbox.searched', true), '');
  following bigint;
BEGIN
  -- The index still has the messages that this transaction has discarded, so passing them again for each would take quadratic time.
  IF searched[1] = line AND old.id <@ CAST(searched[2] AS int8range) THEN
    RETURN NULL;
  END IF;
  SELECT id INTO following
  FROM transactional_inbox_dead_letter
  WHERE consumer = old.consumer
    AND ordering_key = old.ordering_key
    AND id > old.id
    AND discarded_at IS NULL
  ORDER BY id
  LIMIT 1
  -- If another transaction is deleting the next message, this query waits for it to commit, and then selects the following message.
  FOR NO KEY UPDATE;
  IF FOUND THEN
    -- Wake the next message only if it was waiting for this one. Dead letters and scheduled retries keep their due_at.
    UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE id = following AND due_at IS NULL;
  END IF;
  IF tg_op = 'UPDATE' THEN
    PERFORM set_config('twinbox.searched', CAST(ARRAY[line, CAST(int8range(old.id, following) AS text)] AS text), true);
  END IF;
  RETURN NULL;
END
$$;


--
-- Name: FUNCTION inbox_wake_next(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.inbox_wake_next() IS 'A trigger that makes the next message of an ordering key due when the previous message has been applied or discarded.';


--
-- Name: outbox_doubt(timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_doubt(since timestamp with time zone) RETURNS jsonb
    LANGUAGE sql STABLE
    RETURN jsonb_strip_nulls(jsonb_build_object('outbox_doubt', to_char((since AT TIME ZONE 'UTC'::text), 'YYYY-MM-DD"T"HH24:MI:SS"Z"'::text)));


--
-- Name: FUNCTION outbox_doubt(since timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_doubt(since timestamp with time zone) IS 'Builds the attribute outbox_doubt, which marks an event as a possible duplicate. Its value is the earliest time at which the original may have been published. Returns an empty object if that time is NULL.';


--
-- Name: twinbox_restore; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_restore (
    backup timestamp with time zone NOT NULL,
    doubt_until timestamp with time zone NOT NULL,
    with_outbox boolean DEFAULT false NOT NULL,
    intact_until timestamp with time zone
);


--
-- Name: TABLE twinbox_restore; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_restore IS 'Each restore of this database. An event from before doubt_until may have had effects that the database has lost.';


--
-- Name: COLUMN twinbox_restore.with_outbox; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_restore.with_outbox IS 'Whether the outbox has gone back too, so that dispatch marks the events of this time. 0.7.0 does not set it.';


--
-- Name: COLUMN twinbox_restore.intact_until; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_restore.intact_until IS 'A message that this database applied before this time had its call before any that the restore has put in doubt.';


--
-- Name: outbox_add_doubt(jsonb, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_add_doubt(attributes jsonb, created_at timestamp with time zone) RETURNS jsonb
    LANGUAGE sql STABLE
    RETURN ((SELECT public.outbox_doubt(min(twinbox_restore.backup)) AS outbox_doubt FROM public.twinbox_restore WHERE ((outbox_add_doubt.created_at > twinbox_restore.backup) AND ((twinbox_restore.with_outbox AND (outbox_add_doubt.created_at <= twinbox_restore.doubt_until)) OR (twinbox_restore.doubt_until = now())))) || attributes);


--
-- Name: FUNCTION outbox_add_doubt(attributes jsonb, created_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_add_doubt(attributes jsonb, created_at timestamp with time zone) IS 'Marks an event as a possible duplicate (attribute outbox_doubt) if it was emitted after a backup was taken and before its restore ended.';


--
-- Name: outbox_attributes(jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_attributes(attributes jsonb) RETURNS jsonb
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN COALESCE(NULLIF(jsonb_strip_nulls(attributes), 'null'::jsonb), '{}'::jsonb);


--
-- Name: FUNCTION outbox_attributes(attributes jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_attributes(attributes jsonb) IS 'Returns the attributes to publish, which leaves out those whose value is null.';


--
-- Name: outbox_attributes_hash(jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_attributes_hash(attributes jsonb) RETURNS bigint
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN CASE WHEN (jsonb_typeof(attributes) = 'object'::text) THEN jsonb_hash_extended((jsonb_strip_nulls(attributes) - ARRAY['traceparent'::text, 'tracestate'::text, 'baggage'::text, 'outbox_doubt'::text, 'outbox_doubt_ends'::text, 'outbox_created_at'::text]), (0)::bigint) ELSE (0)::bigint END;


--
-- Name: FUNCTION outbox_attributes_hash(attributes jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_attributes_hash(attributes jsonb) IS 'Returns a hash of the attributes that belong to an event''s content. Those of traces and of Twinbox may differ when it is emitted again.';


--
-- Name: outbox_cancel(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_cancel(topic text, event_key text, source text DEFAULT 'service'::text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key);
  event    pubsub_outbox_scheduled;
BEGIN
  -- This waits for a dispatcher that is moving the event.
  SELECT * INTO event FROM pubsub_outbox_scheduled WHERE id = event_id FOR UPDATE;
  IF FOUND AND outbox_was_due_in_lost_time(event.scheduled_at, event.due_at, event.attributes) THEN
    RAISE WARNING 'Event % is not cancelled, because it may have been emitted before the database was restored.', event_id
      USING HINT = 'If you know that it was not, cancel it with the command outbox-discard.';
  ELSIF FOUND THEN
    DELETE FROM pubsub_outbox_scheduled WHERE id = event_id;
    -- The unique id decides between this call and an outbox_put of the same key, at every isolation level.
    INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key, is_cancelled)
    SELECT event_id, topic, source, event_key, event.payload, event.attributes - ARRAY['outbox_doubt', 'outbox_doubt_ends'], event.ordering_key, true
    WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event_id)
    ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
    IF FOUND THEN
      INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason, was_scheduled)
      VALUES (event_id, topic, source, substr(sha256(event.payload), 1, 16), 'cancelled', true)
      ON CONFLICT DO NOTHING;
      RETURN FOUND;
    END IF;
  END IF;
  RETURN EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event_id AND was_scheduled AND message_id IS NULL)
         AND NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = event_id AND NOT is_cancelled);
END
$$;


--
-- Name: FUNCTION outbox_cancel(topic text, event_key text, source text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_cancel(topic text, event_key text, source text) IS 'Cancels a scheduled event as part of the caller''s transaction. Returns true if the event is cancelled, now or earlier. For an unknown event key, it returns false, and does not prevent a later event with that key.';


--
-- Name: outbox_compare_content(uuid, text, text, text, bytea, jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_compare_content(event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash)
  SELECT event_id, topic, its_source, its_key, known.hash, content
  FROM (SELECT payload_hash AS hash FROM pubsub_outbox WHERE id = event_id
        UNION ALL
        SELECT payload_hash FROM pubsub_outbox_done WHERE id = event_id
        UNION ALL
        SELECT substr(sha256(payload), 1, 16) FROM pubsub_outbox_scheduled WHERE id = event_id
        LIMIT 1) AS known,
       produce_content_hash(coalesce(substr(sha256(its_payload), 1, 16), known.hash), outbox_attributes_hash(its_attributes),
                            produce_known_attributes(event_id)) AS content
  WHERE known.hash <> content
  ON CONFLICT ON CONSTRAINT produce_changed_pkey
  DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = NULL, last_seen_at = now(), times_seen = changed.times_seen + 1;
  IF FOUND THEN
    RAISE WARNING 'Event % already exists with another payload or other attributes. The new ones are not emitted.', event_id
      USING HINT = 'An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. produce_changed lists this event.';
  END IF;
END
$$;


--
-- Name: FUNCTION outbox_compare_content(event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_compare_content(event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb) IS 'Warns, and adds a row to produce_changed, if an existing event is emitted again with another payload or other attributes. Neither is published. If the payload is NULL, only the attributes are compared.';


--
-- Name: outbox_count_unpublished(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_count_unpublished(topic text) RETURNS bigint
    LANGUAGE sql STABLE
    AS $$
  SELECT (SELECT count(*) FROM pubsub_outbox_scheduled WHERE topic_name = topic) + (SELECT count(*) FROM pubsub_outbox_queue WHERE topic_name = topic)
$$;


--
-- Name: FUNCTION outbox_count_unpublished(topic text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_count_unpublished(topic text) IS 'Counts the events of a topic that are scheduled, waiting to be published, or dead.';


--
-- Name: outbox_discard(uuid[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_discard(ids uuid[], reason text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
DECLARE
  discarded text[] := (SELECT array_agg(id) FROM outbox_drop_scheduled(ids, reason) AS id);
BEGIN
  WITH changed AS (
    -- If an event is being published, its row is locked, so this DELETE waits until publishing ends.
    DELETE FROM pubsub_outbox_queue AS q
    USING pubsub_outbox AS o
    WHERE o.id = ANY (ids)
      AND q.seq = o.seq
    RETURNING o.id, o.topic_name, o.source, o.payload_hash, o.attributes
  ),
  done AS (
    INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, attributes_hash, discard_reason)
    SELECT id, topic_name, source, payload_hash, outbox_attributes_hash(attributes), outbox_discard.reason
    FROM changed
    -- If the event has already been published once, keep that record instead of marking it as discarded.
    ON CONFLICT DO NOTHING
  )
  SELECT discarded || array_agg(CAST(id AS text)) INTO discarded FROM changed;
  RETURN twinbox_audit_add('outbox_discard', reason, discarded);
END
$$;


--
-- Name: FUNCTION outbox_discard(ids uuid[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_discard(ids uuid[], reason text) IS 'Discards unpublished events, including dead and scheduled ones. Emitting a discarded event again does not publish it.';


--
-- Name: outbox_drop_scheduled(uuid[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_drop_scheduled(ids uuid[], reason text) RETURNS SETOF text
    LANGUAGE sql
    AS $$
  WITH dropped AS (
    DELETE FROM pubsub_outbox_scheduled WHERE id IN (SELECT unnest(ids)) RETURNING *
  ),
  remembered AS (
    INSERT INTO pubsub_outbox_source SELECT DISTINCT topic_name, source FROM dropped ON CONFLICT DO NOTHING
  ),
  -- Keep the event as cancelled, as outbox_cancel does, so that a search for its key still finds it.
  kept AS (
    INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key, is_cancelled)
    SELECT id, topic_name, source, event_key, payload, attributes - ARRAY['outbox_doubt', 'outbox_doubt_ends'], ordering_key, true
    FROM dropped
    WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = dropped.id)
    ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING
  )
  INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason, was_scheduled)
  SELECT id, topic_name, source, substr(sha256(payload), 1, 16), coalesce(reason, ''), true
  FROM dropped
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = dropped.id)
  ON CONFLICT DO NOTHING
  RETURNING CAST(id AS text)
$$;


--
-- Name: FUNCTION outbox_drop_scheduled(ids uuid[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_drop_scheduled(ids uuid[], reason text) IS 'Deletes scheduled events, records them as discarded, and returns their ids. Waits for any dispatcher that is moving one into the outbox.';


--
-- Name: outbox_erase_event(uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_erase_event(event uuid) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  PERFORM outbox_drop_scheduled(ARRAY[event], 'erased');
  UPDATE produce_changed SET event_key = CAST(id AS text) WHERE id = event;
  -- Waits for a dispatcher that is publishing the event.
  DELETE FROM pubsub_outbox_queue WHERE seq = (SELECT seq FROM pubsub_outbox WHERE id = event);
  WITH deleted AS (
    DELETE FROM pubsub_outbox WHERE id = event RETURNING topic_name, source, payload_hash
  ),
  -- The row stays. Otherwise the next run of produce would store it again.
  rejected AS (
    UPDATE produce_reject
    SET payload = NULL, attributes = NULL, ordering_key = NULL, reason = 'erased'
    WHERE event IN (id, outbox_event_id(topic_name, source, event_key))
    RETURNING topic_name, source, CAST('' AS bytea)
  )
  INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason)
  SELECT event, *, 'erased'
  FROM (SELECT * FROM deleted UNION ALL SELECT * FROM rejected) AS erased
  ON CONFLICT DO NOTHING;
END
$$;


--
-- Name: FUNCTION outbox_erase_event(event uuid); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_erase_event(event uuid) IS 'Erases an event''s content from the outbox for twinbox_erase, and keeps its id so that the event cannot be emitted again.';


--
-- Name: outbox_event_id(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_event_id(topic text, source text, event_key text) RETURNS uuid
    LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE
    AS $$
DECLARE
  hash bytea := sha256(int4send(octet_length(topic)) || convert_to(topic, 'UTF8')
                    || int4send(octet_length(source)) || convert_to(source, 'UTF8')
                    || int4send(octet_length(event_key)) || convert_to(event_key, 'UTF8'));
BEGIN
  -- The first 16 bytes, with the version and variant of a UUIDv8.
  hash := set_byte(hash, 6, get_byte(hash, 6) & 15 | 128);
  hash := set_byte(hash, 8, get_byte(hash, 8) & 63 | 128);
  RETURN CAST(encode(substr(hash, 1, 16), 'hex') AS uuid);
END
$$;


--
-- Name: FUNCTION outbox_event_id(topic text, source text, event_key text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_event_id(topic text, source text, event_key text) IS 'Computes an event''s id from its topic, source and event key, so that the same event always gets the same id.';


--
-- Name: outbox_events_of(text, text, text, text[], boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_events_of(topic text, its_consumer text, key_parts text, keys text[], read_payloads boolean) RETURNS TABLE(key text, event uuid)
    LANGUAGE sql STABLE
    AS $$
  SELECT key, event FROM twinbox_erased WHERE consumer = its_consumer AND key = ANY (keys)
  UNION
  SELECT key, id
  FROM (SELECT id, inbox_message_key(key_parts, payload, CAST(attributes || jsonb_build_object('outbox_id', id) AS json),
                                     CASE WHEN key_parts LIKE '%message-id%' THEN (SELECT message_id FROM pubsub_outbox_done WHERE id = o.id) END)
        FROM (SELECT id, topic_name, payload, attributes FROM pubsub_outbox
              UNION ALL SELECT id, topic_name, payload, attributes FROM pubsub_outbox_scheduled) AS o
        WHERE read_payloads AND key_parts <> 'attributes.outbox_id' AND keys <> '{}' AND topic_name = topic
        OFFSET 0) AS event (id, key)
  WHERE key IN (SELECT unnest(keys))
$$;


--
-- Name: FUNCTION outbox_events_of(topic text, its_consumer text, key_parts text, keys text[], read_payloads boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_events_of(topic text, its_consumer text, key_parts text, keys text[], read_payloads boolean) IS 'Finds events by their custom message keys (twinbox.consume.key). That requires reading all of the topic''s payloads. If read_payloads is false, it finds only erased events, whose keys are stored.';


--
-- Name: outbox_find(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_find(topic text, source text, ids text) RETURNS TABLE(id uuid, name text)
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH named AS (
    SELECT given, event FROM twinbox_resolve(topic, source, NULL, 'attributes.outbox_id', twinbox_ids(topic, source, NULL, 'attributes.outbox_id', ids))
    UNION
    SELECT given, CAST(f.id AS uuid)
    FROM twinbox_split(ids) AS given
    CROSS JOIN twinbox_group(given) AS f
    WHERE strpos(ids, 'group-') > 0 AND starts_with(given, 'group-') AND part = 'outbox' AND topic IN (f.name, '')
  )
  SELECT DISTINCT event, coalesce(CAST(event AS text), given)
  FROM (SELECT *, count(event) OVER (PARTITION BY given) AS found FROM named) AS each
  WHERE event IS NOT NULL OR found = 0
$$;


--
-- Name: FUNCTION outbox_find(topic text, source text, ids text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_find(topic text, source text, ids text) IS 'Finds events by a comma-separated list of ids, event keys or failure group ids. An entry that matches nothing is returned with a NULL id.';


--
-- Name: outbox_is_postponed(timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_is_postponed(due_at timestamp with time zone) RETURNS boolean
    LANGUAGE sql STABLE
    RETURN ((due_at > (now() + '00:10:00'::interval)) AND (due_at < 'infinity'::timestamp with time zone));


--
-- Name: FUNCTION outbox_is_postponed(due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_is_postponed(due_at timestamp with time zone) IS 'Returns whether an event''s next attempt is further ahead than the longest retry delay, which suggests that the clock was wrong.';


--
-- Name: outbox_key_refusal(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_key_refusal(source text, event_key text) RETURNS text
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN (octet_length(event_key) > 10000) THEN (('event_key has '::text || (octet_length(event_key))::text) || ' bytes; the limit is 10000. Use the id of what has happened, or a hash'::text) WHEN (octet_length(source) > 10000) THEN (('source has '::text || (octet_length(source))::text) || ' bytes; the limit is 10000'::text) ELSE NULL::text END;


--
-- Name: FUNCTION outbox_key_refusal(source text, event_key text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_key_refusal(source text, event_key text) IS 'Returns why an event key or a source is too long for a new event, or NULL. Callers must still accept an event that exists, as a duplicate.';


--
-- Name: outbox_keys_from(text, text, boolean, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_keys_from(topic text, beginning text, whole_word boolean, max_events bigint) RETURNS SETOF uuid
    LANGUAGE sql STABLE ROWS 10
    SET enable_seqscan TO 'off'
    AS $_$
  SELECT id
  -- These ranges limit the character after the searched prefix. A whole-word search allows only ASCII characters other than letters and digits.
  FROM (VALUES (true, '', '0'), (true, ':', 'A'), (true, '[', 'a'), (true, '{', chr(127)), (false, '', chr(1114111))) AS next (ends_word, low, high),
       LATERAL (SELECT id
                FROM (SELECT id, topic_name, event_key FROM pubsub_outbox UNION ALL SELECT id, topic_name, event_key FROM pubsub_outbox_scheduled) AS event
                WHERE left(event_key, 100) COLLATE "C" BETWEEN left(beginning || low, 100) AND left(beginning || high, 100)
                  AND event_key COLLATE "C" >= beginning || low AND event_key COLLATE "C" < beginning || high AND (topic_name = topic) IS NOT FALSE
                ORDER BY left(event_key, 100) COLLATE "C" DESC
                LIMIT greatest(max_events + 1, 1000)) AS found
  -- Every character outside ASCII belongs to a word, whatever the database's locale.
  WHERE ends_word = (whole_word AND beginning ~ '([[:alnum:]]|[^[:ascii:]])$')
$_$;


--
-- Name: FUNCTION outbox_keys_from(topic text, beginning text, whole_word boolean, max_events bigint); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_keys_from(topic text, beginning text, whole_word boolean, max_events bigint) IS 'Finds the events whose event key starts with the given text. A NULL topic means all topics. With whole_word, INV-77 finds INV-77/reminder, but not INV-770. If more than max_events match, those whose keys sort first may be left out.';


--
-- Name: outbox_message_key(text, uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_message_key(key_parts text, event uuid) RETURNS text
    LANGUAGE sql STABLE
    AS $$
  SELECT inbox_message_key(key_parts, payload, CAST(coalesce(attributes, '{}') || jsonb_build_object('outbox_id', event) AS json),
                           (SELECT message_id FROM pubsub_outbox_done WHERE id = event))
  FROM (SELECT) AS one
  LEFT JOIN pubsub_outbox ON id = event
$$;


--
-- Name: FUNCTION outbox_message_key(key_parts text, event uuid); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_message_key(key_parts text, event uuid) IS 'Computes the message key that a consumer would give an event. Returns NULL if the event lacks the key, or its payload has been deleted.';


--
-- Name: outbox_move_due(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_move_due(topic text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET lock_timeout TO '50ms'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  -- A batch has at most 60 events, because each takes a subtransaction, and more than 64 subtransactions would slow other sessions down.
  room  int := 60;
  event pubsub_outbox_scheduled;
BEGIN
  -- Skip validation, because the events were validated when they were scheduled. If an attribute added after a restore makes one too large, it fails
  -- later, when it is published.
  PERFORM set_config('twinbox.checked', 'on', true);
  FOR event IN SELECT * FROM pubsub_outbox_scheduled WHERE topic_name = topic AND due_at <= now() ORDER BY due_at, seq LOOP
    IF event.ordering_key IS NOT NULL THEN
      -- Compare topic_name with IS NOT DISTINCT FROM. With =, PostgreSQL could scan all of the topic's scheduled events.
      CONTINUE WHEN event.id IS DISTINCT FROM (SELECT id FROM pubsub_outbox_scheduled
                                               WHERE ordering_key = event.ordering_key AND topic_name IS NOT DISTINCT FROM topic
                                               ORDER BY due_at, seq LIMIT 1);
    END IF;
    BEGIN
      SELECT * INTO event FROM pubsub_outbox_scheduled WHERE id = event.id FOR UPDATE SKIP LOCKED;
      CONTINUE WHEN NOT FOUND;
      -- Take the same lock on the ordering key as outbox_put. If the lock is busy, leave the event for later. A NULL key takes no lock.
      CONTINUE WHEN NOT pg_try_advisory_xact_lock(hashtextextended('outbox_put' || chr(31) || topic || chr(31) || event.ordering_key, 0));
      DELETE FROM pubsub_outbox_scheduled WHERE id = event.id;
      -- Use the event's due time as created_at, so that `reconcile` expects the event from then on, even if it reaches the outbox late.
      INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key, created_at)
      SELECT event.id, topic, event.source, event.event_key, event.payload, doubt || event.attributes, event.ordering_key, greatest(event.due_at, event.scheduled_at)
      FROM outbox_scheduled_doubt(event.scheduled_at, event.due_at)
      WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event.id)
      ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
      IF NOT FOUND THEN
        PERFORM outbox_report_reuse(event.id, topic, event.source, event.event_key, event.payload, event.attributes, event.due_at,
                                    is_later => event.due_at > event.scheduled_at AND event.scheduled_at > coalesce(created_at, done_at),
                                    is_in_doubt => (doubt || event.attributes) ->> 'outbox_doubt' IS NOT NULL)
        FROM pubsub_outbox_status, outbox_scheduled_doubt(event.scheduled_at, event.due_at)
        WHERE id = event.id;
      END IF;
      room := room - 1;
    EXCEPTION WHEN lock_not_available THEN
    END;
    EXIT WHEN room = 0;
  END LOOP;
  RETURN room = 0;
END
$$;


--
-- Name: FUNCTION outbox_move_due(topic text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_move_due(topic text) IS 'Moves a batch of a topic''s due scheduled events into the outbox, and returns whether there may be more. Skips an event that another transaction has locked, and the later events of its ordering key.';


--
-- Name: outbox_new_id(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_new_id() RETURNS uuid
    LANGUAGE sql PARALLEL SAFE
    AS $$
  SELECT CAST(encode(set_byte(id, 6, get_byte(id, 6) & 15 | 112), 'hex') AS uuid)
  FROM (SELECT overlay(uuid_send(gen_random_uuid())
                       PLACING substr(int8send(CAST(extract(EPOCH FROM clock_timestamp()) * 1000 AS bigint)), 3)
                       FROM 1 FOR 6) AS id) AS random_after_milliseconds
$$;


--
-- Name: FUNCTION outbox_new_id(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_new_id() IS 'Generates a UUIDv7 as the id of an event without an event key. Ids that grow with time keep index inserts fast.';


--
-- Name: outbox_origin(uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_origin(event uuid, OUT topic_name text, OUT source text) RETURNS record
    LANGUAGE sql STABLE STRICT
    AS $$
  SELECT topic_name, source FROM pubsub_outbox WHERE id = event
  UNION ALL
  SELECT topic_name, source FROM pubsub_outbox_done WHERE id = event
  UNION ALL
  SELECT topic_name, source FROM pubsub_outbox_scheduled WHERE id = event
  LIMIT 1
$$;


--
-- Name: FUNCTION outbox_origin(event uuid, OUT topic_name text, OUT source text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_origin(event uuid, OUT topic_name text, OUT source text) IS 'Returns the topic and source of an event, or NULL if this outbox has never had the event.';


--
-- Name: outbox_put(text, bytea, jsonb, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload bytea, attributes jsonb DEFAULT '{}'::jsonb, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  event_id uuid := coalesce(outbox_event_id(topic, source, event_key), outbox_new_id());
BEGIN
  IF btrim(event_key) = '' THEN
    RAISE EXCEPTION 'event_key is blank. Pass the key that identifies the event, or NULL.' USING ERRCODE = 'check_violation';
  ELSIF outbox_key_refusal(source, event_key) IS NOT NULL AND outbox_origin(event_id) IS NULL THEN
    RAISE EXCEPTION '%', outbox_key_refusal(source, event_key) USING ERRCODE = 'check_violation';
  END IF;
  IF ordering_key IS NOT NULL THEN
    -- Events of an ordering key are published in the order of seq. Lock the key, so that their transactions also commit in that order.
    PERFORM pg_advisory_xact_lock(hashtextextended(concat_ws(chr(31), 'outbox_put', topic, ordering_key), 0));
  END IF;
  IF current_setting('session_replication_role') = 'replica' THEN
    PERFORM set_config('twinbox.emitting', 'on', true);
  END IF;
  INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key)
  SELECT event_id, topic, source, event_key, payload, coalesce(attributes, '{}'), ordering_key
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
  IF FOUND THEN
    RETURN event_id;
  END IF;

  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, attributes, now(),
                              is_later => false, is_in_doubt => current_setting('twinbox.doubt', true) <> '');
  RETURN event_id;
END
$$;


--
-- Name: FUNCTION outbox_put(topic text, payload bytea, attributes jsonb, ordering_key text, event_key text, source text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_put(topic text, payload bytea, attributes jsonb, ordering_key text, event_key text, source text) IS 'Emits an event in the caller''s transaction and returns its id. An event_key that identifies the event makes it safe to repeat the call. Transactions that use the same ordering keys in a different order can deadlock: PostgreSQL then aborts one of them, which can be repeated.';


--
-- Name: outbox_put(text, bytea, json, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload bytea, attributes json, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, payload, (attributes)::jsonb, ordering_key, event_key, source);


--
-- Name: outbox_put(text, bytea, text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload bytea, attributes text, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, payload, (attributes)::jsonb, ordering_key, event_key, source);


--
-- Name: outbox_put(text, text, jsonb, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload text, attributes jsonb DEFAULT '{}'::jsonb, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT outbox_put(topic, convert_to(payload, 'UTF8'), attributes, ordering_key, event_key, source)
$$;


--
-- Name: FUNCTION outbox_put(topic text, payload text, attributes jsonb, ordering_key text, event_key text, source text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_put(topic text, payload text, attributes jsonb, ordering_key text, event_key text, source text) IS 'Emits an event with a text payload, which is published as UTF-8.';


--
-- Name: outbox_put(text, json, json, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload json, attributes json, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, (payload)::text, (attributes)::jsonb, ordering_key, event_key, source);


--
-- Name: outbox_put(text, json, jsonb, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload json, attributes jsonb DEFAULT '{}'::jsonb, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, (payload)::text, attributes, ordering_key, event_key, source);


--
-- Name: outbox_put(text, json, text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload json, attributes text, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, (payload)::text, (attributes)::jsonb, ordering_key, event_key, source);


--
-- Name: outbox_put(text, jsonb, json, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload jsonb, attributes json, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, (payload)::text, (attributes)::jsonb, ordering_key, event_key, source);


--
-- Name: outbox_put(text, jsonb, jsonb, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload jsonb, attributes jsonb DEFAULT '{}'::jsonb, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, (payload)::text, attributes, ordering_key, event_key, source);


--
-- Name: outbox_put(text, jsonb, text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload jsonb, attributes text, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, (payload)::text, (attributes)::jsonb, ordering_key, event_key, source);


--
-- Name: outbox_put(text, text, json, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload text, attributes json, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, payload, (attributes)::jsonb, ordering_key, event_key, source);


--
-- Name: outbox_put(text, text, text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_put(topic text, payload text, attributes text, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_put(topic, payload, (attributes)::jsonb, ordering_key, event_key, source);


--
-- Name: outbox_receive(text, text, text, bytea, jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_receive(topic text, source text, event_key text, payload bytea, attributes jsonb) RETURNS uuid
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key);
BEGIN
  INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes)
  SELECT event_id, topic, source, event_key, payload, attributes
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
  IF NOT FOUND THEN
    PERFORM outbox_compare_content(event_id, topic, source, event_key, NULL, attributes);
  END IF;
  RETURN event_id;
END
$$;


--
-- Name: FUNCTION outbox_receive(topic text, source text, event_key text, payload bytea, attributes jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_receive(topic text, source text, event_key text, payload bytea, attributes jsonb) IS 'Emits a webhook''s event like outbox_put, and returns its id. A sender may change the body when it repeats a request, so only other attributes make a repeat a changed row.';


--
-- Name: outbox_refusal(text, bytea, jsonb, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_refusal(topic text, payload bytea, attributes jsonb, ordering_key text) RETURNS text
    LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
    AS $_$
DECLARE
  -- Pub/Sub allows 10,000,000 bytes and 100 attributes. Twinbox adds the attribute outbox_id.
  max_bytes      CONSTANT int := 9999000;
  max_attributes CONSTANT int := 99;
  number    int := 0;
  bytes     bigint := 0;
  violation text;
BEGIN
  IF topic !~ '^[A-Za-z][A-Za-z0-9._~+%-]{2,254}$' OR topic LIKE 'goog%' THEN
    RETURN format('"%s" is not the name of a topic: 3 to 255 letters, digits and -._~+%%, starting with a letter but not with "goog"',
                  left(topic, 300));
  END IF;
  IF payload IS NULL THEN
    RETURN 'the payload is NULL';
  END IF;
  IF octet_length(ordering_key) NOT BETWEEN 1 AND 1024 THEN
    RETURN format('the ordering key has %s bytes; Pub/Sub allows 1 to 1024', octet_length(ordering_key));
  END IF;
  IF jsonb_typeof(attributes) <> 'object' THEN
    RETURN 'attributes must be a JSON object, such as {"type": "issued"}';
  END IF;
  -- The quick conditions spare most events the closer look, which takes ten times as long.
  IF octet_length(payload) > 9000000
     OR octet_length(CAST(attributes AS text)) > 256
     OR CAST(attributes AS text) ~* '""|goog|outbox_id'
     OR jsonb_path_exists(attributes, 'strict $.* ? (@.type() != "string")') THEN
    SELECT count(*),
           sum(octet_length(name) + octet_length(value) + 12),
           min('attribute "' || left(name, 40) || '" ' || CASE
             WHEN type <> 'string' THEN format('is a JSON %s; Pub/Sub allows strings only', type)
             WHEN octet_length(name) NOT BETWEEN 1 AND 256 THEN format('has a name of %s bytes; Pub/Sub allows 1 to 256', octet_length(name))
             WHEN octet_length(value) > 1024 THEN format('has a value of %s bytes; Pub/Sub allows 1024', octet_length(value))
             WHEN name ILIKE 'goog%' THEN 'has a name that starts with "goog", which Pub/Sub reserves in any letter case'
             WHEN name = 'outbox_id' THEN 'is set by Twinbox'
           END)
    INTO number, bytes, violation
    FROM (SELECT key AS name, value #>> '{}' AS value, jsonb_typeof(value) AS type
          FROM jsonb_each(attributes)) AS attribute;
    IF violation IS NOT NULL THEN
      RETURN violation;
    END IF;
    IF number > max_attributes THEN
      RETURN format('there are %s attributes; Pub/Sub allows 100, including outbox_id', number);
    END IF;
  END IF;
  bytes := coalesce(bytes, 0) + octet_length(payload) + coalesce(octet_length(ordering_key), 0);
  IF bytes > max_bytes THEN
    RETURN format('the message has %s bytes; Pub/Sub allows 10 MB, which leaves %s for payload, attributes and ordering key', bytes, max_bytes);
  END IF;
  RETURN NULL;
END
$_$;


--
-- Name: FUNCTION outbox_refusal(topic text, payload bytea, attributes jsonb, ordering_key text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_refusal(topic text, payload bytea, attributes jsonb, ordering_key text) IS 'Returns why Pub/Sub would reject an event, or NULL if the event is valid. The limits are those of cloud.google.com/pubsub/quotas.';


--
-- Name: outbox_replay(uuid[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_replay(ids uuid[], reason text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
DECLARE
  replayed text[];
BEGIN
  WITH changed AS (
    UPDATE pubsub_outbox_queue AS q
    SET due_at = clock_timestamp(),
        attempts = 0
    FROM pubsub_outbox AS o
    WHERE o.id = ANY (ids)
      AND q.seq = o.seq
      AND (q.due_at = 'infinity' OR outbox_is_postponed(q.due_at))
    RETURNING o.id
  )
  SELECT array_agg(CAST(id AS text)) INTO replayed FROM changed;
  RETURN twinbox_audit_add('outbox_replay', reason, replayed);
END
$$;


--
-- Name: FUNCTION outbox_replay(ids uuid[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_replay(ids uuid[], reason text) IS 'Queues the given events for publishing now, if they are dead or a wrong system clock has put their due time in the future.';


--
-- Name: outbox_report_reuse(uuid, text, text, text, bytea, jsonb, timestamp with time zone, boolean, boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_report_reuse(event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb, due_at timestamp with time zone, is_later boolean, is_in_doubt boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF (is_later OR EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event_id AND was_scheduled)) AND is_in_doubt IS NOT TRUE AND NOT twinbox_is_held('') THEN
    INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash, refused_due_at)
    SELECT event_id, topic, its_source, its_key, coalesce(known_hash, substr(sha256(scheduled.payload), 1, 16)),
           substr(sha256(its_payload || timestamptz_send(outbox_report_reuse.due_at)), 1, 16), outbox_report_reuse.due_at
    FROM produce_known(event_id)
    LEFT JOIN pubsub_outbox_scheduled AS scheduled ON scheduled.id = event_id
    ON CONFLICT ON CONSTRAINT produce_changed_pkey
    DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = due_at, last_seen_at = now(), times_seen = changed.times_seen + 1;
    RAISE WARNING 'Event % has already been scheduled, cancelled or emitted, so using its event_key again has no effect.', event_id
      USING HINT = 'To move an event, call outbox_cancel, and then use a new event_key, for example with a revision number. If the first was emitted, the new one is booked and charged in addition. produce_changed lists this event.';
  ELSE
    PERFORM outbox_compare_content(event_id, topic, its_source, its_key, its_payload, its_attributes);
  END IF;
END
$$;


--
-- Name: FUNCTION outbox_report_reuse(event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb, due_at timestamp with time zone, is_later boolean, is_in_doubt boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_report_reuse(event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb, due_at timestamp with time zone, is_later boolean, is_in_doubt boolean) IS 'Warns that a new event is ignored because its event key has already been used. Exact duplicates from a retry or a database restore are expected, and cause no warning.';


--
-- Name: outbox_republish(uuid[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_republish(ids uuid[], reason text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
DECLARE
  republished text[];
BEGIN
  WITH queued AS (
    INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key)
    SELECT seq, topic_name, ordering_key
    FROM pubsub_outbox
    WHERE id = ANY (ids) AND NOT is_cancelled
    -- Keeps retention from deleting the event meanwhile.
    FOR KEY SHARE
    ON CONFLICT DO NOTHING
    RETURNING seq
  ),
  event AS (
    SELECT seq, id,
           attributes || jsonb_build_object('outbox_created_at', to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')) AS attributes
    FROM pubsub_outbox
    JOIN queued USING (seq)
  ),
  -- Tells a consumer that has lost the event since when its call may have been made.
  marked AS (
    UPDATE pubsub_outbox AS o
    SET attributes = event.attributes
    FROM event
    JOIN pubsub_outbox_done AS done USING (id)
    WHERE o.seq = event.seq
      AND done.message_id IS NOT NULL
      AND outbox_refusal(o.topic_name, o.payload, event.attributes, o.ordering_key) IS NULL
  )
  SELECT array_agg(CAST(id AS text)) INTO republished FROM event;
  RETURN twinbox_audit_add('outbox_republish', reason, republished);
END
$$;


--
-- Name: FUNCTION outbox_republish(ids uuid[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_republish(ids uuid[], reason text) IS 'Republishes events that were already published or discarded, under the same id. Skips cancelled events, and those whose payload was deleted.';


--
-- Name: outbox_schedule(text, bytea, jsonb, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload bytea, attributes jsonb DEFAULT '{}'::jsonb, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  -- During a dry run of a handler (the command `rehearse`), the setting twinbox.rehearsal changes the event id. Otherwise, the dry run would not
  -- show events that have already been scheduled, because they would count as duplicates.
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key || coalesce(current_setting('twinbox.rehearsal', true), ''));
  doubt    CONSTANT jsonb := coalesce(nullif(current_setting('twinbox.doubt', true), ''), '{}');
  refusal  CONSTANT text := CASE
    WHEN coalesce(btrim(event_key), '') = '' THEN 'A scheduled event needs an event_key, such as ''INV-7/reminder-1''.'
    WHEN isfinite(due_at) IS NOT TRUE THEN 'A scheduled event needs a time, such as due_at => now() + interval ''3 days''.'
    WHEN due_at < '2000-01-01Z' THEN 'due_at is before the year 2000. Is it a field that is not set? Convert Unix seconds with to_timestamp(seconds).'
    WHEN due_at > now() + interval '100 years' THEN 'due_at is more than 100 years away. Were milliseconds taken for seconds?'
    WHEN event_id IS NULL OR btrim(source) = '' THEN 'The topic and the source must not be NULL or blank.'
    WHEN outbox_key_refusal(source, event_key) IS NOT NULL AND outbox_origin(outbox_event_id(topic, source, event_key)) IS NULL
      THEN outbox_key_refusal(source, event_key)
    ELSE 'Pub/Sub would reject this event: ' || outbox_refusal(topic, payload, outbox_attributes(attributes), ordering_key)
  END;
  first_due_at timestamptz;
BEGIN
  IF refusal IS NOT NULL THEN
    RAISE EXCEPTION '%', refusal USING ERRCODE = 'check_violation';
  END IF;
  INSERT INTO pubsub_outbox_scheduled (id, topic_name, source, event_key, payload, attributes, ordering_key, due_at)
  SELECT event_id, topic, source, event_key, payload, outbox_attributes(attributes) || doubt, ordering_key, due_at
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_scheduled_pkey DO NOTHING;
  IF FOUND THEN
    -- In a serializable transaction, skip the duplicate check, as reading pubsub_outbox causes serialization failures. outbox_move_due checks
    -- later.
    IF current_setting('transaction_isolation') = 'serializable' OR NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = event_id) THEN
      RETURN event_id;
    END IF;
    DELETE FROM pubsub_outbox_scheduled WHERE id = event_id;
  END IF;

  first_due_at := (SELECT first.due_at FROM pubsub_outbox_scheduled AS first WHERE id = event_id);
  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, attributes, due_at,
                              is_later => coalesce(abs(extract(EPOCH FROM due_at - first_due_at)) > 86400, due_at > clock_timestamp()),
                              is_in_doubt => doubt <> '{}');
  RETURN event_id;
END
$$;


--
-- Name: FUNCTION outbox_schedule(topic text, payload bytea, attributes jsonb, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload bytea, attributes jsonb, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Schedules an event to be emitted at due_at, and returns its id. Takes effect only if the caller''s transaction commits. If the same event_key is scheduled again, the first event is kept.';


--
-- Name: outbox_schedule(text, bytea, json, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload bytea, attributes json, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, payload, (attributes)::jsonb, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload bytea, attributes json, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload bytea, attributes json, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, bytea, text, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload bytea, attributes text, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, payload, (attributes)::jsonb, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload bytea, attributes text, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload bytea, attributes text, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, json, json, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload json, attributes json, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to((payload)::text, 'UTF8'::name), (attributes)::jsonb, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload json, attributes json, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload json, attributes json, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, json, jsonb, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload json, attributes jsonb DEFAULT '{}'::jsonb, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to((payload)::text, 'UTF8'::name), attributes, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload json, attributes jsonb, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload json, attributes jsonb, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, json, text, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload json, attributes text, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to((payload)::text, 'UTF8'::name), (attributes)::jsonb, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload json, attributes text, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload json, attributes text, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, jsonb, json, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload jsonb, attributes json, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to((payload)::text, 'UTF8'::name), (attributes)::jsonb, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload jsonb, attributes json, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload jsonb, attributes json, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, jsonb, jsonb, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload jsonb, attributes jsonb DEFAULT '{}'::jsonb, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to((payload)::text, 'UTF8'::name), attributes, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload jsonb, attributes jsonb, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload jsonb, attributes jsonb, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, jsonb, text, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload jsonb, attributes text, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to((payload)::text, 'UTF8'::name), (attributes)::jsonb, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload jsonb, attributes text, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload jsonb, attributes text, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, text, json, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload text, attributes json, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to(payload, 'UTF8'::name), (attributes)::jsonb, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload text, attributes json, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload text, attributes json, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, text, jsonb, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload text, attributes jsonb DEFAULT '{}'::jsonb, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to(payload, 'UTF8'::name), attributes, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload text, attributes jsonb, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload text, attributes jsonb, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_schedule(text, text, text, text, text, text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_schedule(topic text, payload text, attributes text, ordering_key text DEFAULT NULL::text, event_key text DEFAULT NULL::text, source text DEFAULT 'service'::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE sql
    RETURN public.outbox_schedule(topic, convert_to(payload, 'UTF8'::name), (attributes)::jsonb, ordering_key, event_key, source, due_at);


--
-- Name: FUNCTION outbox_schedule(topic text, payload text, attributes text, ordering_key text, event_key text, source text, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_schedule(topic text, payload text, attributes text, ordering_key text, event_key text, source text, due_at timestamp with time zone) IS 'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';


--
-- Name: outbox_scheduled_doubt(timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_scheduled_doubt(scheduled_at timestamp with time zone, due_at timestamp with time zone) RETURNS TABLE(doubt jsonb)
    LANGUAGE sql STABLE
    AS $$
  SELECT outbox_doubt(min(backup))
  FROM twinbox_restore
  WHERE scheduled_at <= doubt_until AND (scheduled_at > backup OR due_at <= doubt_until)
$$;


--
-- Name: FUNCTION outbox_scheduled_doubt(scheduled_at timestamp with time zone, due_at timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_scheduled_doubt(scheduled_at timestamp with time zone, due_at timestamp with time zone) IS 'Returns the attribute outbox_doubt ("possible duplicate") if a scheduled event may already have been emitted before a database restore. Otherwise returns an empty object. Every event scheduled between the backup and the end of the restore gets the attribute, because it may be a repeat of an event that the restore erased.';


--
-- Name: outbox_was_due_in_lost_time(timestamp with time zone, timestamp with time zone, jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_was_due_in_lost_time(scheduled_at timestamp with time zone, due_at timestamp with time zone, attributes jsonb) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT EXISTS (
    SELECT
    FROM (SELECT backup, doubt_until FROM twinbox_restore
          UNION ALL SELECT coalesce(active_at, 'epoch'), now() FROM twinbox_database WHERE twinbox_is_held('')) AS lost
    WHERE (scheduled_at <= doubt_until OR attributes ->> 'outbox_doubt' IS NOT NULL)
      -- An event that was scheduled again may first have been scheduled right after the backup, with the same delay.
      AND due_at - greatest(scheduled_at - backup, '0') <= doubt_until)
$$;


--
-- Name: FUNCTION outbox_was_due_in_lost_time(scheduled_at timestamp with time zone, due_at timestamp with time zone, attributes jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.outbox_was_due_in_lost_time(scheduled_at timestamp with time zone, due_at timestamp with time zone, attributes jsonb) IS 'Returns whether a scheduled event may have fallen due between a backup and its restore.';


--
-- Name: produce_accept_changed(uuid[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_accept_changed(ids uuid[], reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH open AS (
    SELECT id
    FROM produce_changed
    WHERE id IN (SELECT unnest(ids)) AND accepted_hash IS DISTINCT FROM payload_hash
    -- In the order in which produce locks them.
    ORDER BY id
    FOR UPDATE
  ),
  accepted AS (
    UPDATE produce_changed SET accepted_hash = payload_hash WHERE id IN (TABLE open) RETURNING id
  )
  SELECT twinbox_audit_add('accept_changed', reason, array_agg(CAST(id AS text)))
  FROM accepted
$$;


--
-- Name: FUNCTION produce_accept_changed(ids uuid[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_accept_changed(ids uuid[], reason text) IS 'Marks changed rows as accepted by an operator, so that they are no longer reported. Their new payloads are not emitted.';


--
-- Name: produce_allow(text, text, bigint, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_allow(its_topic text, its_source text, its_events bigint, reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT produce_allow(its_topic, its_source, its_events, NULL, reason)
$$;


--
-- Name: FUNCTION produce_allow(its_topic text, its_source text, its_events bigint, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_allow(its_topic text, its_source text, its_events bigint, reason text) IS 'Allows a number of events, and no amount.';


--
-- Name: produce_allow(text, text, bigint, numeric, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_allow(its_topic text, its_source text, its_events bigint, its_amount numeric, reason text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  allowed CONSTANT text := concat_ws(' and ', its_events || ' events', 'the amount ' || its_amount);
  earlier twinbox_audit;
BEGIN
  IF '' IN (its_topic, its_source) THEN
    RAISE EXCEPTION 'No topic with a query is selected. Add --topic=NAME, or run this in the topic''s folder.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF allowed = '' THEN
    RAISE EXCEPTION 'Add --events, --amount or both.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF its_events < 0 OR its_amount < 0 OR its_amount >= 'Infinity' THEN
    RAISE EXCEPTION 'The number of events must not be negative, and the amount must be a number from 0 on.' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  SELECT * INTO earlier
  FROM twinbox_audit AS a
  WHERE action = 'produce_allow' AND a.reason = btrim(produce_allow.reason) AND greatest(its_events, its_amount) > 0
    AND split_part(ids[1], ' of ', 1) ~ '[1-9]' AND substring(ids[1] FROM ' of (.*)') = format('%s from %s', its_topic, its_source)
  ORDER BY id;
  IF FOUND THEN
    RAISE WARNING 'Skipped, because repair % (produce-allow, by % at %) has already allowed % for this reason. To decide a second time, give another --reason.',
      earlier.id, earlier.who, date_trunc('second', earlier.at), earlier.ids[1];
    RETURN 0;
  END IF;
  INSERT INTO produce_allowance VALUES (its_topic, its_source, coalesce(its_events, 0), its_amount)
  ON CONFLICT ON CONSTRAINT produce_allowance_pkey DO UPDATE SET events = excluded.events, amount = excluded.amount;
  PERFORM twinbox_audit_add('produce_allow', reason, ARRAY[format('%s of %s from %s', allowed, its_topic, its_source)]);
  RETURN its_events;
END
$$;


--
-- Name: FUNCTION produce_allow(its_topic text, its_source text, its_events bigint, its_amount numeric, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_allow(its_topic text, its_source text, its_events bigint, its_amount numeric, reason text) IS 'Lets the next run of a source exceed twinbox.produce.max-events up to the given number, and twinbox.produce.max-amount up to the given amount. Each reason allows one run, so that a repeated command lets no rows through that nobody has seen.';


--
-- Name: produce_billed_today(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_billed_today(topic text, source text) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'public', 'pg_temp'
    AS $$
BEGIN
  -- Runs that start at the same time must see each other.
  PERFORM pg_advisory_xact_lock(hashtextextended(concat_ws(chr(31), 'produce_run', topic, source), 0));
  -- A run that died before its cost was recorded counts as the most it may have cost.
  RETURN (SELECT coalesce(sum(coalesce(r.bytes_billed, r.max_bytes_billed)), 0)
          FROM produce_run AS r
          WHERE r.topic_name = topic
            AND r.source = produce_billed_today.source
            AND r.started_at >= date_trunc('day', now(), 'UTC'));
END
$$;


--
-- Name: FUNCTION produce_billed_today(topic text, source text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_billed_today(topic text, source text) IS 'Returns how many bytes BigQuery may have billed for the runs of a source since midnight UTC.';


--
-- Name: produce_changed_again(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_changed_again() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  -- A payload that has come twice before takes turns with others, and was accepted with them. Any other one opens the fault.
  new.accepted_hash := CASE WHEN old.accepted_hash = old.payload_hash AND cardinality(array_positions(old.earlier_hashes, new.payload_hash)) > 1
                            THEN new.payload_hash END;
  new.earlier_hashes := (old.payload_hash || old.earlier_hashes)[1 : 20];
  RETURN new;
END
$$;


--
-- Name: FUNCTION produce_changed_again(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_changed_again() IS 'A trigger that alerts operators again when the source row of an emitted event changes another time.';


--
-- Name: produce_changed_summary(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_changed_summary() RETURNS TABLE(topic_name text, source text, count bigint, last_seen_at timestamp with time zone, advice text)
    LANGUAGE sql STABLE
    AS $$
  WITH open AS NOT MATERIALIZED (
    SELECT * FROM produce_changed WHERE accepted_hash IS DISTINCT FROM payload_hash
  )
  SELECT topic_name, source, count(*), max(last_seen_at),
         format('Not emitted, because the event_key already exists with another payload or other attributes%s: %s%s. An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then run accept-changed.',
                CASE WHEN count(refused_due_at) > 0 THEN ', or was scheduled again for another time, or after its event had been cancelled or emitted' END,
                array_to_string(ARRAY(SELECT left(event_key, 100) FROM open WHERE topic_name = o.topic_name AND source = o.source
                                      ORDER BY last_seen_at DESC, event_key LIMIT 5), ', '),
                CASE WHEN count(*) > 5 THEN format(' and %s more, which changed-rows lists', count(*) - 5) END)
  FROM open AS o
  GROUP BY topic_name, source
$$;


--
-- Name: FUNCTION produce_changed_summary(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_changed_summary() IS 'Summarises the source rows that changed after their event was emitted, except for changes that an operator has accepted.';


--
-- Name: produce_check_rows(text, text, text[], bytea[], text[], text[], text[], timestamp with time zone[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_check_rows(own_topic text, own_source text, event_keys text[], payloads bytea[], all_attributes text[], ordering_keys text[], topic_names text[], watermarks timestamp with time zone[]) RETURNS TABLE(line bigint, event_key text, payload bytea, attributes text, ordering_key text, watermark timestamp with time zone, topic_name text, source text, refusal text, id uuid, payload_hash bytea)
    LANGUAGE sql STABLE
    AS $$
  WITH valid AS (
    -- Validate each distinct set of attributes only once, because validating every row would add half to the time of storing the events.
    SELECT topic_name, attributes
    FROM (SELECT DISTINCT coalesce(topic_name, own_topic) AS topic_name, coalesce(attributes, '{}') AS attributes
          FROM unnest(topic_names, all_attributes) AS r (topic_name, attributes)
          OFFSET 0) AS r
    WHERE coalesce(produce_invalid_json(attributes), outbox_refusal(topic_name, '', outbox_attributes(CAST(attributes AS jsonb)), NULL)) IS NULL
  )
  SELECT p.*,
         CASE
           WHEN coalesce(btrim(p.event_key), '') = '' THEN 'event_key is NULL or blank'
           WHEN outbox_key_refusal(p.source, p.event_key) IS NOT NULL
                AND (SELECT known_hash FROM produce_known(outbox_event_id(p.topic_name, p.source, p.event_key))) IS NULL
             THEN outbox_key_refusal(p.source, p.event_key)
           -- PostgreSQL text cannot contain a NUL character, so produce passes the symbol U+2400 in its place.
           WHEN concat(p.event_key, p.attributes, p.ordering_key) LIKE '%' || chr(9216) || '%' THEN 'a column contains a NUL character'
           WHEN (p.topic_name, coalesce(p.attributes, '{}')) IN (TABLE valid)
                AND octet_length(p.payload) < 1000000 AND coalesce(octet_length(p.ordering_key), 0) < 1000 THEN NULL
           ELSE coalesce(produce_invalid_json(p.attributes),
                         outbox_refusal(p.topic_name, p.payload, outbox_attributes(CAST(p.attributes AS jsonb)), p.ordering_key))
         END,
         outbox_event_id(p.topic_name, p.source, p.event_key),
         substr(sha256(p.payload), 1, 16)
  FROM (SELECT r.line, r.event_key, r.payload, r.attributes, nullif(r.ordering_key, '') AS ordering_key, r.watermark,
               coalesce(r.topic_name, own_topic) AS topic_name, own_source AS source
        FROM unnest(event_keys, payloads, all_attributes, ordering_keys, topic_names, watermarks)
             WITH ORDINALITY AS r (event_key, payload, attributes, ordering_key, topic_name, watermark, line)) AS p
  -- OFFSET 0 makes PostgreSQL compute each column only once. Unlike MATERIALIZED, it does not copy the payloads.
  OFFSET 0
$$;


--
-- Name: FUNCTION produce_check_rows(own_topic text, own_source text, event_keys text[], payloads bytea[], all_attributes text[], ordering_keys text[], topic_names text[], watermarks timestamp with time zone[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_check_rows(own_topic text, own_source text, event_keys text[], payloads bytea[], all_attributes text[], ordering_keys text[], topic_names text[], watermarks timestamp with time zone[]) IS 'Validates a page of BigQuery rows, passed as one array for each column. Returns each row with its event id and, if it is invalid, the reason.';


--
-- Name: produce_clear_rejects(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_clear_rejects(topic text, source text, reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH cleared AS (
    DELETE FROM produce_reject AS r
    WHERE r.topic_name = topic
      AND r.source = produce_clear_rejects.source
    RETURNING CAST(coalesce(outbox_event_id(topic, r.source, nullif(r.event_key, '')), r.id) AS text) AS event
  )
  SELECT twinbox_audit_add('produce_clear_rejects', reason, array_agg(event))
  FROM cleared
$$;


--
-- Name: FUNCTION produce_clear_rejects(topic text, source text, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_clear_rejects(topic text, source text, reason text) IS 'Deletes the rejected rows of a source, and records their keys in the audit trail.';


--
-- Name: produce_content_hash(bytea, bigint, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_content_hash(payload_hash bytea, attributes_hash bigint, known_attributes bigint) RETURNS bytea
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN CASE WHEN (attributes_hash <> known_attributes) THEN (payload_hash || int8send(attributes_hash)) ELSE payload_hash END;


--
-- Name: FUNCTION produce_content_hash(payload_hash bytea, attributes_hash bigint, known_attributes bigint); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_content_hash(payload_hash bytea, attributes_hash bigint, known_attributes bigint) IS 'Returns the hash of a row''s payload, extended if its attributes are not those of its event. A row has changed if this is not the event''s hash.';


--
-- Name: produce_first_unread(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_first_unread(its_topic text, its_source text) RETURNS text
    LANGUAGE sql STABLE
    AS $$
  SELECT to_char(max(read) AT TIME ZONE 'UTC' + interval '1 microsecond', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
  FROM (SELECT topic_name, source, watermark
        FROM produce_watermark
        -- For a backfill, prefer the times in produce_run, because its watermark may be much later than the newest row that it read.
        WHERE backfill = '' OR (topic_name, source, backfill) NOT IN (SELECT topic_name, source, backfill FROM produce_run)
        UNION ALL
        -- Also use the newest timestamp that each run has read, because a failed run does not save it as the watermark.
        SELECT topic_name, source, newest FROM produce_run) AS position (topic_name, source, read)
  WHERE (topic_name, source) = (its_topic, its_source)
$$;


--
-- Name: FUNCTION produce_first_unread(its_topic text, its_source text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_first_unread(its_topic text, its_source text) IS 'Returns the timestamp at which a source''s unread rows begin, as a value for the setting twinbox.produce.from.';


--
-- Name: produce_invalid_json(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_invalid_json(attributes text) RETURNS text
    LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE
    AS $$
BEGIN
  PERFORM CAST(attributes AS jsonb);
  RETURN NULL;
EXCEPTION
  WHEN data_exception OR program_limit_exceeded THEN
    RETURN 'attributes are not JSON that PostgreSQL can store: ' || sqlerrm;
END
$$;


--
-- Name: FUNCTION produce_invalid_json(attributes text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_invalid_json(attributes text) IS 'Returns why PostgreSQL cannot store a text as JSON, or NULL if it can. BigQuery accepts more, such as an escaped NUL, and one invalid row must not fail a whole page of rows.';


--
-- Name: produce_known(uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_known(event uuid) RETURNS TABLE(known_hash bytea)
    LANGUAGE sql STABLE
    AS $$
  SELECT coalesce((SELECT payload_hash FROM pubsub_outbox WHERE id = event), (SELECT payload_hash FROM pubsub_outbox_done WHERE id = event))
$$;


--
-- Name: FUNCTION produce_known(event uuid); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_known(event uuid) IS 'Returns the hash of the payload with which an event was first emitted, or NULL for a new event.';


--
-- Name: produce_known_attributes(uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_known_attributes(event uuid) RETURNS bigint
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
BEGIN
  RETURN coalesce((SELECT attributes_hash FROM pubsub_outbox_done WHERE id = event),
                  (SELECT outbox_attributes_hash(attributes) FROM pubsub_outbox WHERE id = event),
                  (SELECT outbox_attributes_hash(attributes) FROM pubsub_outbox_scheduled WHERE id = event));
END
$$;


--
-- Name: FUNCTION produce_known_attributes(event uuid); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_known_attributes(event uuid) IS 'Returns the hash of the attributes with which an event was first emitted or scheduled, or NULL if they are unknown.';


--
-- Name: produce_recall_names(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_recall_names(its_topic text, its_source text, query_hash text) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH own AS (
    SELECT FROM produce_watermark WHERE topic_name = its_topic AND source = its_source
  )
  INSERT INTO twinbox_name
  SELECT 'twinbox.source', its_topic, its_source FROM own
  UNION
  SELECT 'query.sql', query_hash, topic_name
  FROM produce_watermark
  WHERE source = its_source
    AND query_hash <> ''
  ON CONFLICT DO NOTHING
$$;


--
-- Name: FUNCTION produce_recall_names(its_topic text, its_source text, query_hash text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_recall_names(its_topic text, its_source text, query_hash text) IS 'Copies the topic and source names of earlier runs into twinbox_name, so that a rename can be detected. The watermarks do not record a query, so assume that every topic with this source has run the given query.';


--
-- Name: produce_record_preview(uuid, text, text, bigint, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_record_preview(its_id uuid, its_topic text, its_source text, max_bytes bigint, bytes bigint) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  INSERT INTO produce_preview (id, topic_name, source, max_bytes_billed, bytes_billed)
  VALUES (its_id, its_topic, its_source, max_bytes, bytes)
  ON CONFLICT ON CONSTRAINT produce_preview_pkey DO UPDATE SET bytes_billed = excluded.bytes_billed
$$;


--
-- Name: FUNCTION produce_record_preview(its_id uuid, its_topic text, its_source text, max_bytes bigint, bytes bigint); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_record_preview(its_id uuid, its_topic text, its_source text, max_bytes bigint, bytes bigint) IS 'Records or updates the bytes that BigQuery has billed for a query of the command preview.';


--
-- Name: produce_record_tables(text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_record_tables(its_topic text, its_source text, its_tables text[]) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  INSERT INTO produce_table
  SELECT its_topic, its_source, lower(name) FROM unnest(its_tables) AS name
  ON CONFLICT DO NOTHING
$$;


--
-- Name: FUNCTION produce_record_tables(its_topic text, its_source text, its_tables text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_record_tables(its_topic text, its_source text, its_tables text[]) IS 'Records which BigQuery tables a topic''s query reads, when produce starts.';


--
-- Name: produce_refuse_copies(text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_refuse_copies(its_topic text, its_source text, event_keys text[]) RETURNS boolean
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH earlier AS MATERIALIZED (
    SELECT DISTINCT topic_name, source
    FROM produce_watermark AS w
    WHERE (topic_name = its_topic OR topic_name IN (
             SELECT other.value FROM twinbox_name AS own JOIN twinbox_name AS other USING (setting, used_by) WHERE setting = 'query.sql' AND own.value = its_topic))
      -- Skip a topic and source that have run alongside the current ones. They are not former names, but belong to another query, whose event keys
      -- may match by coincidence.
      AND NOT EXISTS (SELECT FROM produce_run WHERE (topic_name, source) = (w.topic_name, w.source)
                        AND started_at >= (SELECT min(started_at) FROM produce_run WHERE (topic_name, source) = (its_topic, its_source)))
  )
  SELECT twinbox_refuse(format(
    'This time range has rows that were already emitted to the topic %s with the source %s. They would be applied again, so backfill only from twinbox.produce.from on. If that name is still in use beside this one, repeat the backfill after its next run',
    topic_name, source)) IS NULL
  FROM earlier
  WHERE EXISTS (SELECT FROM unnest(event_keys) AS key WHERE outbox_origin(outbox_event_id(topic_name, source, key)) IS NOT NULL)
$$;


--
-- Name: FUNCTION produce_refuse_copies(its_topic text, its_source text, event_keys text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_refuse_copies(its_topic text, its_source text, event_keys text[]) IS 'Fails if one of the event keys was emitted under an earlier name of the topic or the source, and otherwise returns NULL.';


--
-- Name: produce_refuse_early_start(text, text, text[], text[], bytea[], timestamp with time zone[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_refuse_early_start(its_topic text, its_source text, topics text[], event_keys text[], hashes bytea[], watermarks timestamp with time zone[]) RETURNS boolean
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH consumer AS (
    SELECT used_by AS name FROM twinbox_name WHERE setting = 'topic.name' AND value = its_topic
  ),
  earlier AS MATERIALIZED (
    SELECT DISTINCT topic_name, source, produce_first_unread(topic_name, source) AS unread, is_same_data
    FROM produce_watermark AS w,
         LATERAL (SELECT ARRAY(SELECT table_name FROM produce_table WHERE (topic_name, source) = (its_topic, its_source)),
                         ARRAY(SELECT table_name FROM produce_table WHERE (topic_name, source) = (w.topic_name, w.source))) AS tables (own, other),
         LATERAL (SELECT own && other AND (own <@ other OR own @> other)) AS query (is_same_data)
    -- Another topic counts only if it has had a consumer of this one, under any of the consumer's names.
    WHERE (topic_name = its_topic OR topic_name IN (
             SELECT value FROM twinbox_name WHERE setting = 'topic.name' AND used_by IN (
               TABLE consumer UNION SELECT other.value FROM twinbox_name AS own JOIN twinbox_name AS other USING (setting, used_by)
                                    WHERE setting = 'twinbox.consumer' AND own.value IN (TABLE consumer))))
      AND (topic_name, source) <> (its_topic, its_source)
      -- The rows of other tables may be equal by coincidence, so skip their query if it runs beside this one. With the same tables, that would
      -- look like a rename that was rolled back.
      AND (is_same_data OR NOT EXISTS (SELECT FROM produce_run WHERE (topic_name, source) = (w.topic_name, w.source)
                                         AND started_at >= (SELECT min(started_at) FROM produce_run WHERE (topic_name, source) = (its_topic, its_source))))
  )
  SELECT twinbox_refuse(format(
    'This run has rows that were already emitted to the topic %s with the source %s, and would be applied again. Set twinbox.produce.from=%s to begin where that query has stopped (docs/change-a-running-system.md#change-a-name). If this error remains, the query reads older rows too: for a DATE column, set the next midnight, and otherwise exclude the old rows in query.sql%s',
    topic_name, source, unread, CASE WHEN NOT is_same_data THEN '. Only if that name is still in use beside this one, repeat the run after its next run'
                                     ELSE '. Only if both queries are meant to emit these rows, add a field to the payload that tells their events apart' END)) IS NULL
  FROM earlier
  WHERE EXISTS (SELECT FROM unnest(topics, event_keys, hashes, watermarks) AS row (topic, key, hash, watermark),
                            produce_known(outbox_event_id(coalesce(nullif(topic, its_topic), topic_name), source, key))
                -- The keys of another source may match by coincidence, and a newer row with another payload may be a correction.
                WHERE known_hash = hash OR known_hash IS NOT NULL AND source = its_source AND (watermark < CAST(unread AS timestamptz)) IS NOT FALSE)
  ORDER BY unread DESC
$$;


--
-- Name: FUNCTION produce_refuse_early_start(its_topic text, its_source text, topics text[], event_keys text[], hashes bytea[], watermarks timestamp with time zone[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_refuse_early_start(its_topic text, its_source text, topics text[], event_keys text[], hashes bytea[], watermarks timestamp with time zone[]) IS 'Fails if a run would repeat rows because twinbox.produce.from is too early after a rename or its rollback, and otherwise returns NULL.';


--
-- Name: produce_set_watermark(text, text, timestamp with time zone, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_set_watermark(topic text, source text, watermark timestamp with time zone, reason text) RETURNS timestamp with time zone
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
BEGIN
  IF watermark > now() THEN
    RAISE EXCEPTION '% is in the future. Rows before it would never be read.', watermark USING ERRCODE = 'invalid_parameter_value';
  END IF;
  -- A run in progress notices that the watermark has moved, and leaves it alone.
  UPDATE produce_watermark AS w
  SET watermark = produce_set_watermark.watermark,
      updated_at = clock_timestamp()
  WHERE w.topic_name = topic
    AND w.source = produce_set_watermark.source
    AND w.until IS NULL;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'Source % of topic % has no watermark yet. Its first run starts at twinbox.produce.from.', source, topic
      USING ERRCODE = 'no_data_found';
  END IF;
  PERFORM twinbox_audit_add('produce_set_watermark', reason, ARRAY[topic, source, CAST(watermark AS text)]);
  RETURN watermark;
END
$$;


--
-- Name: FUNCTION produce_set_watermark(topic text, source text, watermark timestamp with time zone, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_set_watermark(topic text, source text, watermark timestamp with time zone, reason text) IS 'Sets the watermark from which the next run of a source reads. Events that have already been emitted are not emitted again.';


--
-- Name: produce_similar_topics(text, text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_similar_topics(its_topic text, its_source text, query_hash text, its_tables text[]) RETURNS TABLE(name text, has_known_tables boolean)
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT produce_recall_names(its_topic, its_source, query_hash);

  WITH other AS (
    SELECT value AS name,
           -- Versions up to 0.6.0 record no tables, and those of another source say nothing about this one.
           EXISTS (
             SELECT FROM produce_table
             WHERE topic_name = value
               AND (source = its_source OR NOT EXISTS (SELECT FROM produce_watermark WHERE topic_name = value AND source = its_source))
           ) AS has_known_tables,
           EXISTS (
             SELECT FROM produce_table, unnest(its_tables) AS given, lower(given) AS own
             WHERE topic_name = value
               AND (table_name = own
                    OR table_name LIKE '%*' AND starts_with(own, rtrim(table_name, '*'))
                    OR own LIKE '%*' AND starts_with(table_name, rtrim(own, '*')))
           ) AS shares_table
    FROM twinbox_name
    WHERE setting = 'query.sql' AND used_by = query_hash AND value <> its_topic
  ),
  suspect AS (
    SELECT name, has_known_tables FROM other WHERE shares_table OR NOT has_known_tables OR cardinality(its_tables) = 0
  ),
  allowed AS (
    INSERT INTO twinbox_name
    SELECT 'query.sql', query_hash, its_topic WHERE EXISTS (TABLE other) AND NOT EXISTS (TABLE suspect)
    ON CONFLICT DO NOTHING
  )
  SELECT * FROM suspect ORDER BY name
$$;


--
-- Name: FUNCTION produce_similar_topics(its_topic text, its_source text, query_hash text, its_tables text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_similar_topics(its_topic text, its_source text, query_hash text, its_tables text[]) IS 'Returns possible former names of a topic, to detect a rename. These are topics with the same query or source name that may read the same BigQuery tables. If there are none, registers the query for this topic. Call this function before twinbox_use_names.';


--
-- Name: produce_since(timestamp with time zone, timestamp with time zone, interval); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_since(beginning timestamp with time zone, watermark timestamp with time zone, lookback interval) RETURNS timestamp with time zone
    LANGUAGE sql IMMUTABLE
    RETURN GREATEST(beginning, (((watermark AT TIME ZONE 'UTC'::text) - lookback) AT TIME ZONE 'UTC'::text));


--
-- Name: FUNCTION produce_since(beginning timestamp with time zone, watermark timestamp with time zone, lookback interval); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_since(beginning timestamp with time zone, watermark timestamp with time zone, lookback interval) IS 'Returns the time from which a run reads: the watermark minus the lookback, but no earlier than the configured beginning.';


--
-- Name: produce_try_names(text, text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.produce_try_names(its_topic text, its_source text, query_hash text, its_tables text[]) RETURNS TABLE(setting text, used_by text, value text, known text)
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
BEGIN
  PERFORM FROM produce_similar_topics(its_topic, its_source, query_hash, its_tables);
  RETURN QUERY SELECT * FROM twinbox_use_names('{twinbox.source,query.sql}', ARRAY[its_topic, query_hash], ARRAY[its_source, its_topic]);
  RAISE SQLSTATE 'TWUND';
EXCEPTION WHEN SQLSTATE 'TWUND' THEN
END
$$;


--
-- Name: FUNCTION produce_try_names(its_topic text, its_source text, query_hash text, its_tables text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.produce_try_names(its_topic text, its_source text, query_hash text, its_tables text[]) IS 'Runs the check for renamed topics and sources without saving anything, and returns the renamed settings. The command `preview` uses it to predict whether `produce` would refuse to start.';


--
-- Name: pubsub_outbox_empty_queue(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.pubsub_outbox_empty_queue() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
BEGIN
  -- Not TRUNCATE, which fails if the statement has named the queue, too.
  DELETE FROM pubsub_outbox_queue;
  RETURN NULL;
END
$$;


--
-- Name: pubsub_outbox_enqueue(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.pubsub_outbox_enqueue() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  refusal   text;
  has_nulls boolean;
BEGIN
  -- Should an invalid event get past this, Pub/Sub rejects it, and it ends as a dead event.
  IF current_setting('twinbox.checked', true) IS DISTINCT FROM 'on' THEN
    SELECT min(outbox_refusal(topic_name, payload, outbox_attributes(attributes), ordering_key)),
           bool_or(attributes <> outbox_attributes(attributes))
    INTO refusal, has_nulls
    FROM inserted;
  END IF;
  IF refusal IS NOT NULL THEN
    RAISE EXCEPTION 'Pub/Sub would reject this event: %', refusal USING ERRCODE = 'check_violation';
  END IF;
  IF has_nulls THEN
    -- Not a join. After many events at once, its plan would read the whole table for each single one.
    UPDATE pubsub_outbox
    SET attributes = outbox_attributes(attributes)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted WHERE attributes <> outbox_attributes(attributes)));
  END IF;
  IF current_setting('twinbox.doubt', true) <> '' THEN
    -- Even if Pub/Sub then rejects the event. Without the attribute, its call could be made twice.
    UPDATE pubsub_outbox
    SET attributes = attributes || CAST(current_setting('twinbox.doubt') AS jsonb)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted));
  END IF;
  IF current_setting('twinbox.trace', true) <> '' THEN
    -- Unless the event has a trace of its own, or would then exceed Pub/Sub's limits.
    UPDATE pubsub_outbox
    SET attributes = attributes || CAST(current_setting('twinbox.trace') AS jsonb)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted))
      AND attributes ->> 'traceparent' IS NULL
      AND outbox_refusal(topic_name, payload, attributes || CAST(current_setting('twinbox.trace') AS jsonb), ordering_key) IS NULL;
  END IF;
  INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key)
  SELECT seq, topic_name, ordering_key
  FROM inserted
  WHERE NOT is_cancelled;
  RETURN NULL;
END
$$;


--
-- Name: pubsub_outbox_keep_queued(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.pubsub_outbox_keep_queued() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
BEGIN
  IF EXISTS (SELECT FROM pubsub_outbox_queue WHERE seq = ANY (ARRAY(SELECT seq FROM deleted))) THEN
    RAISE EXCEPTION 'An event that is waiting to be published cannot be deleted. Run outbox-discard first.' USING ERRCODE = 'foreign_key_violation';
  END IF;
  -- The event keys go with these rows. With its source, an event's id can still be computed from its key.
  INSERT INTO pubsub_outbox_source SELECT DISTINCT topic_name, source FROM deleted ON CONFLICT DO NOTHING;
  RETURN NULL;
END
$$;


--
-- Name: reconcile_accept(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_accept(its_consumer text, its_name text, why text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH accepted AS (
    UPDATE reconcile_result
    SET accepted_at = now()
    WHERE id IN (SELECT id FROM reconcile_open WHERE consumer = its_consumer AND name = its_name)
       OR id IN (SELECT latest FROM reconcile_status() WHERE consumer = its_consumer AND name = its_name) AND findings IS NOT NULL AND accepted_at IS NULL
    RETURNING id, format('%s/%s from %s until %s, result %s', consumer, name, since, until, id) AS difference
  )
  SELECT twinbox_audit_add('reconcile_accept', why, array_agg(difference ORDER BY id DESC))
  FROM accepted
$$;


--
-- Name: FUNCTION reconcile_accept(its_consumer text, its_name text, why text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_accept(its_consumer text, its_name text, why text) IS 'Records that an operator accepts what `reconcile` has found in a pair of totals or, with an empty name, in a folder''s events. Nothing is corrected.';


--
-- Name: reconcile_arrival(text, text, uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_arrival(its_consumer text, key_parts text, event uuid) RETURNS timestamp with time zone
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT coalesce((SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key),
                  (SELECT last_dead_at FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key),
                  CASE WHEN key IS NULL THEN CAST('-infinity' AS timestamptz) END)
  FROM outbox_message_key(key_parts, event) AS key
$$;


--
-- Name: FUNCTION reconcile_arrival(its_consumer text, key_parts text, event uuid); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_arrival(its_consumer text, key_parts text, event uuid) IS 'Returns the time at which a consumer with a custom message key (twinbox.consume.key) applied or last attempted an event. Returns NULL if the event has not arrived, and -infinity if its message key cannot be computed.';


--
-- Name: reconcile_describe(jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_describe(amounts jsonb) RETURNS text
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT string_agg(concat_ws(' ',
           (SELECT string_agg(coalesce(value, 'NULL'), ' ') FROM jsonb_each_text(nullif(a -> 'group', 'null'))), a ->> 'column',
           CASE WHEN CAST(expected AS numeric) = CAST(a ->> 'postgres' AS numeric) THEN a ->> 'postgres'
                ELSE format('%s %s, %s in PostgreSQL', coalesce(expected, 'none'), CASE WHEN a -> 'expected' IS NULL THEN 'in BigQuery' ELSE 'expected' END,
                            coalesce(a ->> 'postgres', 'none')) END), '; ' ORDER BY n)
  FROM jsonb_array_elements(amounts) WITH ORDINALITY AS amount (a, n), coalesce(a ->> 'bigquery', a ->> 'expected') AS expected
$$;


--
-- Name: FUNCTION reconcile_describe(amounts jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_describe(amounts jsonb) IS 'Formats a JSON array of compared amounts from the table reconcile_result as one line.';


--
-- Name: reconcile_describe_first(jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_describe_first(amounts jsonb) RETURNS text
    LANGUAGE sql IMMUTABLE
    AS $_$
  SELECT reconcile_describe(jsonb_path_query_array(amounts, '$[0 to 4]')) || CASE WHEN jsonb_array_length(amounts) > 5 THEN '; and more' ELSE '' END
$_$;


--
-- Name: FUNCTION reconcile_describe_first(amounts jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_describe_first(amounts jsonb) IS 'Formats the first five of a result''s differences as one line, and says if there are more.';


--
-- Name: reconcile_expect(text, text[], boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_expect(its_consumer text, names text[], nightly boolean) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  INSERT INTO reconcile_pair AS p (consumer, name, hash, scheduled_since, removed_at)
  SELECT its_consumer, name, nullif(max(split_part(pair, '/', 2)), ''),
         CASE WHEN nightly AND bool_or(is_there) THEN now() END, CASE WHEN NOT bool_or(is_there) THEN now() END
  FROM (SELECT unnest(CASE WHEN nightly AND names = '{}' THEN '{""}' ELSE names END), true
        UNION SELECT name, false FROM reconcile_pair WHERE consumer = its_consumer
        UNION SELECT name, false FROM reconcile_result WHERE consumer = its_consumer) AS known (pair, is_there),
       split_part(pair, '/', 1) AS name
  GROUP BY name
  ORDER BY name
  ON CONFLICT ON CONSTRAINT reconcile_pair_pkey
  DO UPDATE SET hash = excluded.hash,
                scheduled_since = CASE WHEN excluded.scheduled_since IS NOT NULL
                                       THEN coalesce(CASE WHEN p.removed_at IS NULL THEN p.scheduled_since END, now()) END,
                -- The empty name stands for the folder's events, which a nightly run also checks if there are totals.
                removed_at = CASE WHEN p.name = '' AND nightly AND names <> '{}' THEN p.removed_at ELSE excluded.removed_at END
$$;


--
-- Name: FUNCTION reconcile_expect(its_consumer text, names text[], nightly boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_expect(its_consumer text, names text[], nightly boolean) IS 'Records the names of the totals that `reconcile` compares for a consumer, and whether it does so every night. A name may be followed by a slash and the hash of its deployed files.';


--
-- Name: reconcile_first_keys(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_first_keys(its_consumer text) RETURNS text[]
    LANGUAGE plpgsql STABLE
    SET plan_cache_mode TO 'force_custom_plan'
    SET enable_seqscan TO 'off'
    AS $$
DECLARE
  times CONSTANT timestamptz[] := ARRAY(
    SELECT * FROM (SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer ORDER BY idempotency_key LIMIT 1000) AS sample ORDER BY 1);
  until timestamptz;
  keys  text[];
BEGIN
  FOREACH until IN ARRAY ARRAY[times[1], times[4], times[16], times[100], times[cardinality(times)]] LOOP
    keys := ARRAY(SELECT idempotency_key FROM transactional_inbox WHERE consumer = its_consumer AND created_at <= until ORDER BY created_at LIMIT 1000);
    EXIT WHEN cardinality(keys) = 1000;
  END LOOP;
  RETURN keys;
END
$$;


--
-- Name: FUNCTION reconcile_first_keys(its_consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_first_keys(its_consumer text) IS 'Returns the 1,000 oldest message keys in a consumer''s inbox.';


--
-- Name: reconcile_has_published(text, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_has_published(topic text, until timestamp with time zone) RETURNS boolean
    LANGUAGE sql STABLE STRICT
    SET enable_seqscan TO 'off'
    AS $$ SELECT EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = topic AND done_at < until) $$;


--
-- Name: FUNCTION reconcile_has_published(topic text, until timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_has_published(topic text, until timestamp with time zone) IS 'Returns whether a topic has published or discarded an event before the given time.';


--
-- Name: reconcile_is_accepted(text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_is_accepted(its_consumer text, its_name text, its_findings text[]) RETURNS boolean
    LANGUAGE sql STABLE STRICT
    AS $$
  SELECT its_findings <@ ARRAY(SELECT DISTINCT unnest(findings) FROM reconcile_result WHERE consumer = its_consumer AND name = its_name AND accepted_at IS NOT NULL)
$$;


--
-- Name: FUNCTION reconcile_is_accepted(its_consumer text, its_name text, its_findings text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_is_accepted(its_consumer text, its_name text, its_findings text[]) IS 'Returns whether an operator has accepted all of these findings.';


--
-- Name: reconcile_is_quiet(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_is_quiet() RETURNS boolean
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT NOT EXISTS (TABLE twinbox_pause) AND NOT EXISTS (
    SELECT
    FROM (SELECT DISTINCT value FROM twinbox_name WHERE setting = 'topic.name') AS topic (name),
         twinbox_consumers(topic.name, '', NULL) AS c,
         reconcile_unapplied(topic.name, c.consumer, coalesce(c.key_parts, 'attributes.outbox_id'))
    WHERE NOT stuck AND c.consumer NOT IN (SELECT name FROM twinbox_part WHERE part = 'consume' AND is_retired))
$$;


--
-- Name: FUNCTION reconcile_is_quiet(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_is_quiet() IS 'Returns whether nothing in this database is paused, and no event is on its way to any of its consumers.';


--
-- Name: reconcile_not_received(text, text, text, timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_not_received(its_topic text, its_consumer text, key_parts text, since timestamp with time zone, until timestamp with time zone) RETURNS SETOF uuid
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT id
  FROM (SELECT id, inbox_message_key(key_parts, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', id) AS json), d.message_id)
        FROM pubsub_outbox_done AS d
        JOIN pubsub_outbox AS o USING (id)
        WHERE d.topic_name = its_topic AND d.message_id IS NOT NULL AND d.done_at >= since AND d.done_at < until
        OFFSET 0) AS event (id, key)
  WHERE key IS NOT NULL AND NOT inbox_knows(its_consumer, key)
$$;


--
-- Name: FUNCTION reconcile_not_received(its_topic text, its_consumer text, key_parts text, since timestamp with time zone, until timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_not_received(its_topic text, its_consumer text, key_parts text, since timestamp with time zone, until timestamp with time zone) IS 'Returns the published events that a consumer with a custom message key has not received. It cannot tell for events whose payload was deleted.';


--
-- Name: reconcile_record(jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_record(comparison jsonb) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  r reconcile_result := jsonb_populate_record(CAST(NULL AS reconcile_result), comparison);
BEGIN
  IF EXISTS (SELECT FROM reconcile_pair WHERE (consumer, name) = (r.consumer, r.name) AND hash <> comparison ->> 'hash') THEN
    IF r.result <> 'different' OR reconcile_is_accepted(r.consumer, r.name, r.findings) THEN
      r := jsonb_populate_record(r, '{"result": "not final", "scheduled": false, "is_excused": false, "findings": null}');
      r.reason := 'The totals of this run were not the deployed ones. If they should be, deploy them, and run reconcile again.';
    END IF;
  ELSIF comparison ? 'unequal' THEN
    PERFORM reconcile_remember(r, ARRAY(SELECT CAST(jsonb_array_elements(comparison -> 'unequal') AS bigint)));
  END IF;
  -- A run by hand may have read other rows than the deployment does, for example with an edited query or other settings.
  r.is_advisory := NOT r.scheduled AND comparison -> 'is_deployed' IS DISTINCT FROM 'true' AND (
    EXISTS (SELECT FROM reconcile_pair WHERE consumer = r.consumer AND scheduled_since IS NOT NULL)
    OR EXISTS (SELECT FROM reconcile_result WHERE consumer = r.consumer AND scheduled AND checked_at > now() - interval '50 hours')
    OR EXISTS (SELECT FROM twinbox_served WHERE job = 'reconcile' AND name = r.consumer));

  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, period, result, reason, groups, differing, differing_amounts, totals, examples, bytes_billed,
     origin, unsettled, left_out, stuck_since, findings, first_lost_at, unread_since, is_excused, is_advisory, accepted_at)
  VALUES (r.topic_name, r.consumer, r.name, r.scheduled, r.since, r.until, r.period, r.result, r.reason, r.groups, r.differing, r.differing_amounts,
          r.totals, r.examples, r.bytes_billed, r.origin, coalesce(r.unsettled, 0), coalesce(r.left_out, '[]'), r.stuck_since, r.findings,
          r.first_lost_at, r.unread_since, r.is_excused, r.is_advisory, CASE WHEN reconcile_is_accepted(r.consumer, r.name, r.findings) THEN now() END);

  UPDATE reconcile_result
  SET may_be_open = false
  WHERE may_be_open AND consumer = r.consumer AND id NOT IN (SELECT id FROM reconcile_open);
END
$$;


--
-- Name: FUNCTION reconcile_record(comparison jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_record(comparison jsonb) IS 'Adds a row to reconcile_result. The row counts as accepted if an operator has accepted the same findings before. Totals whose hash is not that of the deployed ones can only report a new difference. Any other result of theirs is stored as not final, so that it ends no alarm.';


--
-- Name: reconcile_result; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.reconcile_result (
    id bigint NOT NULL,
    topic_name text NOT NULL COLLATE pg_catalog."C",
    consumer text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    scheduled boolean NOT NULL,
    checked_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    since timestamp with time zone NOT NULL,
    until timestamp with time zone NOT NULL,
    result text NOT NULL,
    reason text,
    groups bigint NOT NULL,
    differing bigint NOT NULL,
    totals jsonb NOT NULL,
    examples jsonb NOT NULL,
    bytes_billed bigint NOT NULL,
    origin timestamp with time zone,
    unsettled bigint DEFAULT 0 NOT NULL,
    accepted_at timestamp with time zone,
    findings text[],
    first_lost_at timestamp with time zone,
    is_excused boolean,
    may_be_open boolean DEFAULT true NOT NULL,
    unread_since timestamp with time zone,
    period jsonb,
    differing_amounts bigint,
    left_out jsonb DEFAULT '[]'::jsonb NOT NULL,
    stuck_since timestamp with time zone,
    is_advisory boolean DEFAULT false NOT NULL,
    CONSTRAINT reconcile_result_known CHECK ((result = ANY (ARRAY['balanced'::text, 'different'::text, 'not final'::text, 'nothing compared'::text, 'failed'::text])))
);


--
-- Name: TABLE reconcile_result; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.reconcile_result IS 'Each comparison of a consumer''s amounts with BigQuery''s, by the command reconcile.';


--
-- Name: COLUMN reconcile_result.name; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.name IS 'That of the pair of files NAME.totals.bigquery.sql and NAME.totals.postgres.sql.';


--
-- Name: COLUMN reconcile_result.reason; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.reason IS 'Why there is no verdict, or what may explain a difference.';


--
-- Name: COLUMN reconcile_result.differing; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.differing IS 'How many of the groups differ.';


--
-- Name: COLUMN reconcile_result.totals; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.totals IS 'The sums over all groups, by currency if there is such a column: [{"group": {"currency": "EUR"}, "column": "total", "bigquery": "100.00", "postgres": "10.00", "difference": "-90.00"}].';


--
-- Name: COLUMN reconcile_result.examples; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.examples IS 'The first differences, in the form of totals. A side that does not have the group is null. Groups may name people, so maintain removes them after 35 days.';


--
-- Name: COLUMN reconcile_result.origin; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.origin IS 'When the topic or the consumer started, whichever is later. Earlier rows need not be covered.';


--
-- Name: COLUMN reconcile_result.unsettled; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.unsettled IS 'How many groups were left out, because their newest rows were still on their way.';


--
-- Name: COLUMN reconcile_result.accepted_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.accepted_at IS 'When an operator accepted the difference, or a nightly run of 0.6.0 closed it.';


--
-- Name: COLUMN reconcile_result.findings; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.findings IS 'Hashes of what is wrong, by which a later run recognises what an operator has accepted.';


--
-- Name: COLUMN reconcile_result.first_lost_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.first_lost_at IS 'When the oldest lost event was published.';


--
-- Name: COLUMN reconcile_result.is_excused; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.is_excused IS 'Whether the lack of a verdict is no reason for an alarm, for example because nothing was due yet. NULL if 0.9.0 or earlier has recorded the result.';


--
-- Name: COLUMN reconcile_result.may_be_open; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.may_be_open IS 'False once the result is known not to be in reconcile_open, so that the view need not read it again.';


--
-- Name: COLUMN reconcile_result.unread_since; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.unread_since IS 'The oldest unread row that the nightly run of a query with a schedule has found, or infinity if there was none.';


--
-- Name: COLUMN reconcile_result.period; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.period IS 'What the totals have covered, which is more than since and until if they do not filter by them. NULL if 0.12.0 or earlier has recorded the result.';


--
-- Name: COLUMN reconcile_result.differing_amounts; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.differing_amounts IS 'How many amounts differ. A group has one for each column.';


--
-- Name: COLUMN reconcile_result.left_out; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.left_out IS 'The first amounts of the groups that were left out. They have the form of examples, and are removed with them.';


--
-- Name: COLUMN reconcile_result.stuck_since; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.stuck_since IS 'Set if a group was left out for the third night in a row. It is the time of the first night.';


--
-- Name: COLUMN reconcile_result.is_advisory; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_result.is_advisory IS 'True for a run by hand, where there are nightly or requested runs. It can raise an alarm, but ends none.';


--
-- Name: reconcile_remember(public.reconcile_result, bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_remember(r public.reconcile_result, hashes bigint[]) RETURNS void
    LANGUAGE sql
    AS $$
  -- A run by hand may cover another time range, so only a nightly run forgets groups.
  DELETE FROM reconcile_unequal
  WHERE r.scheduled AND (consumer, name) = (r.consumer, r.name) AND NOT EXISTS (SELECT FROM unnest(hashes) AS hash WHERE hash = group_hash);

  INSERT INTO reconcile_unequal (consumer, name, group_hash)
  SELECT r.consumer, r.name, unnest(hashes)
  ON CONFLICT DO NOTHING;

  -- The nights that have left out such a group have confirmed nothing after all, which makes the comparison overdue.
  UPDATE reconcile_result
  SET is_excused = false
  WHERE r.scheduled AND (consumer, name) = (r.consumer, r.name) AND checked_at >= r.stuck_since AND result = 'not final' AND is_excused;
$$;


--
-- Name: FUNCTION reconcile_remember(r public.reconcile_result, hashes bigint[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_remember(r public.reconcile_result, hashes bigint[]) IS 'Remembers which groups a comparison has not found equal, so that a later one notices a group that stays left out.';


--
-- Name: reconcile_report(bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_report(its_id bigint) RETURNS json
    LANGUAGE sql STABLE STRICT
    AS $$
  WITH r AS (
    SELECT * FROM reconcile_result WHERE id = its_id
  ),
  -- A result is accepted without an entry in the audit trail if an earlier one had the same findings.
  acceptance AS (
    SELECT a.id, a.who, a.at, a.reason, o.examples, r.accepted_at IS NOT NULL AND (o.id = r.id OR o.findings && r.findings) AS is_whole
    FROM r
    JOIN reconcile_result AS o USING (consumer, name)
    JOIN twinbox_audit AS a ON a.at = o.accepted_at AND a.action = 'reconcile_accept'
    WHERE r.result <> 'balanced' AND (o.since = r.since OR o.findings && r.findings)
  ),
  difference AS (
    SELECT n, amount, (SELECT min(id) FROM acceptance WHERE is_whole OR examples @> jsonb_build_array(amount)) AS repair
    FROM r, jsonb_array_elements(r.examples) WITH ORDINALITY AS listed (amount, n)
  )
  SELECT json_build_object(
    'number', id, 'topic', topic_name, 'consumer', consumer, 'name', name, 'checked_at', checked_at, 'scheduled', scheduled, 'result', result,
    'reason', reason, 'period', coalesce(period, jsonb_build_object('from', since, 'until', until)), 'groups', groups, 'totals', totals,
    'differing_groups', differing, 'differing_amounts', differing_amounts,
    'differences', ARRAY(SELECT amount || jsonb_build_object('accepted_in', repair) FROM difference ORDER BY n),
    -- 0.12.0 and earlier have not counted the amounts, and have stored ten.
    'differences_complete', differing = 0 OR coalesce(jsonb_array_length(examples) = differing_amounts, jsonb_array_length(examples) BETWEEN 1 AND 9),
    'left_out_groups', CASE WHEN name <> '' THEN unsettled ELSE 0 END, 'left_out', left_out, 'accepted_at', accepted_at,
    'acceptances', ARRAY(SELECT DISTINCT ON (a.id) json_build_object('repair', a.id, 'who', who, 'at', at, 'reason', a.reason)
                         FROM acceptance AS a
                         WHERE is_whole OR a.id IN (SELECT repair FROM difference)
                         ORDER BY a.id))
  FROM r
$$;


--
-- Name: FUNCTION reconcile_report(its_id bigint); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_report(its_id bigint) IS 'Returns a row of reconcile_result as the data of its report. Amounts are strings, because many JSON parsers would round a number.';


--
-- Name: reconcile_status(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_status() RETURNS TABLE(consumer text, name text, state text, verdict bigint, latest bigint, balanced_at timestamp with time zone, unconfirmed_since timestamp with time zone)
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH RECURSIVE compared AS (
    -- Jump from one name to the next, which takes one index lookup each instead of a scan of all results.
    (SELECT consumer, name FROM reconcile_result ORDER BY 1, 2 LIMIT 1)
    UNION ALL
    SELECT next.* FROM compared AS c, LATERAL (SELECT consumer, name FROM reconcile_result WHERE (consumer, name) > (c.consumer, c.name) ORDER BY 1, 2 LIMIT 1) AS next
  )
  SELECT p.consumer, p.name,
         CASE WHEN open.id IS NOT NULL THEN CASE WHEN p.name = '' THEN 'failed' ELSE 'different' END
              -- A comparison is overdue after two days, plus two hours for the run. The alert TwinboxReconcileOverdue has the same limit.
              WHEN unconfirmed.since < now() - interval '50 hours' THEN 'overdue'
              WHEN counted.result = 'failed' AND counted.accepted_at IS NULL THEN
                -- After a good night, a failure counts only when `serve` has used up its attempts (sql/ticks/claim.sql).
                CASE WHEN unconfirmed.since > now() - interval '30 hours'
                      AND EXISTS (SELECT FROM twinbox_tick AS t WHERE job = 'reconcile' AND t.name = p.consumer AND (attempts IN (1, 2) OR attempts = 3 AND leased_until > now()))
                     THEN 'retrying' ELSE 'failed' END
              WHEN coalesce(latest.accepted_at, counted.accepted_at) IS NOT NULL THEN 'accepted'
              ELSE coalesce(nullif(latest.result, 'failed'), counted.result, 'not compared yet') END,
         coalesce(open.id, balanced.id), latest.id, balanced.checked_at, unconfirmed.since
  FROM (reconcile_pair FULL JOIN compared USING (consumer, name)) AS p
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result WHERE consumer = p.consumer AND name = p.name ORDER BY checked_at DESC LIMIT 1) AS latest ON true
  -- A run by hand counts only if it has a verdict, because it may have failed for lack of a person's permissions or settings.
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result
                     WHERE consumer = p.consumer AND name = p.name AND NOT is_advisory AND (scheduled OR result IN ('balanced', 'different') OR name = '')
                     ORDER BY checked_at DESC LIMIT 1) AS counted ON true
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result WHERE consumer = p.consumer AND name = p.name AND result = 'balanced'
                     ORDER BY checked_at DESC LIMIT 1) AS balanced ON true
  CROSS JOIN LATERAL (SELECT max(checked_at) FROM reconcile_result
                      WHERE consumer = p.consumer AND name = p.name AND scheduled AND (result = 'balanced' OR is_excused OR accepted_at IS NOT NULL)) AS confirmed (at)
  LEFT JOIN (SELECT DISTINCT ON (consumer, name) * FROM reconcile_open ORDER BY consumer, name, checked_at DESC) AS open ON (open.consumer, open.name) = (p.consumer, p.name)
  CROSS JOIN LATERAL (SELECT CASE WHEN p.scheduled_since IS NOT NULL THEN greatest(p.scheduled_since, confirmed.at) END) AS unconfirmed (since)
  WHERE p.removed_at IS NULL OR latest.checked_at > p.removed_at OR p.name = '' AND open.id IS NOT NULL
$$;


--
-- Name: FUNCTION reconcile_status(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_status() IS 'Returns the state of each comparison of totals that `reconcile` makes, such as ''different'' or ''overdue''. "verdict" is the id of the newest result that is unresolved. If there is none, it is the id of the newest result whose totals matched.';


--
-- Name: reconcile_unapplied(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.reconcile_unapplied(its_topic text, its_consumer text, key_parts text) RETURNS TABLE(created_at timestamp with time zone, stuck boolean)
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT o.created_at, bool_or(q.due_at = 'infinity' OR q.attempts >= 3) OVER (PARTITION BY coalesce('key:' || q.ordering_key, CAST(seq AS text)))
  FROM pubsub_outbox_queue AS q
  JOIN pubsub_outbox AS o USING (seq)
  WHERE q.topic_name = its_topic
  UNION ALL
  SELECT greatest(due_at, scheduled_at), false FROM pubsub_outbox_scheduled WHERE topic_name = its_topic AND due_at <= now()
  UNION ALL
  -- After 15 minutes, an event counts as lost.
  SELECT o.created_at, false
  FROM pubsub_outbox_done AS d
  JOIN pubsub_outbox AS o USING (id)
  CROSS JOIN LATERAL (
    SELECT CASE key_parts
             WHEN 'attributes.outbox_id' THEN CAST(id AS text)
             ELSE inbox_message_key(key_parts, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', id) AS json), d.message_id)
           END AS key
    OFFSET 0) AS message
  WHERE d.topic_name = its_topic AND d.message_id IS NOT NULL AND d.done_at > now() - interval '15 minutes'
    AND message.key IS NOT NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = message.key)
    AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || message.key)
  UNION ALL
  -- An event of another database may have waited there before it was published.
  SELECT coalesce(o.created_at, coalesce(l.published_at, l.last_dead_at) - interval '1 hour'),
         bool_or(l.due_at IS NOT NULL AND NOT l.replay AND (l.due_at = 'infinity' OR l.failures >= 3))
           OVER (PARTITION BY coalesce('key:' || l.ordering_key, CAST(l.id AS text)))
  FROM transactional_inbox_dead_letter AS l
  LEFT JOIN pubsub_outbox AS o ON o.id = inbox_event_id(l.attributes)
  WHERE l.consumer = its_consumer AND l.discarded_at IS NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = l.idempotency_key);
$$;


--
-- Name: FUNCTION reconcile_unapplied(its_topic text, its_consumer text, key_parts text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.reconcile_unapplied(its_topic text, its_consumer text, key_parts text) IS 'Returns the events that a consumer has not applied yet. "stuck" is true if an event has failed three times or is no longer retried. All other events with its ordering key are then stuck too.';


--
-- Name: twinbox_accept_name(text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_accept_name(its_setting text, its_user text, its_value text, reason text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  copies   bigint := (SELECT count(*) FROM twinbox_copies(its_user, its_value) WHERE its_setting = 'topic.name');
  accepted text[];
  old_name text;
BEGIN
  IF copies > 0 THEN
    RAISE EXCEPTION 'produce has emitted events again under the name %, and % would apply % of them a second time', its_value, its_user, copies
      USING HINT = 'Erase these copies first: see docs/change-a-running-system.md#change-a-name.';
  END IF;
  INSERT INTO twinbox_name
  SELECT its_setting, its_user, its_value
  WHERE EXISTS (SELECT FROM twinbox_name WHERE setting = its_setting AND used_by = its_user)
  ON CONFLICT DO NOTHING
  RETURNING ARRAY[format('%s=%s for %s', setting, value, used_by)] INTO accepted;
  IF accepted IS NOT NULL AND its_setting = 'topic.name' THEN
    SELECT value INTO old_name
    FROM twinbox_name
    WHERE setting = its_setting AND used_by = its_user AND value <> its_value AND outbox_count_unpublished(value) > 0;
    IF FOUND THEN
      RAISE EXCEPTION 'The topic % still has scheduled or unpublished events (%), which % would never get under the name %',
        old_name, outbox_count_unpublished(old_name), its_user, its_value
        USING HINT = format('Keep the old name until they are published, or emit them under the new name and discard the old ones. '
                            '`overview --topic=%s` counts them. See docs/change-a-running-system.md#rename-a-topic-that-has-unpublished-events.', old_name);
    END IF;
  ELSIF accepted IS NOT NULL AND its_setting = 'twinbox.consumer' THEN
    -- Link topics that have unpublished events to the consumer's new name. The check for renamed topics above finds them by consumer name, so it
    -- would otherwise miss a topic that is renamed together with its consumer.
    INSERT INTO twinbox_name
    SELECT setting, its_value, value
    FROM twinbox_name
    WHERE setting = 'topic.name'
      AND used_by IN (SELECT value FROM twinbox_name WHERE setting = its_setting AND used_by = its_user)
      AND outbox_count_unpublished(value) > 0
    ON CONFLICT DO NOTHING;
  END IF;
  RETURN twinbox_audit_add('accept_name', reason, accepted);
END
$$;


--
-- Name: FUNCTION twinbox_accept_name(its_setting text, its_user text, its_value text, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_accept_name(its_setting text, its_user text, its_value text, reason text) IS 'Accepts a rename, by recording another allowed value for a setting such as topic.name or twinbox.consumer.';


--
-- Name: twinbox_allow_emit(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_allow_emit(grantee text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'public', 'pg_temp'
    AS $$
BEGIN
  IF NOT has_schema_privilege(grantee, current_schema(), 'USAGE') THEN
    EXECUTE format('GRANT USAGE ON SCHEMA %I TO %I', current_schema(), grantee);
  END IF;
  EXECUTE (SELECT format('GRANT EXECUTE ON FUNCTION %s TO %I', string_agg(CAST(CAST(oid AS regprocedure) AS text), ', '), grantee)
           FROM pg_proc
           WHERE pronamespace = CAST(quote_ident(current_schema()) AS regnamespace) AND proname IN ('outbox_put', 'outbox_schedule', 'outbox_cancel'));
END
$$;


--
-- Name: FUNCTION twinbox_allow_emit(grantee text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_allow_emit(grantee text) IS 'Lets a database user emit, schedule and cancel events without the role twinbox_emit. Call it as the owner of Twinbox''s tables.';


--
-- Name: twinbox_audit_add(text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_audit_add(action text, reason text, ids text[]) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
BEGIN
  IF coalesce(btrim(reason), '') = '' THEN
    RAISE EXCEPTION 'A reason is required. It is kept in twinbox_audit.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF octet_length(reason) > 10000 OR octet_length(action) > 1000 THEN
    RAISE EXCEPTION 'A reason may have at most 10000 bytes, and the name of an action 1000.' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  IF ids IS NULL THEN
    RETURN 0;
  END IF;
  INSERT INTO twinbox_audit (action, reason, ids)
  VALUES (action, btrim(reason), ids);
  RETURN cardinality(ids);
END
$$;


--
-- Name: FUNCTION twinbox_audit_add(action text, reason text, ids text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_audit_add(action text, reason text, ids text[]) IS 'Records a repair in the audit trail, and returns the number of ids. Every repair function calls twinbox_audit_add.';


--
-- Name: twinbox_audit_describe(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_audit_describe() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public', 'pg_temp'
    AS $_$
DECLARE
  stored CONSTANT text[] := twinbox_audit_stored(new.action, new.ids);
BEGIN
  IF stored <> '{}' THEN
    SELECT string_agg(DISTINCT consumer, ', '), array_remove(array_agg(idempotency_key), NULL), array_agg(consumer ORDER BY n),
           array_agg(CASE WHEN CAST(event AS text) = idempotency_key OR outbox_origin(event) IS NULL THEN coalesce(idempotency_key, 'stored:' || given)
                          ELSE CAST(event AS text) END ORDER BY n)
    INTO new.name, new.keys, new.consumers, new.events
    FROM unnest(stored) WITH ORDINALITY AS list (given, n)
    LEFT JOIN LATERAL (SELECT consumer, idempotency_key, inbox_event_id(attributes) AS event
                       FROM transactional_inbox_dead_letter WHERE id = CAST(substring(given FROM '^[0-9]{1,18}$') AS bigint) OFFSET 0) AS l ON true;
  ELSIF new.action IN ('pause', 'resume', 'retire', 'request_run', 'stop_route', 'start_route') THEN
    new.name := substring(new.ids[1] FROM ' (.*)');
  ELSE
    new.name := coalesce((SELECT topic_name FROM pubsub_outbox WHERE id = twinbox_uuid(new.ids[1])),
                         (SELECT topic_name FROM pubsub_outbox_done WHERE id = twinbox_uuid(new.ids[1])));
  END IF;
  RETURN new;
END
$_$;


--
-- Name: twinbox_audit_stored(text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_audit_stored(action text, ids text[]) RETURNS text[]
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN (action = ANY (ARRAY['inbox_replay'::text, 'inbox_discard'::text, 'call_answer'::text, 'call_repeat'::text, 'call_never_made'::text, 'call_same_account'::text])) THEN ids WHEN (action = 'inbox_assign_key'::text) THEN (ids)[1:1] ELSE '{}'::text[] END;


--
-- Name: FUNCTION twinbox_audit_stored(action text, ids text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_audit_stored(action text, ids text[]) IS 'Returns those ids of an entry in the audit trail that are ids of stored messages. They come first, and the others may be numeric keys.';


--
-- Name: twinbox_begin_restore(timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_begin_restore(its_backup timestamp with time zone, stopped timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT pg_advisory_xact_lock(hashtextextended('twinbox_restore', 0));
  -- No data from before intact_until was lost. Add 15 seconds to its_backup, because that is only the time of the last heartbeat before the backup.
  INSERT INTO twinbox_restore (backup, doubt_until, intact_until)
  VALUES (its_backup, coalesce(stopped, now()),
          (SELECT least(held_at, its_backup + interval '15 seconds', (SELECT min(called_at) FROM transactional_inbox_call WHERE open_calls > 0)) FROM twinbox_hold))
  ON CONFLICT DO NOTHING;
  UPDATE pubsub_outbox
  -- An event from the time of an earlier restore keeps that restore's earlier time.
  SET attributes = attributes || outbox_doubt(its_backup) || outbox_add_doubt('{}', created_at)
  WHERE (stopped IS NULL OR EXISTS (TABLE twinbox_hold))
    AND seq IN (SELECT seq FROM pubsub_outbox_queue
                UNION SELECT seq FROM pubsub_outbox WHERE created_at > its_backup
                -- Mark discarded events as possible duplicates too, because an operator may have republished them after the backup.
                UNION SELECT seq FROM pubsub_outbox WHERE id IN (SELECT twinbox_uuid(unnest(ids)) FROM twinbox_audit WHERE action = 'outbox_discard'))
    AND attributes ->> 'outbox_doubt' IS NULL;
  UPDATE pubsub_outbox_scheduled
  SET attributes = outbox_doubt(its_backup) || attributes
  -- Events scheduled after the inbox was last used may repeat events that the restore erased, so mark them as possible duplicates. For events
  -- scheduled earlier, outbox_scheduled_doubt does this when they fall due.
  WHERE stopped IS NOT NULL AND EXISTS (TABLE twinbox_hold) AND scheduled_at > stopped;
  SELECT coalesce(stopped, now());
$$;


--
-- Name: FUNCTION twinbox_begin_restore(its_backup timestamp with time zone, stopped timestamp with time zone); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_begin_restore(its_backup timestamp with time zone, stopped timestamp with time zone) IS 'Records a restore, and marks events that may have been published since the backup as possible duplicates (attribute outbox_doubt). Returns the end of the period whose data was lost, which is "stopped" or, if that is NULL, the current time. Pass "stopped", the time at which the old database was last used, only if the inbox was restored without the outbox.';


--
-- Name: twinbox_check_address(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_check_address(its_address text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  known text[];
BEGIN
  INSERT INTO twinbox_database DEFAULT VALUES ON CONFLICT ON CONSTRAINT twinbox_database_pkey DO NOTHING;
  SELECT addresses INTO known FROM twinbox_database FOR UPDATE;
  IF its_address <> ALL (known) THEN
    -- A snapshot has the heartbeats of the original's processes, but they are from before its server started.
    IF known <> '{}' AND NOT EXISTS (SELECT FROM twinbox_process
                                     WHERE beat IS NOT NULL AND seen_at > greatest(pg_postmaster_start_time(), now() - interval '1 minute')) THEN
      PERFORM twinbox_check_database(NULL, NULL, 'copy');
    END IF;
    UPDATE twinbox_database SET addresses = addresses || its_address;
  END IF;
END
$$;


--
-- Name: FUNCTION twinbox_check_address(its_address text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_check_address(its_address text) IS 'Records the address at which serve has reached the database. A new address puts the database on hold, because it may be a snapshot, unless another process is running here. Must run before the caller''s first heartbeat.';


--
-- Name: twinbox_check_database(text, uuid, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_check_database(its_instance text, its_process uuid, finding text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  here  CONSTANT record := twinbox_server();
  seen  CONSTANT timestamptz := (SELECT seen_at FROM twinbox_process WHERE id = its_process);
  known twinbox_database;
  signs text[];
BEGIN
  -- This fails on a half-loaded database dump, because the named primary key is created only after the data is loaded.
  INSERT INTO twinbox_database DEFAULT VALUES ON CONFLICT ON CONSTRAINT twinbox_database_pkey DO NOTHING;
  SELECT * INTO known FROM twinbox_database FOR UPDATE;
  signs := array_remove(ARRAY[
    CASE WHEN its_instance <> known.instance OR here.server <> known.server OR twinbox_tables() <> known.tables THEN 'copy' END,
    CASE WHEN here.timeline <> known.timeline THEN 'timeline' END,
    nullif(finding, 'lost nothing')], NULL);
  IF signs <> '{}' THEN
    -- Estimate the backup's time from this process's last heartbeat in the restored data. Do not rely on active_at, because another process may
    -- have updated it since the restore.
    IF known.held_at IS NULL AND signs <@ ARRAY['lost work', 'lost heartbeat', 'operator'] THEN
      known.active_at := coalesce(seen, CASE WHEN its_process IS NOT NULL AND known.active_at < pg_postmaster_start_time() THEN known.active_at END);
    END IF;
    known.cause := (SELECT sign FROM unnest(ARRAY['lost work', 'copy', 'lost heartbeat', 'operator', 'timeline']) AS sign WHERE sign = ANY (signs || known.cause) LIMIT 1);
    -- Every process that reconnects reports the same restore, so change held_at only if there are signs of a new restore.
    known.held_at := CASE WHEN known.held_at IS NULL OR signs && ARRAY['copy', 'timeline'] THEN now() ELSE known.held_at END;
    known.released := '{}';
  END IF;
  -- Resume work if the suspected restore was only a failover. Both start a new WAL timeline, so rely on a process that was running at the time to
  -- confirm that none of its commits were lost.
  IF known.cause = 'timeline' AND finding = 'lost nothing' AND seen BETWEEN known.active_at - interval '15 seconds' AND known.held_at THEN
    known.held_at := NULL;
    known.cause := NULL;
  END IF;
  UPDATE twinbox_database
  SET (held_at, cause, released, tables, server, timeline) = (known.held_at, known.cause, known.released, twinbox_tables(), here.server, here.timeline),
      -- A restore may have moved the database to another Cloud SQL instance. If the new name is unknown, clear the old one, so that the next
      -- process does not mistake the changed name for a second restore. The same goes for its address.
      instance = coalesce(its_instance, CASE WHEN signs = '{}' OR known.held_at IS NULL THEN instance END),
      addresses = CASE WHEN signs = '{}' OR its_process IS NOT NULL THEN addresses ELSE '{}' END,
      active_at = CASE WHEN known.held_at IS NULL AND its_process IS NOT NULL THEN now() ELSE known.active_at END;
  RETURN known.held_at IS NOT NULL;
END
$$;


--
-- Name: FUNCTION twinbox_check_database(its_instance text, its_process uuid, finding text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_check_database(its_instance text, its_process uuid, finding text) IS 'Puts the database on hold if it seems to have been restored or copied, and returns whether it is on hold. The parameter "finding" says which of the caller''s recent writes are missing (''lost work'', ''lost heartbeat'' or ''lost nothing''). Pass ''operator'' to force a hold.';


--
-- Name: twinbox_choices(text, text, text, text, text, boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_choices(topic text, source text, its_consumer text, key_parts text, id text, read_payloads boolean) RETURNS text
    LANGUAGE sql STABLE
    AS $_$
  WITH choice AS (
    SELECT kind, value, min(consumer) AS consumer, min(key) AS key, min(CAST(event AS text)) AS event, count(*) OVER (PARTITION BY kind) AS of_kind,
           count(*) OVER () AS of_all
    FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY[id], read_payloads)
    GROUP BY kind, value, CASE kind WHEN 'event' THEN event END
  )
  SELECT 'Write ' || string_agg(
    CASE
      -- An event's id in upper case cannot be mistaken for another event's key that has this id as its text.
      WHEN kind = 'event' AND (of_kind > 1 OR of_all = 1 OR value <> id) THEN CASE event WHEN id THEN upper(event) ELSE event END
      -- An input that starts with a prefix such as "key" could also be a complete key. Suggest the prefix in upper case, which removes the
      -- ambiguity, because prefixes ignore case and keys do not.
      WHEN value <> id THEN upper(kind) || ':' || value
      ELSE kind || ':' || value
    END || ' for ' || CASE
      WHEN kind = 'event' THEN format('the event with the event key %s (%s)', value, concat_ws(', source ', event, (outbox_origin(CAST(event AS uuid))).source))
      WHEN kind = 'key' THEN concat('the message with the key ', value, ' (event ' || event || ')')
      WHEN NOT EXISTS (SELECT FROM transactional_inbox_dead_letter AS l WHERE l.id = CAST(value AS bigint)) THEN 'a stored message that is gone'
      ELSE format('the stored message of %s (%s)', consumer, concat_ws(', event ', coalesce('key ' || key, 'no key'), nullif(event, key)))
    END, ', or ' ORDER BY kind DESC, value, event) || CASE WHEN bool_and(kind = 'stored') THEN format(', or event:%s or key:%1$s for a key.', id) ELSE '.' END
  FROM choice
$_$;


--
-- Name: FUNCTION twinbox_choices(topic text, source text, its_consumer text, key_parts text, id text, read_payloads boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_choices(topic text, source text, its_consumer text, key_parts text, id text, read_payloads boolean) IS 'Returns a hint that lists the meanings of an ambiguous id, and shows how to write each unambiguously.';


--
-- Name: twinbox_consumers(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_consumers(topic text, own text, own_key_parts text) RETURNS TABLE(consumer text, key_parts text)
    LANGUAGE sql STABLE
    AS $$
  SELECT name,
         CASE WHEN name = own THEN own_key_parts
              ELSE (SELECT min(value) FROM twinbox_name WHERE setting = 'twinbox.consume.key' AND used_by = name HAVING count(*) = 1)
         END
  FROM (SELECT used_by FROM twinbox_name WHERE setting = 'topic.name' AND topic IN (value, '')
        UNION SELECT r.consumer FROM twinbox_retention AS r WHERE topic IN (topic_name, '')
        UNION SELECT own) AS known (name)
  WHERE name <> ''
$$;


--
-- Name: FUNCTION twinbox_consumers(topic text, own text, own_key_parts text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_consumers(topic text, own text, own_key_parts text) IS 'Lists a topic''s known consumers, plus the one given in the parameter "own". The column key_parts is each consumer''s setting twinbox.consume.key, or NULL if that is unknown.';


--
-- Name: twinbox_copies(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_copies(its_consumer text, new_topic text) RETURNS SETOF uuid
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY
  WITH sent AS NOT MATERIALIZED (
    SELECT id, topic_name, source, payload_hash FROM pubsub_outbox JOIN pubsub_outbox_queue USING (seq, topic_name)
    UNION ALL
    SELECT id, topic_name, source, payload_hash FROM pubsub_outbox_done WHERE message_id IS NOT NULL
  ),
  name AS (
    SELECT setting, value FROM twinbox_name WHERE used_by = its_consumer
  ),
  copy AS (
    SELECT id
    FROM sent
    WHERE topic_name = new_topic
      AND source IN (SELECT source FROM produce_watermark)
      AND payload_hash IN (
        SELECT payload_hash FROM sent WHERE topic_name IN (SELECT value FROM name WHERE setting = 'topic.name' AND value <> new_topic))
      -- A key from the payload stays the same.
      AND NOT EXISTS (SELECT FROM name WHERE setting = 'twinbox.consume.key' AND value ~ '^payload[^,]*(,payload[^,]*)*$')
  )
  SELECT DISTINCT event
  FROM inbox_messages_of(its_consumer, inbox_key_parts(its_consumer), ARRAY(TABLE copy))
  WHERE NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key);
END
$_$;


--
-- Name: FUNCTION twinbox_copies(its_consumer text, new_topic text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_copies(its_consumer text, new_topic text) IS 'Returns the events that a consumer would apply twice if it switched to new_topic. These are BigQuery events whose payload also appears in a topic that the consumer has read before.';


--
-- Name: twinbox_end_hold(timestamp with time zone, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_end_hold(began timestamp with time zone, its_consumer text, reason text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
BEGIN
  UPDATE twinbox_database SET released = array_remove(released || its_consumer, NULL) WHERE held_at = began;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'The hold has changed meanwhile, so nothing was done. Run this again';
  END IF;
  UPDATE twinbox_database
  SET held_at = NULL, cause = NULL, released = '{}'
  WHERE its_consumer IS NULL
     OR NOT EXISTS (SELECT FROM transactional_inbox_consumer WHERE consumer <> ALL (released) AND (seen_at < active_at - interval '1 minute') IS NOT TRUE);
  RETURN twinbox_audit_add('end_hold', reason, ARRAY[coalesce(its_consumer, 'all')]);
END
$$;


--
-- Name: FUNCTION twinbox_end_hold(began timestamp with time zone, its_consumer text, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_end_hold(began timestamp with time zone, its_consumer text, reason text) IS 'Ends the hold that stops work after a database restore, for one consumer or, if its_consumer is NULL, for the whole database. Releasing the last active consumer also releases the whole database. The parameter "began" must be the time when the hold began.';


--
-- Name: twinbox_erase(text, text, text, text, text[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_erase(its_topic text, its_source text, its_consumer text, key_parts text, ids text[], reason text) RETURNS TABLE(id text, result text)
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  plan    record;
  erased  text[];
  audited text[];
BEGIN
  FOR plan IN
    SELECT coalesce(name, wanted) AS name, events, copies
    FROM unnest(ids) WITH ORDINALITY AS list (wanted, n)
    FULL JOIN twinbox_erase_plan(its_topic, its_source, its_consumer, key_parts, ids) ON given = wanted
    ORDER BY n
  LOOP
    id := plan.name;
    IF plan.copies IS NULL THEN
      result := format('skipped: no stored message of the consumer %L', its_consumer);
    ELSE
      SELECT * INTO result, erased FROM twinbox_erase_one(its_topic, its_consumer, key_parts, plan.events, plan.copies);
      audited := audited || erased;
    END IF;
    RETURN NEXT;
  END LOOP;
  PERFORM twinbox_audit_add('erase', reason, audited);
END
$$;


--
-- Name: FUNCTION twinbox_erase(its_topic text, its_source text, its_consumer text, key_parts text, ids text[], reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_erase(its_topic text, its_source text, its_consumer text, key_parts text, ids text[], reason text) IS 'Removes the payload, attributes, ordering key, response and error text of events or stored messages from every table. Their ids are kept, so that an erased message is never applied afterwards.';


--
-- Name: twinbox_erase_one(text, text, text, uuid[], jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_erase_one(its_topic text, its_consumer text, key_parts text, events uuid[], copies jsonb, OUT result text, OUT erased text[]) RETURNS record
    LANGUAGE plpgsql
    AS $$
DECLARE
  owners   text[] := ARRAY(
    SELECT coalesce((outbox_origin(event)).topic_name,
                    (SELECT min(topic_name) FROM produce_reject WHERE event IN (id, outbox_event_id(topic_name, source, event_key))))
    FROM unnest(events) AS event);
  owner    text := (SELECT min(name) FROM unnest(owners) AS name);
  stranger text := (SELECT min(name) FROM unnest(owners) AS name WHERE its_topic NOT IN (name, ''));
  names    text[];
  keys     text[];
  keyless  bigint[];
  received boolean;
  own_keys text[];
  other    text;
BEGIN
  SELECT array_agg(consumer ORDER BY consumer, key) FILTER (WHERE key IS NOT NULL),
         array_agg(key ORDER BY consumer, key) FILTER (WHERE key IS NOT NULL),
         array_agg(stored) FILTER (WHERE key IS NULL AND stored IS NOT NULL),
         -- Erasing a key that has not arrived leaves a row without a message id.
         bool_or(consumer = its_consumer AND coalesce((SELECT message_id <> '' FROM transactional_inbox_dead_letter WHERE id = stored), inbox_knows(consumer, key))),
         array_agg(key) FILTER (WHERE consumer = its_consumer AND key IS NOT NULL),
         min(consumer) FILTER (WHERE consumer <> its_consumer AND (key IS NOT NULL OR stored IS NOT NULL))
  INTO names, keys, keyless, received, own_keys, other
  FROM (SELECT DISTINCT * FROM jsonb_to_recordset(copies) AS c (consumer text, key text, stored bigint)) AS c
  WHERE consumer <> '' AND (consumer = its_consumer OR stored IS NOT NULL OR inbox_knows(consumer, key));

  IF stranger IS NOT NULL THEN
    result := 'skipped: belongs to the topic ' || stranger;
  ELSIF owner IS NULL AND received IS NOT TRUE AND other IS NOT NULL THEN
    result := 'skipped: belongs to the consumer ' || other;
  ELSIF owner IS NULL AND keys IS NULL AND keyless IS NULL THEN
    result := 'skipped: not found';
  ELSIF EXISTS (SELECT FROM unnest(names, keys) AS c (name, key) WHERE NOT call_prevent(name, key)) THEN
    result := 'skipped: its call is in flight. Try again when it has ended';
  ELSE
    PERFORM outbox_erase_event(event) FROM unnest(events) AS event;
    PERFORM inbox_erase_message(name, key) FROM unnest(names, keys) AS c (name, key);
    UPDATE transactional_inbox_dead_letter SET discarded_at = coalesce(discarded_at, now()), replay = false WHERE id = ANY (keyless);
    PERFORM inbox_remove_content(keyless);
    INSERT INTO twinbox_erased
    SELECT * FROM jsonb_to_recordset(copies) AS c (event uuid, consumer text, key text) WHERE key <> CAST(event AS text)
    ON CONFLICT DO NOTHING;
    -- inbox-history leaves out the events whose ids are in the audit trail.
    erased := CAST(events AS text[])
              || ARRAY(SELECT unnest(coalesce(own_keys, CAST(keyless AS text[]))) EXCEPT SELECT unnest(CAST(events AS text[])));
    result := twinbox_erase_result(its_consumer, key_parts, events, owner IS NOT NULL, received, own_keys);
  END IF;
END
$$;


--
-- Name: FUNCTION twinbox_erase_one(its_topic text, its_consumer text, key_parts text, events uuid[], copies jsonb, OUT result text, OUT erased text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_erase_one(its_topic text, its_consumer text, key_parts text, events uuid[], copies jsonb, OUT result text, OUT erased text[]) IS 'Does the work of twinbox_erase for a single id. Returns a summary for the operator, and the erased ids for the audit trail.';


--
-- Name: twinbox_erase_plan(text, text, text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_erase_plan(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[]) RETURNS TABLE(given text, name text, events uuid[], copies jsonb)
    LANGUAGE sql STABLE
    SET enable_nestloop TO 'off'
    AS $$
  WITH named AS MATERIALIZED (
    SELECT given, kind, key, stored,
           -- A rejected row has an id of its own, and stands for the event that it becomes when it is corrected.
           coalesce((SELECT outbox_event_id(topic_name, source, event_key) FROM produce_reject WHERE id = event AND btrim(event_key) <> ''), event) AS event,
           CASE WHEN kind = 'event' AND is_known AND twinbox_uuid(value) IS NULL THEN CAST(event AS text) ELSE given END AS name
    FROM twinbox_resolve(its_topic, its_source, its_consumer, own_key_parts, ids, true)
    WHERE kind <> 'stored' OR (SELECT consumer FROM transactional_inbox_dead_letter WHERE id = stored) = its_consumer
  ),
  -- An event's id means the same for every consumer. Other keys do so only within the topic.
  consumer AS MATERIALIZED (
    SELECT name, coalesce(CASE WHEN name = its_consumer THEN own_key_parts WHEN its_topic <> '' THEN c.key_parts END, 'attributes.outbox_id') AS key_parts
    FROM (SELECT consumer FROM transactional_inbox_dead_letter
          UNION SELECT consumer FROM transactional_inbox_call
          UNION SELECT consumer FROM transactional_inbox_failure
          UNION SELECT its_consumer) AS has_content (name)
    FULL JOIN twinbox_consumers(its_topic, its_consumer, own_key_parts) AS c (name, key_parts) USING (name)
  ),
  message AS MATERIALIZED (
    SELECT name AS consumer, m.* FROM consumer, inbox_messages_of(name, key_parts, ARRAY(SELECT event FROM named)) AS m
  ),
  copy AS (
    SELECT given, name, event, its_consumer AS consumer, key, stored FROM named WHERE kind <> 'event' OR event IS NULL
    UNION
    SELECT given, name, event, m.consumer, m.key, m.stored FROM named JOIN message AS m USING (event)
  )
  SELECT given, coalesce(min(name) FILTER (WHERE name = given), min(name)), array_remove(array_agg(DISTINCT event), NULL), jsonb_agg(copy)
  FROM copy
  GROUP BY given
$$;


--
-- Name: FUNCTION twinbox_erase_plan(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_erase_plan(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[]) IS 'Returns the events, message keys and stored messages that twinbox_erase has to erase for the given ids.';


--
-- Name: twinbox_erase_result(text, text, uuid[], boolean, boolean, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_erase_result(its_consumer text, key_parts text, events uuid[], in_outbox boolean, received boolean, keys text[]) RETURNS text
    LANGUAGE sql STABLE
    AS $$
  SELECT CASE
    WHEN in_outbox AND its_consumer <> '' AND keys IS NULL AND EXISTS (SELECT FROM pubsub_outbox_done WHERE id = ANY (events) AND message_id IS NOT NULL)
      THEN 'erased, but a later delivery would still be applied, because its message key is unknown. If it may still arrive, erase key:KEY too'
    WHEN in_outbox THEN 'erased'
    WHEN received AND events <> '{}'
      THEN format('erased here, but its outbox is in another database. Run erase --ids=%s there', array_to_string(events, ','))
    WHEN received AND key_parts <> 'attributes.outbox_id'
      THEN 'erased here, but no event in this outbox has its key. If an outbox in another database or BigQuery has the event, erase it by its id or event key'
    WHEN received THEN 'erased'
    WHEN key_parts <> 'attributes.outbox_id'
      THEN 'not found; it will not be applied if this is its message key. If the outbox is in another database, erase the event there'
    WHEN events <> '{}' THEN 'not found; it will not be applied if it arrives'
    ELSE 'not found; it will not be applied if this is its message key'
  END
$$;


--
-- Name: FUNCTION twinbox_erase_result(its_consumer text, key_parts text, events uuid[], in_outbox boolean, received boolean, keys text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_erase_result(its_consumer text, key_parts text, events uuid[], in_outbox boolean, received boolean, keys text[]) IS 'Returns the text that tells an operator what twinbox_erase has erased, and what may be left.';


--
-- Name: twinbox_error_kind(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_error_kind(error text) RETURNS bigint
    LANGUAGE sql IMMUTABLE
    RETURN hashtextextended(((((COALESCE("substring"(error, '\.yaml:\d+:'::text), ''::text) || COALESCE("substring"(error, 'answered \d+'::text), ''::text)) || COALESCE("substring"(error, 'postponed, because \S+'::text), ''::text)) || COALESCE("substring"(error, '\(host \S+\)'::text), ''::text)) || "left"(regexp_replace("left"(error, 2000), '[\w-]*\d[\w-]*'::text, ''::text, 'g'::text), 300)), (0)::bigint);


--
-- Name: FUNCTION twinbox_error_kind(error text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_error_kind(error text) IS 'Hashes an error message without its ids and times, so that similar failures fall into one group. The patterns must match the wording of Twinbox''s errors (see ErrorProtocolTest).';


--
-- Name: twinbox_event_name(uuid, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_event_name(event uuid, stored bigint, OUT event_key text, OUT type text) RETURNS record
    LANGUAGE sql STABLE
    AS $$
  SELECT o.event_key,
         CASE WHEN current_setting('twinbox.shows_attributes', true) = 'true'
              THEN coalesce(o.attributes ->> 'type', inbox_message_key('attributes.type', NULL, l.attributes, NULL)) END
  FROM (SELECT (SELECT attributes FROM transactional_inbox_dead_letter WHERE id = stored)) AS l
  LEFT JOIN LATERAL (
    SELECT *
    FROM (SELECT id, event_key, attributes FROM pubsub_outbox UNION ALL SELECT id, event_key, attributes FROM pubsub_outbox_scheduled) AS each
    WHERE id = (SELECT coalesce(event, inbox_event_id(l.attributes)))
    LIMIT 1) AS o ON true
$$;


--
-- Name: FUNCTION twinbox_event_name(event uuid, stored bigint, OUT event_key text, OUT type text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_event_name(event uuid, stored bigint, OUT event_key text, OUT type text) IS 'Returns the event key and the attribute "type" of an event or a stored message. The type is NULL unless twinbox.shows_attributes is true.';


--
-- Name: twinbox_extend_doubt(timestamp with time zone, interval); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_extend_doubt(until timestamp with time zone, margin interval) RETURNS timestamp with time zone
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  UPDATE twinbox_restore SET doubt_until = clock_timestamp() + margin, with_outbox = true WHERE doubt_until = until RETURNING doubt_until;
$$;


--
-- Name: FUNCTION twinbox_extend_doubt(until timestamp with time zone, margin interval); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_extend_doubt(until timestamp with time zone, margin interval) IS 'After a restore, new events count as possible duplicates up to the time "until". Moves that time to now plus the margin, and returns it.';


--
-- Name: twinbox_failure_has(text, text, text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_failure_has(part text, id text, key text, ordering_key text, error text, wanted text) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT wanted IN ('stored:' || id, key)
         OR strpos(lower(concat_ws(' ', error COLLATE "default", ordering_key COLLATE "default", CASE WHEN twinbox_uuid(key) IS NULL THEN key COLLATE "default" END,
                                   (twinbox_event_name(twinbox_uuid(id), CASE part WHEN 'inbox' THEN CAST(id AS bigint) END)).event_key)), lower(wanted)) > 0
$$;


--
-- Name: FUNCTION twinbox_failure_has(part text, id text, key text, ordering_key text, error text, wanted text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_failure_has(part text, id text, key text, ordering_key text, error text, wanted text) IS 'Returns whether a row of twinbox_failure has the wanted id, or contains the wanted text in its error or in one of its keys.';


--
-- Name: transactional_inbox; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.transactional_inbox (
    consumer text NOT NULL COLLATE pg_catalog."C",
    idempotency_key text NOT NULL COLLATE pg_catalog."C",
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT transactional_inbox_consumer_valid CHECK (((octet_length(consumer) >= 1) AND (octet_length(consumer) <= 255))),
    CONSTRAINT transactional_inbox_key_valid CHECK (((octet_length(idempotency_key) >= 1) AND (octet_length(idempotency_key) <= 512)))
)
WITH (autovacuum_vacuum_insert_scale_factor='0.05');


--
-- Name: TABLE transactional_inbox; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.transactional_inbox IS 'One row per message that took effect, written in the transaction of the effect. Deleting a row lets its message take effect again.';


--
-- Name: inbox_message; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.inbox_message AS
 SELECT l.id,
    l.consumer,
    l.idempotency_key AS key,
        CASE
            WHEN (l.discarded_at IS NOT NULL) THEN 'discarded'::text
            WHEN (EXISTS ( SELECT
               FROM public.transactional_inbox i
              WHERE ((i.consumer = l.consumer) AND (i.idempotency_key = l.idempotency_key)))) THEN 'applied'::text
            WHEN (l.due_at IS NULL) THEN 'held back'::text
            WHEN (l.due_at = 'infinity'::timestamp with time zone) THEN 'dead'::text
            WHEN (l.failures > 0) THEN 'retrying'::text
            ELSE 'due'::text
        END AS state,
    NULLIF(split_part(public.call_state(l.*, c.*), ','::text, 1), 'none'::text) AS call_state,
    l.replay,
    NULLIF(l.due_at, 'infinity'::timestamp with time zone) AS next_attempt_at,
    l.attempts,
    l.reason AS last_error,
    l.last_dead_at AS last_failed_at,
    l.discarded_at,
    l.ordering_key,
    l.message_id,
    l.published_at
   FROM (public.transactional_inbox_dead_letter l
     LEFT JOIN public.transactional_inbox_call c ON (((c.consumer = l.consumer) AND (c.idempotency_key = l.idempotency_key))));


--
-- Name: VIEW inbox_message; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.inbox_message IS 'Stored messages, without their payloads.';


--
-- Name: COLUMN inbox_message.state; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.inbox_message.state IS 'due: its turn has come. retrying: it has failed, and is tried again. held back: it waits for an earlier one of its ordering key. dead: it waits for an operator. discarded: it never takes effect. applied: another delivery has taken effect, and the row is left over.';


--
-- Name: COLUMN inbox_message.call_state; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.inbox_message.call_state IS 'What is known of its call: carried out, not carried out, in flight or unknown. NULL if it has made none.';


--
-- Name: pubsub_outbox; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_outbox (
    seq bigint NOT NULL,
    id uuid DEFAULT public.outbox_new_id() NOT NULL,
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text DEFAULT 'service'::text NOT NULL,
    payload bytea NOT NULL,
    attributes jsonb DEFAULT '{}'::jsonb NOT NULL,
    ordering_key text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    payload_hash bytea GENERATED ALWAYS AS (substr(sha256(payload), 1, 16)) STORED NOT NULL,
    event_key text,
    is_cancelled boolean DEFAULT false NOT NULL,
    CONSTRAINT pubsub_outbox_source_not_blank CHECK ((btrim(source) <> ''::text))
)
WITH (autovacuum_vacuum_scale_factor='0.02', autovacuum_vacuum_insert_scale_factor='0.05');


--
-- Name: TABLE pubsub_outbox; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.pubsub_outbox IS 'Events. Inserting a row is all it takes to publish an event. Its id is sent along as the attribute outbox_id.';


--
-- Name: COLUMN pubsub_outbox.event_key; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.pubsub_outbox.event_key IS 'NULL if the event has no key, or if 0.8.0 or earlier has stored it. Only the id makes an event unique.';


--
-- Name: COLUMN pubsub_outbox.is_cancelled; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.pubsub_outbox.is_cancelled IS 'Set by outbox_cancel. Such a row is never published. It occupies the id, so that no concurrent transaction can emit the event.';


--
-- Name: pubsub_outbox_queue; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_outbox_queue (
    seq bigint NOT NULL,
    topic_name text NOT NULL COLLATE pg_catalog."C",
    ordering_key text COLLATE pg_catalog."C",
    due_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    last_error text,
    rejected_at timestamp with time zone
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='20000', autovacuum_vacuum_cost_delay='0');


--
-- Name: TABLE pubsub_outbox_queue; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.pubsub_outbox_queue IS 'Events that are still to be published. While a dispatcher publishes an event, its row is locked.';


--
-- Name: COLUMN pubsub_outbox_queue.due_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.pubsub_outbox_queue.due_at IS 'When to publish the event. In the future after Pub/Sub has rejected it; infinity when it has been refused too many times, which makes it a dead letter.';


--
-- Name: COLUMN pubsub_outbox_queue.attempts; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.pubsub_outbox_queue.attempts IS 'How often Pub/Sub has rejected this event. Outages are not counted.';


--
-- Name: COLUMN pubsub_outbox_queue.rejected_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.pubsub_outbox_queue.rejected_at IS 'When Pub/Sub last rejected this event. 0.12.0 and earlier do not set it.';


--
-- Name: twinbox_failure; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.twinbox_failure AS
 SELECT ('group-'::text || to_hex((hashtextextended(concat_ws(' '::text, failure.part, failure.name, failure.state, failure.call_state, (failure.key IS NULL), failure.partly_done), failure.error_kind) & '281474976710655'::bigint))) AS group_id,
    failure.part,
    failure.name,
    failure.state,
    failure.call_state,
    failure.id,
    failure.place,
    failure.key,
    failure.ordering_key,
    failure.attempts,
    failure.error,
    failure.first_at,
    failure.last_at,
    failure.next_attempt_at,
    failure.partly_done,
    COALESCE((((1000000)::numeric * EXTRACT(epoch FROM failure.joined_at)))::bigint, failure.place) AS mark
   FROM ( SELECT 'inbox'::text AS part,
            l.consumer AS name,
                CASE l.due_at
                    WHEN 'infinity'::timestamp with time zone THEN 'dead'::text
                    ELSE 'failing'::text
                END AS state,
            m.call_state,
            (l.id)::text AS id,
            l.id AS place,
            l.idempotency_key AS key,
            l.ordering_key,
            l.attempts,
            l.reason AS error,
            COALESCE(l.error_kind, public.twinbox_error_kind(l.reason)) AS error_kind,
            LEAST(l.stuck_since, l.last_dead_at) AS first_at,
            l.last_dead_at AS last_at,
                CASE
                    WHEN l.replay THEN now()
                    ELSE NULLIF(l.due_at, 'infinity'::timestamp with time zone)
                END AS next_attempt_at,
                CASE
                    WHEN (m.call_state = 'unknown'::text) THEN ( SELECT true
                       FROM public.transactional_inbox_call c
                      WHERE ((c.consumer = l.consumer) AND (c.idempotency_key = l.idempotency_key) AND c.partly_done))
                    ELSE NULL::boolean
                END AS partly_done,
                CASE l.due_at
                    WHEN 'infinity'::timestamp with time zone THEN l.last_dead_at
                    ELSE l.stuck_since
                END AS joined_at
           FROM (public.transactional_inbox_dead_letter l
             JOIN public.inbox_message m USING (id))
          WHERE ((l.discarded_at IS NULL) AND ((l.due_at = 'infinity'::timestamp with time zone) OR ((l.due_at IS NOT NULL) AND (l.failures > 0))) AND (NOT (EXISTS ( SELECT
                   FROM public.transactional_inbox i
                  WHERE ((i.consumer = l.consumer) AND (i.idempotency_key = l.idempotency_key))
                 OFFSET 0))))
        UNION ALL
         SELECT 'outbox'::text,
            q.topic_name,
                CASE q.due_at
                    WHEN 'infinity'::timestamp with time zone THEN 'dead'::text
                    ELSE 'failing'::text
                END AS "case",
            NULL::text,
            (o.id)::text AS id,
            q.seq,
            (o.id)::text AS id,
            q.ordering_key,
            q.attempts,
            q.last_error,
            public.twinbox_error_kind(COALESCE(q.last_error, ''::text)) AS twinbox_error_kind,
            o.created_at,
            q.rejected_at,
            NULLIF(q.due_at, 'infinity'::timestamp with time zone) AS "nullif",
            NULL::boolean,
                CASE q.due_at
                    WHEN 'infinity'::timestamp with time zone THEN q.rejected_at
                    ELSE NULL::timestamp with time zone
                END AS "case"
           FROM (public.pubsub_outbox_queue q
             JOIN public.pubsub_outbox o USING (seq))
          WHERE ((q.attempts > 0) OR (q.due_at = 'infinity'::timestamp with time zone))) failure;


--
-- Name: VIEW twinbox_failure; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.twinbox_failure IS 'Lists the events and messages that are failing or dead. The column "name" is their topic or consumer. Rows with the same group_id failed in the same way, so an operator can repair them together. A failure that joins its group later has a higher mark.';


--
-- Name: twinbox_group(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_group(given text) RETURNS SETOF public.twinbox_failure
    LANGUAGE sql STABLE
    AS $_$
  WITH listed AS (
    SELECT parts[1] AS id, CAST(parts[2] AS bigint) AS members, CAST(CAST('x' || lpad(parts[3], 16, '0') AS bit(64)) AS bigint) AS last_mark
    FROM regexp_match(given, '^(group-[0-9a-f]+)(?:-([0-9]{1,18})-([0-9a-f]{1,15}))?$') AS parts
  ),
  member AS MATERIALIZED (
    SELECT *
    FROM twinbox_failure
    WHERE (SELECT id FROM listed) IS NOT NULL AND group_id = (SELECT id FROM listed) AND (mark <= (SELECT last_mark FROM listed)) IS NOT FALSE
  )
  SELECT *
  FROM member
  -- An older message can join too, for example when its error changes.
  WHERE NOT EXISTS (SELECT FROM listed
                    WHERE CASE WHEN (SELECT count(*) FROM member) > members
                               THEN twinbox_refuse(format('%s has new members since it was listed, so nothing was done. Run failures again.', given)) = 0 END)
$_$;


--
-- Name: FUNCTION twinbox_group(given text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_group(given text) IS 'Returns the members of a group of failures. An id from a listing ends with their number and their highest mark, and selects no later failures.';


--
-- Name: twinbox_has_run(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_has_run(side text, its_name text) RETURNS boolean
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT CASE side
    WHEN 'inbox' THEN
      EXISTS (SELECT FROM transactional_inbox_consumer WHERE consumer = its_name)
      OR EXISTS (SELECT FROM twinbox_process WHERE part = 'consume' AND name = its_name)
      OR EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_name)
      OR EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_name)
    ELSE
      EXISTS (SELECT FROM twinbox_process WHERE part <> 'consume' AND name = its_name)
      OR EXISTS (SELECT FROM produce_watermark WHERE topic_name = its_name)
      OR EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = its_name)
      OR EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = its_name)
      OR EXISTS (SELECT FROM pubsub_outbox_scheduled WHERE topic_name = its_name)
  END
$$;


--
-- Name: FUNCTION twinbox_has_run(side text, its_name text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_has_run(side text, its_name text) IS 'Returns whether a consumer (side "inbox") or a topic (side "outbox") has run in this database. Looks for its rows, because every Twinbox database has both the inbox and the outbox tables, even if it uses only one side.';


--
-- Name: twinbox_held_back_with(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_held_back_with(wanted text) RETURNS TABLE(part text, name text, ordering_key text)
    LANGUAGE sql STABLE STRICT
    AS $$
  SELECT DISTINCT part, name, ordering_key
  FROM (SELECT 'inbox' AS part, consumer AS name, ordering_key, CAST(id AS text) AS id, idempotency_key AS key
        FROM transactional_inbox_dead_letter
        WHERE due_at IS NULL AND discarded_at IS NULL
        UNION ALL
        SELECT 'outbox', q.topic_name, q.ordering_key, CAST(id AS text), CAST(id AS text)
        FROM pubsub_outbox_queue AS q
        JOIN pubsub_outbox USING (seq)
        WHERE (q.topic_name, q.ordering_key) IN (SELECT topic_name, ordering_key FROM pubsub_outbox_queue WHERE attempts > 0 OR due_at = 'infinity')) AS held
  WHERE NOT starts_with(wanted, 'group-') AND twinbox_failure_has(part, id, key, NULL, NULL, wanted)
$$;


--
-- Name: FUNCTION twinbox_held_back_with(wanted text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_held_back_with(wanted text) IS 'Returns the ordering keys that hold back a message or an event with the wanted id or text, so that a search finds the failure in its way.';


--
-- Name: twinbox_pause; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_pause (
    part text NOT NULL,
    name text NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    paused_at timestamp with time zone DEFAULT now() NOT NULL,
    who text DEFAULT concat_ws('/'::text, SESSION_USER, NULLIF(current_setting('application_name'::text), ''::text)) NOT NULL,
    reason text NOT NULL,
    pauses jsonb,
    CONSTRAINT twinbox_pause_part CHECK ((part = ANY (ARRAY['consume'::text, 'dispatch'::text, 'produce'::text])))
);


--
-- Name: TABLE twinbox_pause; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_pause IS 'What is paused. The name is that of the consumer for consume, and that of the topic for dispatch and produce.';


--
-- Name: COLUMN twinbox_pause.pauses; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_pause.pauses IS 'If there have been several pauses at once, those that remain: [{"who": "ann", "reason": "INC-7"}]. The columns who and reason then describe them all.';


--
-- Name: twinbox_process; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_process (
    id uuid NOT NULL,
    part text NOT NULL,
    name text NOT NULL,
    process text NOT NULL,
    seen_at timestamp with time zone DEFAULT now() NOT NULL,
    confirmed uuid,
    beat bigint,
    stopped_routes text[] DEFAULT '{}'::text[] NOT NULL,
    stopped_at timestamp with time zone,
    jobs jsonb
);


--
-- Name: TABLE twinbox_process; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_process IS 'The processes that can be paused. Each renews its row every 5 seconds, and begins no work if it has not for 15.';


--
-- Name: COLUMN twinbox_process.confirmed; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_process.confirmed IS 'The pause for which the process has finished all its work.';


--
-- Name: COLUMN twinbox_process.beat; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_process.beat IS 'Counts the renewals of this row. NULL if the process ignores a hold.';


--
-- Name: COLUMN twinbox_process.stopped_routes; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_process.stopped_routes IS 'The routes that somebody has stopped or suspended through JMX.';


--
-- Name: COLUMN twinbox_process.jobs; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_process.jobs IS 'The jobs that a service runs on request. Only one row of each instance has them.';


--
-- Name: twinbox_pause_status; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.twinbox_pause_status AS
 SELECT p.part,
    p.name,
    p.paused_at,
    p.who,
    p.reason,
    ( SELECT count(*) AS count
           FROM public.twinbox_process r
          WHERE ((r.confirmed = p.id) AND (r.seen_at > (now() - '00:01:00'::interval)))) AS confirmed,
    ( SELECT string_agg(running.process, ', '::text ORDER BY running.process) AS string_agg
           FROM ( SELECT (r.process ||
                        CASE
                            WHEN (r.seen_at < (now() - '00:00:15'::interval)) THEN ' (does not respond)'::text
                            ELSE ''::text
                        END) AS "?column?"
                   FROM public.twinbox_process r
                  WHERE ((r.part = p.part) AND (r.name = p.name) AND (r.confirmed IS DISTINCT FROM p.id) AND (r.seen_at > (now() - '00:01:00'::interval)))) running(process)) AS still_running,
    ( SELECT count(*) AS count
           FROM public.twinbox_process r
          WHERE ((r.part = p.part) AND (r.name = p.name) AND (r.confirmed IS DISTINCT FROM p.id) AND (r.seen_at > (now() - '00:01:00'::interval)) AND (r.seen_at < (now() - '00:00:15'::interval)))) AS not_responding
   FROM public.twinbox_pause p;


--
-- Name: VIEW twinbox_pause_status; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.twinbox_pause_status IS 'Lists each pause, with the number of processes that have confirmed it, and the names of those that have not. A process without a heartbeat for a minute counts as stopped.';


--
-- Name: twinbox_hold_pause(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_hold_pause(consumer text) RETURNS SETOF public.twinbox_pause_status
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT FROM twinbox_pause WHERE (part, name) = ('consume', consumer) FOR SHARE;
  SELECT * FROM twinbox_pause_status WHERE (part, name) = ('consume', consumer);
$$;


--
-- Name: FUNCTION twinbox_hold_pause(consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_hold_pause(consumer text) IS 'Returns the consumer''s pause status, and prevents anyone from resuming the consumer until this transaction ends.';


--
-- Name: twinbox_ids(text, text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_ids(topic text, source text, its_consumer text, key_parts text, ids text) RETURNS text[]
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET jit TO 'off'
    AS $_$
  WITH line AS (
    -- psql pads a column, and CSV puts a key with a comma in quotes.
    SELECT *, btrim(line, ' "') AS bare FROM regexp_split_to_table(ids, '\r?\n') WITH ORDINALITY AS lines (line, n)
  ),
  -- A key may be a line, the whole text, or up to three neighbours in a line with commas.
  candidate (text) AS (
    SELECT unnest(ARRAY[line, bare]) FROM line UNION SELECT ids UNION
    SELECT btrim(unnest(ARRAY[piece, piece || ',' || lead(piece) OVER list, piece || ',' || lead(piece) OVER list || ',' || lead(piece, 2) OVER list]))
    FROM line, unnest(string_to_array(line, ',')) WITH ORDINALITY AS pieces (piece, m)
    WHERE piece !~* '^([0-9a-f-]{36}|stored:[0-9]+)$'
    WINDOW list AS (PARTITION BY n ORDER BY m)
  ),
  whole AS MATERIALIZED (
    SELECT given AS key, min(coalesce(CAST(event AS text), 'stored:' || stored)) AS id
    FROM twinbox_readings(topic, source, its_consumer, key_parts,
                          ARRAY(SELECT text FROM candidate WHERE text ~ '[^\w:/.-]' AND ARRAY(SELECT twinbox_split(text)) <> ARRAY[text]))
    WHERE is_known
    GROUP BY given
  ),
  sorted AS MATERIALIZED (
    SELECT n, line, coalesce(exact.key, trimmed.key) AS key
    FROM line LEFT JOIN whole AS exact ON exact.key = line LEFT JOIN whole AS trimmed ON trimmed.key = bare
  ),
  doubtful AS MATERIALIZED (
    SELECT key, ' (write ' || id || ' for it)' AS hint
    FROM whole
    WHERE EXISTS (SELECT FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY(SELECT twinbox_split(key))) WHERE is_known)
    UNION ALL
    SELECT line, format(' that does not exist, because %L is unknown', unknown)
    FROM sorted, LATERAL (SELECT min(given) FILTER (WHERE NOT is_known) AS unknown, bool_or(is_known AND twinbox_uuid(given) IS NULL AND value = given) AS selects,
                               bool_or(twinbox_uuid(given) IS NULL AND value = given AND NOT starts_with(given, 'group-')) AS has_key
                        FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY(SELECT twinbox_split(line)))) AS parts
    WHERE line ~ CASE current_setting('twinbox.is_irreversible', true) WHEN 'true' THEN ',' ELSE ', +\S' END
      AND sorted.key IS NULL AND unknown IS NOT NULL
      AND (selects OR has_key AND line ~ ', +\S' AND current_setting('twinbox.is_irreversible', true) = 'true')
  )
  SELECT ARRAY(SELECT key FROM sorted WHERE key IS NOT NULL ORDER BY n)
         || ARRAY(SELECT twinbox_split(string_agg(line, E'\n' ORDER BY n)) FROM sorted WHERE key IS NULL)
  WHERE NOT EXISTS (
    SELECT FROM doubtful
    WHERE twinbox_refuse(format('The id %L is ambiguous, so nothing was done. It may be a list, or a single key%s. '
                                'For a list, give each id a line or an argument of its own.', left(key, 200), hint)) = 0)
$_$;


--
-- Name: FUNCTION twinbox_ids(topic text, source text, its_consumer text, key_parts text, ids text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_ids(topic text, source text, its_consumer text, key_parts text, ids text) IS 'Splits an operator''s list of ids, but keeps a line whole if it is a known key. Fails if a key would be split into ids that select something else. A line such as "ACME, Inc." may also be the key of an event that does not exist, so it is a list only if all of its parts are known. For a repair that cannot be undone, the same holds without the space.';


--
-- Name: twinbox_is_held(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_is_held(its_consumer text) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $$
BEGIN
  RETURN EXISTS (SELECT FROM twinbox_database WHERE held_at IS NOT NULL AND its_consumer <> ALL (released) OR tables <> twinbox_tables());
END
$$;


--
-- Name: FUNCTION twinbox_is_held(its_consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_is_held(its_consumer text) IS 'Returns whether a consumer must wait because the database was restored. Also detects a restored dump that no process has noticed yet.';


--
-- Name: twinbox_key_of(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_key_of(given text) RETURNS text
    LANGUAGE sql STABLE
    AS $$
  SELECT coalesce((twinbox_event_name(event, NULL)).event_key, (SELECT event_key FROM produce_changed WHERE id = event), given)
  FROM twinbox_uuid(given) AS event
$$;


--
-- Name: FUNCTION twinbox_key_of(given text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_key_of(given text) IS 'Returns the event key for an id in the audit trail. Returns the id itself if it is no event''s id, or if the key is no longer stored.';


--
-- Name: twinbox_lock_with_retries(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_lock_with_retries(lock_statement text) RETURNS void
    LANGUAGE plpgsql
    SET lock_timeout TO '250ms'
    AS $$
DECLARE
  deadline CONSTANT timestamptz := clock_timestamp() + interval '3 minutes';
BEGIN
  LOOP
    BEGIN
      EXECUTE lock_statement;
      RETURN;
    EXCEPTION WHEN lock_not_available THEN
      IF clock_timestamp() > deadline THEN
        RAISE EXCEPTION 'Other transactions have been using the outbox for 3 minutes. End the long ones or stop dispatch, and migrate again.';
      END IF;
    END;
    PERFORM pg_sleep(1);
  END LOOP;
END
$$;


--
-- Name: FUNCTION twinbox_lock_with_retries(lock_statement text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_lock_with_retries(lock_statement text) IS 'Takes locks for a migration in many short attempts, because a LOCK statement that waits blocks the queries of services behind it.';


--
-- Name: twinbox_pause(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_pause(its_part text, its_name text, why text) RETURNS SETOF public.twinbox_pause_status
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  is_new  boolean;
  earlier twinbox_pause;
BEGIN
  INSERT INTO twinbox_pause (part, name, reason)
  VALUES (its_part, its_name, coalesce(btrim(why), ''))
  ON CONFLICT ON CONSTRAINT twinbox_pause_pkey DO NOTHING;
  is_new := FOUND;
  IF NOT is_new THEN
    RAISE WARNING '%', (SELECT format('%s has been paused since %s, by %s: %s', name, date_trunc('second', paused_at), who, reason)
                        FROM twinbox_pause WHERE (part, name) = (its_part, its_name));
    -- Keep both, so that each has to be ended.
    SELECT * INTO earlier FROM twinbox_pause WHERE (part, name) = (its_part, its_name) FOR UPDATE;
    IF NOT FOUND THEN
      RAISE EXCEPTION 'The earlier pause has just ended. Pause again.' USING ERRCODE = 'serialization_failure';
    END IF;
    is_new := NOT twinbox_pauses_of(earlier) @> jsonb_build_array(jsonb_build_object('reason', btrim(why)));
    IF is_new THEN
      PERFORM twinbox_set_pauses(its_part, its_name, twinbox_pauses_of(earlier) || jsonb_build_object(
        'who', concat_ws('/', session_user, nullif(current_setting('application_name'), '')), 'reason', btrim(why)));
    END IF;
  END IF;
  PERFORM twinbox_audit_add('pause', why, CASE WHEN is_new THEN ARRAY[its_part || ' ' || its_name] END);
  -- Cancel waiting requests, because nobody expects a query to run when the pause ends.
  UPDATE twinbox_request
  SET outcome = 'cancelled', summary = 'A pause began before the run, so nothing was run.'
  WHERE CASE its_part WHEN 'produce' THEN starts_with(name, its_name || '/') WHEN 'consume' THEN name = its_name END
    AND run_id IS NULL AND outcome IS NULL AND expires_at > now();
  RETURN QUERY SELECT * FROM twinbox_pause_status WHERE (part, name) = (its_part, its_name);
END
$$;


--
-- Name: FUNCTION twinbox_pause(its_part text, its_name text, why text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_pause(its_part text, its_name text, why text) IS 'Pauses consume for a consumer, or dispatch or produce for a topic. The reason is the pause''s name. An earlier pause stays as it is.';


--
-- Name: twinbox_pause_name(text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_pause_name(part text, name text, topic text, consumer text) RETURNS text
    LANGUAGE plpgsql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $$
DECLARE
  own   CONSTANT text := nullif(CASE part WHEN 'consume' THEN consumer ELSE topic END, '');
  known CONSTANT text[] := ARRAY(SELECT c.consumer FROM twinbox_consumers(topic, consumer, NULL) AS c
                                 UNION SELECT p.name FROM twinbox_pause AS p WHERE p.part = 'consume'
                                 ORDER BY 1);
BEGIN
  IF part NOT IN ('consume', 'dispatch', 'produce') THEN
    RAISE EXCEPTION 'The part must be consume, dispatch or produce' USING ERRCODE = 'invalid_parameter_value';
  ELSIF part <> 'consume' AND (own IS NULL OR name <> own) THEN
    RAISE EXCEPTION '% belongs to a topic. Select one with --topic, and leave out --name', part USING ERRCODE = 'invalid_parameter_value';
  ELSIF part = 'consume' AND NOT coalesce(name, own, '') = ANY (known) THEN
    RAISE EXCEPTION '%. Run this in the consumer''s folder, or add --consumer with one of these: %',
      coalesce(name || ' is not known as a consumer of this topic', 'No consumer is selected'), coalesce(nullif(array_to_string(known, ', '), ''), 'none')
      USING ERRCODE = 'invalid_parameter_value';
  END IF;
  RETURN coalesce(name, own);
END
$$;


--
-- Name: FUNCTION twinbox_pause_name(part text, name text, topic text, consumer text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_pause_name(part text, name text, topic text, consumer text) IS 'Returns the name of the consumer or topic to pause or resume. Fails for an unknown name, because a misspelled name would pause nothing.';


--
-- Name: twinbox_pauses_of(public.twinbox_pause); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_pauses_of(p public.twinbox_pause) RETURNS jsonb
    LANGUAGE sql STABLE
    AS $$
  SELECT coalesce(p.pauses, jsonb_build_array(jsonb_build_object('who', p.who, 'reason', p.reason)))
$$;


--
-- Name: FUNCTION twinbox_pauses_of(p public.twinbox_pause); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_pauses_of(p public.twinbox_pause) IS 'Returns who has paused a consumer or a topic, and why, with an element for each pause.';


--
-- Name: twinbox_plain_keys(text, text, text[], text[], text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_plain_keys(topic text, its_consumer text, ids text[], sources text[], keys text[]) RETURNS TABLE(id text, event_key text)
    LANGUAGE sql STABLE
    SET enable_seqscan TO 'off'
    AS $_$
  WITH listed AS MATERIALIZED (
    SELECT * FROM unnest(ids, sources, keys) AS listed (id, source, key)
  ),
  -- An event that has lost its key can only be found by the id that each source would give it.
  twin AS MATERIALIZED (
    SELECT key, outbox_event_id(topic, other.source, key) AS id FROM listed JOIN pubsub_outbox_source AS other ON topic_name = topic AND other.source <> listed.source
  ),
  shared (key) AS (
    SELECT key FROM twin WHERE id IN (SELECT id FROM pubsub_outbox_done WHERE id = ANY (ARRAY(SELECT id FROM twin)))
    UNION ALL
    SELECT event_key
    FROM (SELECT source, event_key
          FROM (SELECT source, event_key FROM pubsub_outbox UNION ALL SELECT source, event_key FROM pubsub_outbox_scheduled) AS each
          WHERE event_key IS NOT NULL AND left(event_key, 100) COLLATE "C" = ANY (ARRAY(SELECT left(key, 100) FROM listed))
          UNION SELECT source, key FROM listed) AS known
    GROUP BY event_key
    HAVING count(*) > 1
  )
  SELECT id, key
  FROM listed
  WHERE key NOT IN (TABLE shared)
    AND key !~* '^(stored:|key:|event:|group-)' AND (key ~ '^[\w:/.-]+$' OR ARRAY(SELECT twinbox_split(key)) = ARRAY[key])
    AND (CAST(substring(key FROM '^[0-9]{1,18}$') AS bigint) <= (SELECT pg_sequence_last_value(pg_get_serial_sequence('transactional_inbox_dead_letter', 'id')))) IS NOT TRUE
    AND outbox_origin(twinbox_uuid(key)) IS NULL
    AND NOT EXISTS (SELECT FROM unnest(ARRAY(SELECT consumer FROM twinbox_consumers(topic, its_consumer, NULL))) AS consumer WHERE inbox_knows(consumer, key))
    AND NOT EXISTS (SELECT FROM produce_reject AS r WHERE r.event_key = key)
    AND NOT EXISTS (SELECT FROM pubsub_outbox_source WHERE topic_name = '')
$_$;


--
-- Name: FUNCTION twinbox_plain_keys(topic text, its_consumer text, ids text[], sources text[], keys text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_plain_keys(topic text, its_consumer text, ids text[], sources text[], keys text[]) IS 'Returns those listed events whose key can mean nothing else, which saves asking twinbox_readings once for each consumer.';


--
-- Name: twinbox_progress(uuid, text, text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_progress(event uuid, its_consumer text, its_key text, stored bigint) RETURNS TABLE(state text, waits_for text, emitted_at timestamp with time zone, applied_at timestamp with time zone, ordering_key text, published_at timestamp with time zone, attempts integer, last_failed_at timestamp with time zone, next_attempt_at timestamp with time zone, discarded_at timestamp with time zone, call_state text, idempotency_key text, error text, repairs text, advice text)
    LANGUAGE sql STABLE
    AS $$
  SELECT coalesce(here.state, CASE s.state WHEN 'published' THEN CASE WHEN its_consumer IS NULL OR its_key IS NULL THEN 'published' ELSE 'not received' END END,
                  there.state || ' in the outbox'),
         CASE WHEN here.state = 'held back' THEN
                (SELECT coalesce(l.idempotency_key, CAST(l.id AS text)) FROM transactional_inbox_dead_letter AS l
                 WHERE l.consumer = m.consumer AND l.ordering_key = m.ordering_key AND l.id < m.id AND l.discarded_at IS NULL ORDER BY l.id LIMIT 1)
              WHEN s.state = 'due' THEN
                (SELECT CAST(nullif(o.id, event) AS text) FROM pubsub_outbox_queue AS q JOIN pubsub_outbox AS o USING (seq)
                 WHERE q.topic_name = s.topic_name AND q.ordering_key = s.ordering_key ORDER BY seq LIMIT 1)
         END,
         s.created_at,
         CASE here.state WHEN 'applied' THEN i.created_at END,
         coalesce(s.ordering_key, m.ordering_key),
         coalesce(s.completed_at, m.published_at),
         nullif(coalesce(m.attempts, s.attempts), 0),
         CASE WHEN m.attempts > 0 OR here.state = 'failing' THEN m.last_failed_at END,
         CASE WHEN here.state = 'failing' THEN m.next_attempt_at WHEN s.state = 'waiting' THEN s.due_at END,
         coalesce(m.discarded_at, s.discarded_at),
         m.call_state,
         c.idempotency_key || CASE WHEN c.key_number > 1 THEN '/' || c.key_number ELSE '' END,
         CASE WHEN here.state IS NULL THEN s.last_error WHEN here.state IN ('dead', 'failing', 'discarded') THEN m.last_error END,
         r.repairs, r.advice
  FROM (SELECT) AS one
  LEFT JOIN LATERAL (SELECT * FROM pubsub_outbox_status WHERE id = event OFFSET 0) AS s ON true
  LEFT JOIN inbox_message AS m ON m.id = stored
  LEFT JOIN transactional_inbox AS i ON i.consumer = its_consumer AND i.idempotency_key = its_key
  LEFT JOIN transactional_inbox_call AS c ON c.consumer = its_consumer AND c.idempotency_key = its_key
  CROSS JOIN LATERAL (SELECT CASE m.state WHEN 'retrying' THEN 'failing' WHEN 'due' THEN 'waiting'
                                          ELSE coalesce(m.state, CASE WHEN i.consumer IS NOT NULL THEN 'applied' END) END) AS here (state)
  CROSS JOIN LATERAL (SELECT CASE s.state WHEN 'waiting' THEN 'failing' WHEN 'due' THEN 'waiting' ELSE s.state END) AS there (state)
  CROSS JOIN twinbox_repairs(CASE WHEN here.state IS NULL THEN 'outbox' ELSE 'inbox' END, coalesce(here.state, there.state),
                             (SELECT call.state FROM inbox_call AS call WHERE id = stored), its_key IS NOT NULL) AS r
$$;


--
-- Name: FUNCTION twinbox_progress(event uuid, its_consumer text, its_key text, stored bigint); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_progress(event uuid, its_consumer text, its_key text, stored bigint) IS 'Returns how far an event has progressed towards one consumer, with advice if it has failed. The event id, the message key and the id of the stored message may each be NULL.';


--
-- Name: twinbox_read_as_event(text, text, text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_read_as_event(topic text, its_source text, its_consumer text, key_parts text, ids text[]) RETURNS TABLE(given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
    LANGUAGE sql STABLE
    AS $_$
  WITH spelling AS MATERIALIZED (
    SELECT * FROM twinbox_spellings(ids)
  ),
  -- A consumer's settings may lack the source.
  source (name) AS (
    SELECT its_source UNION SELECT 'service' UNION SELECT source FROM produce_watermark WHERE topic_name = topic
  ),
  candidate (given, value, event) AS (
    SELECT given, value, twinbox_uuid(value) FROM spelling WHERE kind = 'event'
    UNION
    SELECT given, value, outbox_event_id(topic, name, value) FROM spelling, source WHERE kind = 'event' AND name <> ''
    UNION
    SELECT given, value, outbox_event_id(topic, (SELECT (outbox_origin(coalesce(inbox_event_id(attributes), twinbox_uuid(idempotency_key)))).source
                                                 FROM transactional_inbox_dead_letter WHERE id = CAST(value AS bigint)), value)
    FROM spelling
    WHERE kind = 'event' AND value ~ '^[0-9]{1,18}$'
  ),
  event AS MATERIALIZED (
    SELECT given, value, event,
           outbox_origin(event) IS NOT NULL
           OR inbox_knows(its_consumer, CAST(event AS text)) AND (key_parts = 'attributes.outbox_id' OR twinbox_uuid(value) IS NULL)
           OR event IN (SELECT unnest(ARRAY[id, outbox_event_id(topic_name, source, event_key)]) FROM produce_reject
                        WHERE id IN (SELECT event FROM candidate) OR event_key IN (SELECT value FROM spelling)) AS is_known
    FROM candidate
    WHERE event IS NOT NULL
  )
  SELECT given, 'event', value, event, its_consumer, key, stored, is_known OR stored IS NOT NULL OR key <> CAST(event AS text) IS TRUE
  FROM event
  LEFT JOIN inbox_messages_of(its_consumer, key_parts,
                              ARRAY(SELECT event FROM event WHERE is_known OR key_parts <> 'attributes.outbox_id' OR event = twinbox_uuid(value))) USING (event)
$_$;


--
-- Name: FUNCTION twinbox_read_as_event(topic text, its_source text, its_consumer text, key_parts text, ids text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_read_as_event(topic text, its_source text, its_consumer text, key_parts text, ids text[]) IS 'Finds the events that an operator''s input may refer to. Each value is tried as an event id and as an event key.';


--
-- Name: twinbox_read_as_message(text, text, text, text[], boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_read_as_message(topic text, its_consumer text, key_parts text, ids text[], read_payloads boolean) RETURNS TABLE(given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
    LANGUAGE sql STABLE
    AS $$
  WITH message AS MATERIALIZED (
    SELECT given, kind, value,
           coalesce(inbox_event_id(l.attributes),
                    CASE WHEN key_parts = 'attributes.outbox_id' OR outbox_origin(twinbox_uuid(m.key)) IS NOT NULL THEN twinbox_uuid(m.key) END) AS event,
           coalesce(l.consumer, its_consumer) AS consumer, m.key, coalesce(l.id, number) AS stored,
           -- The row is deleted when its message takes effect. Its id must not come to mean something else then.
           l.id IS NOT NULL OR CASE kind
             WHEN 'key' THEN inbox_knows(its_consumer, value)
             ELSE number BETWEEN 1 AND (SELECT coalesce(pg_sequence_last_value(pg_get_serial_sequence('transactional_inbox_dead_letter', 'id')), 0))
           END AS is_known
    FROM twinbox_spellings(ids)
    LEFT JOIN LATERAL (
      SELECT * FROM transactional_inbox_dead_letter WHERE id = number
      UNION ALL
      SELECT * FROM transactional_inbox_dead_letter WHERE kind = 'key' AND consumer = its_consumer AND dead_letter_key = 'key:' || value
      OFFSET 0) AS l ON true
    CROSS JOIN LATERAL (SELECT CASE kind WHEN 'key' THEN value ELSE l.idempotency_key END) AS m (key)
    WHERE kind <> 'event' AND its_consumer IS NOT NULL
  )
  TABLE message
  UNION
  SELECT given, kind, value, e.event, consumer, key, stored, true
  FROM message
  JOIN outbox_events_of(topic, its_consumer, key_parts,
                        ARRAY(SELECT key FROM message WHERE consumer = its_consumer AND key <> coalesce(CAST(event AS text), '')), read_payloads) AS e USING (key)
  WHERE consumer = its_consumer
$$;


--
-- Name: FUNCTION twinbox_read_as_message(topic text, its_consumer text, key_parts text, ids text[], read_payloads boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_read_as_message(topic text, its_consumer text, key_parts text, ids text[], read_payloads boolean) IS 'Looks up each id that an operator has typed, both as a message key and as the id of a stored message.';


--
-- Name: twinbox_read_in_any_source(text, text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_read_in_any_source(topic text, its_consumer text, key_parts text, ids text[]) RETURNS TABLE(given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
    LANGUAGE sql STABLE
    AS $_$
  WITH spelling AS MATERIALIZED (
    SELECT given, value FROM twinbox_spellings(ids) WHERE kind = 'event' AND given !~ '^group-[0-9a-f]{1,12}(-[0-9]+-[0-9a-f]+)?$'
  ),
  source AS (
    SELECT topic_name, source FROM pubsub_outbox_source WHERE topic_name = topic
    UNION
    SELECT topic_name, source
    FROM (SELECT topic_name, source, event_key FROM pubsub_outbox UNION ALL SELECT topic_name, source, event_key FROM pubsub_outbox_scheduled) AS each
    WHERE event_key IS NOT NULL AND left(event_key, 100) COLLATE "C" = ANY (ARRAY(SELECT left(value, 100) FROM spelling))
    OFFSET 0
  ),
  found AS MATERIALIZED (
    SELECT given, value, event
    FROM spelling, source, outbox_event_id(topic, source, value) AS event
    WHERE EXISTS (TABLE spelling) AND topic_name = topic AND outbox_origin(event) IS NOT NULL
  )
  SELECT given, 'event', value, event, its_consumer, key, stored, true
  FROM found
  LEFT JOIN inbox_messages_of(its_consumer, key_parts, ARRAY(SELECT event FROM found)) USING (event)
  -- The operation payload reads an unknown id as the message key of another consumer's stored message, which may be of another event.
  WHERE its_consumer IS NULL OR NOT EXISTS (
    SELECT
    FROM transactional_inbox_dead_letter AS l
    WHERE l.consumer = ANY (ARRAY(SELECT consumer FROM twinbox_consumers(topic, '', NULL))) AND dead_letter_key = 'key:' || given AND erased_at IS NULL
      AND (inbox_event_id(attributes) IN (SELECT event FROM found AS same WHERE same.given = found.given)) IS NOT TRUE
    OFFSET 0)
$_$;


--
-- Name: FUNCTION twinbox_read_in_any_source(topic text, its_consumer text, key_parts text, ids text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_read_in_any_source(topic text, its_consumer text, key_parts text, ids text[]) IS 'Finds a topic''s events by their event keys, whatever their source, and even if their keys are no longer stored.';


--
-- Name: twinbox_readings(text, text, text, text, text[], boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_readings(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean DEFAULT false) RETURNS TABLE(given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean, is_ambiguous boolean)
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_nestloop TO 'off'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
  WITH reading AS (
    SELECT * FROM twinbox_read_as_message(topic, its_consumer, key_parts, ids, read_payloads)
    UNION ALL
    SELECT * FROM twinbox_read_as_event(topic, source, its_consumer, key_parts, ids)
  ),
  matched AS MATERIALIZED (
    -- The row that erase leaves for an id that it did not find is no match.
    SELECT given, kind, event FROM reading
    WHERE is_known AND (kind <> 'stored' AND (SELECT message_id = '' AND outbox_origin(event) IS NULL FROM transactional_inbox_dead_letter WHERE id = stored)) IS NOT TRUE
  ),
  further AS MATERIALIZED (
    SELECT *
    FROM twinbox_read_in_any_source(topic, its_consumer, key_parts, ARRAY(
      SELECT unnest(ids) WHERE coalesce(CAST(nullif(current_setting('twinbox.any_source', true), '') AS boolean), source = '', true))) AS f
    WHERE NOT EXISTS (SELECT FROM matched AS m WHERE (m.given, m.kind, m.event) = (f.given, f.kind, f.event))
  ),
  known AS (
    SELECT *
    FROM reading
    -- erase also accepts the custom message key of a message that has not arrived, so that remains a possible meaning.
    WHERE CASE WHEN given NOT IN (SELECT given FROM further EXCEPT SELECT given FROM matched) THEN is_known
               ELSE read_payloads AND kind = 'key' AND given !~* '^event:' AND consumer <> '' AND key_parts <> 'attributes.outbox_id' END
    UNION ALL
    TABLE further
  ),
  ambiguous AS (
    SELECT DISTINCT given
    FROM known AS a
    JOIN known AS b USING (given)
    WHERE CASE
            WHEN a.kind = 'event' AND b.kind = 'event' THEN a.event <> b.event
            WHEN (a.kind, a.value) = (b.kind, b.value) THEN false
            ELSE ((a.consumer = b.consumer OR its_consumer = '') AND (a.event = b.event OR a.key = b.key OR a.stored = b.stored)) IS NOT TRUE
          END
    UNION
    -- A plain number never selects a stored message, because it may be the key of an event that does not exist.
    SELECT given FROM known GROUP BY given HAVING bool_and(kind = 'stored' AND value = given)
    UNION
    -- While the list of sources is incomplete, another event may have had the key.
    SELECT given FROM further WHERE EXISTS (SELECT FROM pubsub_outbox_source WHERE topic_name = '' AND pubsub_outbox_source.source = '')
  ),
  -- For an id that was not found, guess from its prefix or format what kind of id it is.
  unknown AS (
    SELECT DISTINCT ON (given) *
    FROM reading AS r
    WHERE NOT EXISTS (SELECT FROM known WHERE given = r.given)
    ORDER BY given, value = given,
             CASE WHEN kind = 'stored' THEN 1 WHEN event = twinbox_uuid(value) AND key IS NOT NULL AND kind = 'event' THEN 2 WHEN kind = 'key' THEN 3 END,
             event = twinbox_uuid(value) IS NOT TRUE
  )
  SELECT known.*, ambiguous.given IS NOT NULL FROM known LEFT JOIN ambiguous USING (given)
  UNION ALL
  SELECT given, kind, value, CASE WHEN kind = 'event' OR value = given THEN twinbox_uuid(value) ELSE event END, consumer,
         CASE WHEN kind = 'key' OR event = twinbox_uuid(value) THEN key END, stored, false, false
  FROM unknown
$$;


--
-- Name: FUNCTION twinbox_readings(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_readings(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean) IS 'Returns every message or event that an id typed by an operator could mean. For example, 7 could be a stored message''s id, a message key or an event key. One match can have several rows, so use is_ambiguous to tell whether an id has several meanings. If its_consumer is NULL, only events are searched. With read_payloads, the topic''s payloads are searched for message keys too. An event key is tried in all of the topic''s sources, unless a source is given. The setting twinbox.any_source overrides that.';


--
-- Name: twinbox_receive_accept(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_receive_accept(topic text, reason text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH accepted AS (
    UPDATE twinbox_receive_status SET unusable = 0, refusing_since = NULL
    WHERE topic_name = topic AND (unusable > 0 OR refusing_since IS NOT NULL)
    RETURNING topic_name
  )
  SELECT twinbox_audit_add('accept_refused', reason, array_agg('webhooks of ' || topic_name))
  FROM accepted
$$;


--
-- Name: FUNCTION twinbox_receive_accept(topic text, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_receive_accept(topic text, reason text) IS 'Ends the alarms about a topic''s refused webhooks. The counts stay.';


--
-- Name: twinbox_receive_recall_sources(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_receive_recall_sources(topic text) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  INSERT INTO twinbox_name
  SELECT 'twinbox.receive.source', topic, source
  FROM ((SELECT source FROM pubsub_outbox WHERE topic_name = topic ORDER BY created_at DESC LIMIT 100000)
        UNION SELECT source FROM pubsub_outbox_source WHERE topic_name = topic) AS used
  WHERE NOT EXISTS (SELECT FROM twinbox_name WHERE (setting, used_by) = ('twinbox.receive.source', topic))
    AND source NOT IN (SELECT source FROM produce_watermark WHERE topic_name = topic)
    -- A longer one would not fit into the index.
    AND octet_length(source) <= 1000
  ON CONFLICT DO NOTHING
$$;


--
-- Name: FUNCTION twinbox_receive_recall_sources(topic text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_receive_recall_sources(topic text) IS 'Before a topic receives its first webhook, records the sources with which services have emitted its events. One may be an earlier receiver, whose events would look new under another source.';


--
-- Name: twinbox_receive_report(text, text, text[], jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_receive_report(topic text, its_source text, its_secrets text[], counts jsonb) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  INSERT INTO twinbox_receive_status (topic_name, source, secrets) VALUES (topic, its_source, its_secrets) ON CONFLICT DO NOTHING;
  UPDATE twinbox_receive_status
  SET source = its_source,
      secrets = its_secrets,
      seen_at = now(),
      accepted_at = CASE WHEN counts -> 'accepted' IS NULL THEN accepted_at ELSE now() END,
      refused = (SELECT coalesce(jsonb_object_agg(key, coalesce(CAST(refused ->> key AS bigint), 0) + coalesce(CAST(counts ->> key AS bigint), 0)), '{}')
                 FROM jsonb_object_keys(refused || (counts - 'accepted')) AS key),
      refused_at = CASE WHEN counts - 'accepted' = '{}' THEN refused_at ELSE now() END,
      refusing_since = CASE WHEN counts -> 'accepted' IS NULL THEN coalesce(refusing_since, CASE WHEN counts - 'no signature' <> '{}' THEN now() END) END,
      unusable = unusable + (SELECT coalesce(sum(CAST(value AS bigint)), 0) FROM jsonb_each_text(counts) WHERE key IN ('no key', 'no attribute', 'unusable value'))
  WHERE topic_name = topic
$$;


--
-- Name: FUNCTION twinbox_receive_report(topic text, its_source text, its_secrets text[], counts jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_receive_report(topic text, its_source text, its_secrets text[], counts jsonb) IS 'Records that a topic''s receiver is running, and adds what it has counted since its last report, such as {"accepted": 9, "no key": 1}.';


--
-- Name: twinbox_receive_start(text, text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_receive_start(topic text, its_source text, its_secrets text[]) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  other text;
BEGIN
  -- Of two receivers that start together, the second must see the first.
  PERFORM pg_advisory_xact_lock(hashtext('twinbox_receive_start'));
  other := min(topic_name) FROM twinbox_receive_status WHERE topic_name <> topic AND secrets && its_secrets AND seen_at > now() - interval '1 minute';
  IF other IS NULL THEN
    PERFORM twinbox_receive_report(topic, its_source, its_secrets, '{}');
  END IF;
  RETURN other;
END
$$;


--
-- Name: FUNCTION twinbox_receive_start(topic text, its_source text, its_secrets text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_receive_start(topic text, its_source text, its_secrets text[]) IS 'Returns another topic whose running receiver has one of these secrets. If there is none, records that this topic''s receiver has started.';


--
-- Name: twinbox_refuse(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_refuse(message text) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
BEGIN
  RAISE EXCEPTION '%', message;
END
$$;


--
-- Name: FUNCTION twinbox_refuse(message text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_refuse(message text) IS 'Raises an error with the given message, which a plain SQL statement cannot do.';


--
-- Name: twinbox_repairs(text, text, text, boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_repairs(part text, state text, call_state text, has_key boolean) RETURNS TABLE(repairs text, advice text)
    LANGUAGE sql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $$
  SELECT repairs, advice
  FROM (VALUES
    (1, state NOT IN ('dead', 'failing') OR state IS NULL, NULL, NULL),
    (2, part = 'outbox' AND state = 'dead', 'outbox-replay, outbox-discard', 'Pub/Sub has rejected these events too often. Fix the cause, and then replay the events.'),
    (3, part = 'outbox', 'outbox-discard', 'Pub/Sub has rejected these events. They are retried automatically, so fix the cause. Discard them only if they must never be published.'),
    (4, NOT has_key, 'inbox-assign-key, inbox-discard', 'These messages arrived without a message key. Assign one and replay them, or discard those whose event is applied.'),
    (5, state = 'failing' AND call_state IN ('unknown', 'unknown, partly done'), 'inbox-replay, call-answer',
        'The calls of these messages may have been made. They are repeated with the same idempotency key, which is safe. If you find one at the service, you can apply its message with the response.'),
    (5, state = 'failing' AND call_state = 'not carried out', 'inbox-replay, call-repeat, inbox-discard',
        'The calls of these messages had no effect, and are retried automatically. If the service gave a reason, the operation payload shows it. A replay retries the calls now, unless their host is paused. To end such a pause early, restart consume. If the service repeats an old error for the idempotency key, use a new one.'),
    (7, state = 'dead', 'inbox-replay, inbox-discard', 'These messages have failed too often. Fix the handler or its data, and then replay the messages.'),
    (8, true, 'inbox-replay, inbox-discard', 'These messages are retried automatically, with a growing backoff. A replay retries them now.')
    UNION ALL
    SELECT 6, advice IS NOT NULL, repairs, advice FROM call_rule WHERE call_rule.state = call_state
  ) AS rule (n, applies, repairs, advice)
  WHERE applies
  ORDER BY n
  LIMIT 1
$$;


--
-- Name: FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_repairs(part text, state text, call_state text, has_key boolean) IS 'Returns the repairs that are safe for a failure, with the usual repair first, and advice on how to choose.';


--
-- Name: twinbox_report_routes(uuid, text[], text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_report_routes(its_process uuid, stopped text[], login text) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  INSERT INTO twinbox_audit (who, action, reason, ids)
  SELECT session_user || '/' || login, CASE WHEN route = ANY (stopped) THEN 'stop_route' ELSE 'start_route' END,
         'Through Hawtio or JMX, in the process ' || process, ARRAY[route || ' ' || name]
  FROM twinbox_process, unnest(stopped || stopped_routes) AS route
  WHERE id = its_process AND (route = ANY (stopped)) <> (route = ANY (stopped_routes));

  UPDATE twinbox_process
  SET stopped_routes = stopped, stopped_at = CASE WHEN stopped <> '{}' THEN coalesce(stopped_at, now()) END
  WHERE id = its_process AND stopped_routes <> stopped;
$$;


--
-- Name: FUNCTION twinbox_report_routes(its_process uuid, stopped text[], login text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_report_routes(its_process uuid, stopped text[], login text) IS 'Records which routes of a process somebody has stopped through JMX, and adds each change to the audit trail.';


--
-- Name: twinbox_request_run(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_request_run(its_job text, its_name text, reason text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  names  CONSTANT text[] := ARRAY(SELECT DISTINCT name FROM twinbox_served WHERE job = its_job AND its_name IN (topic, name) ORDER BY 1);
  -- These queries and consumers of the topic run elsewhere, or not at all.
  others CONSTANT text[] := ARRAY(SELECT name FROM twinbox_part
                                  WHERE NOT is_retired AND name NOT IN (SELECT name FROM twinbox_served WHERE job IN (its_job, part))
                                    AND (part = 'produce' AND starts_with(name, its_name || '/')
                                         OR its_job = 'reconcile' AND name IN (SELECT used_by FROM twinbox_name WHERE (setting, value) = ('topic.name', its_name))));
  paused CONSTANT text := min(p.part || ' of ' || p.name) FROM twinbox_pause AS p, unnest(names) AS asked
                          WHERE (p.part, p.name) IN (('consume', asked), ('produce', substring(asked FROM '^[^/]*(?=/)')));
BEGIN
  IF its_job NOT IN ('produce', 'reconcile') THEN
    RAISE EXCEPTION 'The job must be produce or reconcile.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF coalesce(its_name, '') = '' THEN
    RAISE EXCEPTION 'Nothing is selected. Add --topic or --consumer.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF twinbox_is_held('') THEN
    RAISE EXCEPTION 'The database is on hold, so the service takes no request. The command restore says what to do.';
  ELSIF names = '{}' THEN
    RAISE EXCEPTION 'No running service would run % for %. %', its_job, its_name,
      coalesce('It runs that for ' || (SELECT string_agg(name, ', ' ORDER BY name) FROM twinbox_served WHERE job = its_job) || '.',
               format('Start twinbox serve, and check its --without. Without serve, use the command %s.', its_job));
  ELSIF its_job = 'produce' AND cardinality(names || others) > 1 THEN
    RAISE EXCEPTION 'The topic has several queries. Add --name=%.', array_to_string(names, ' or --name=') USING ERRCODE = 'invalid_parameter_value';
  ELSIF paused IS NOT NULL THEN
    RAISE EXCEPTION '% is paused. Ask again after it has been resumed.', paused;
  END IF;
  PERFORM twinbox_audit_add('request_run', reason, ARRAY[its_job || ' ' || its_name]);
  INSERT INTO twinbox_request (audit_id, job, name, outcome, summary)
  SELECT currval(pg_get_serial_sequence('twinbox_audit', 'id')), its_job, *
  FROM (SELECT unnest(names), NULL, NULL UNION ALL SELECT unnest(others), 'not final', 'No running service has this folder, so it was not checked.') AS asked;
  RETURN array_to_string(names, ', ');
END
$$;


--
-- Name: FUNCTION twinbox_request_run(its_job text, its_name text, reason text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_request_run(its_job text, its_name text, reason text) IS 'Asks a running service to run produce or reconcile for a topic, a consumer or a query (TOPIC/SOURCE). Returns the names that it will run for.';


--
-- Name: twinbox_resolve(text, text, text, text, text[], boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_resolve(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean DEFAULT false) RETURNS TABLE(given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
#variable_conflict use_column
DECLARE
  ambiguous text[];
BEGIN
  FOR given, kind, value, event, consumer, key, stored, is_known, ambiguous IN
    WITH reading AS (
      SELECT * FROM twinbox_readings(topic, source, its_consumer, key_parts, ids, read_payloads)
    )
    SELECT given, kind, value, event, consumer, key, stored, is_known,
           ARRAY(SELECT given FROM reading WHERE is_ambiguous GROUP BY given ORDER BY length(given), given)
    FROM reading
  LOOP
    IF ambiguous <> '{}' THEN
      RAISE EXCEPTION 'The id % is ambiguous%, so nothing was done', ambiguous[1],
        CASE WHEN cardinality(ambiguous) > 1 THEN format(' (and %s more)', cardinality(ambiguous) - 1) ELSE '' END
        USING ERRCODE = 'invalid_parameter_value', HINT = twinbox_choices(topic, source, its_consumer, key_parts, ambiguous[1], read_payloads);
    END IF;
    RETURN NEXT;
  END LOOP;
END
$$;


--
-- Name: FUNCTION twinbox_resolve(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_resolve(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean) IS 'Looks up the event or message for each id that an operator has entered. Fails if an id matches unrelated events or messages.';


--
-- Name: twinbox_resume(text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_resume(its_part text, its_name text, why text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  SELECT twinbox_resume(its_part, its_name, NULL, why)
$$;


--
-- Name: FUNCTION twinbox_resume(its_part text, its_name text, why text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_resume(its_part text, its_name text, why text) IS 'Ends a single pause, and refuses several.';


--
-- Name: twinbox_resume(text, text, text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_resume(its_part text, its_name text, its_pause text, why text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  all_pauses CONSTANT jsonb := (SELECT twinbox_pauses_of(p) FROM twinbox_pause AS p WHERE (part, name) = (its_part, its_name) FOR UPDATE);
  others     CONSTANT jsonb := (SELECT jsonb_agg(one) FROM jsonb_array_elements(all_pauses) AS one
                                WHERE btrim(its_pause) NOT IN (one ->> 'reason', split_part(one ->> 'reason', ': ', 1)));
  listed     CONSTANT text := (SELECT string_agg(format('%L by %s', one ->> 'reason', one ->> 'who'), ', ') FROM jsonb_array_elements(coalesce(others, all_pauses)) AS one);
BEGIN
  IF its_pause IS NULL AND jsonb_array_length(all_pauses) > 1 THEN
    RAISE EXCEPTION '% has several pauses, so nothing was done: %. Name yours by its reason, with --pause.', its_name, listed USING ERRCODE = 'invalid_parameter_value';
  ELSIF others = all_pauses AND NOT EXISTS (SELECT FROM twinbox_audit WHERE action = 'pause' AND btrim(its_pause) IN (reason, split_part(reason, ': ', 1))) THEN
    RAISE EXCEPTION 'No pause has had this name. % stays paused: %.', its_name, listed USING ERRCODE = 'invalid_parameter_value';
  ELSIF others IS NULL THEN
    DELETE FROM twinbox_pause WHERE (part, name) = (its_part, its_name) AND all_pauses IS NOT NULL;
  ELSE
    PERFORM twinbox_set_pauses(its_part, its_name, others) WHERE others <> all_pauses;
    RAISE WARNING '% stays paused: %.', its_name, listed;
  END IF;
  RETURN twinbox_audit_add('resume', why, CASE WHEN all_pauses IS DISTINCT FROM others THEN ARRAY[its_part || ' ' || its_name] END);
END
$$;


--
-- Name: FUNCTION twinbox_resume(its_part text, its_name text, its_pause text, why text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_resume(its_part text, its_name text, its_pause text, why text) IS 'Ends the pause whose reason is its_pause, or begins with that and a colon. If its_pause is NULL, it ends a single pause, and refuses several. Returns 0 if there was none.';


--
-- Name: twinbox_retire(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_retire(its_name text, why text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  it       record;
  obstacle text;
BEGIN
  SELECT * INTO it FROM twinbox_part WHERE name = its_name ORDER BY is_retired, seen_at NULLS FIRST;
  IF NOT FOUND AND its_name NOT IN (SELECT name FROM twinbox_retirement) THEN
    RAISE EXCEPTION 'This database knows no consumer or query named %. It knows: %', its_name,
      (SELECT coalesce(string_agg(name, ', ' ORDER BY name), 'none') FROM twinbox_part WHERE NOT is_retired) USING ERRCODE = 'invalid_parameter_value';
  END IF;
  obstacle := CASE
    WHEN it.seen_at > now() - interval '2 minutes'
      THEN 'it has been running in the last two minutes. Remove its folder from the deployment, wait, and try again'
    WHEN EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_name AND discarded_at IS NULL)
      THEN 'it has stored messages. Deploy it again until it has applied them. Only if they must never be applied, give them up with inbox-discard --ids=all:stored --consumer=' || its_name
    WHEN EXISTS (SELECT FROM transactional_inbox_call AS c WHERE consumer = its_name AND NOT waived AND (open_calls > 0 OR answer IS NOT NULL OR partly_done)
                   AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_name AND idempotency_key = c.idempotency_key))
      THEN 'it has begun calls whose messages are not applied. Deploy it again until it has finished them. If its subscription is gone, reconcile says how to deliver them again'
    WHEN EXISTS (SELECT FROM reconcile_status() AS s JOIN reconcile_open AS o ON o.id = s.verdict WHERE s.consumer = its_name)
      THEN 'reconcile has found a difference or a fault that is still open. The command overview says how to repair or accept it'
    WHEN EXISTS (SELECT FROM twinbox_pause WHERE part = 'consume' AND name = its_name)
      THEN 'it is paused. If the reason for the pause no longer holds, run resume'
  END;
  IF obstacle IS NOT NULL THEN
    RAISE EXCEPTION '% cannot be retired, because %.', its_name, obstacle;
  ELSIF it.is_retired IS NOT FALSE THEN
    RETURN 0;
  END IF;

  WITH maintained AS (DELETE FROM twinbox_retention WHERE consumer = its_name RETURNING retention)
  INSERT INTO twinbox_retirement (part, name, retention)
  SELECT it.part, its_name, coalesce(max(retention), '31 days') FROM maintained
  ON CONFLICT ON CONSTRAINT twinbox_retirement_pkey DO UPDATE SET retired_at = now(), retention = excluded.retention;

  INSERT INTO reconcile_pair (consumer, name, removed_at)
  SELECT consumer, name, now() FROM reconcile_status() WHERE consumer = its_name
  ON CONFLICT ON CONSTRAINT reconcile_pair_pkey DO UPDATE SET removed_at = now();

  -- Without its schedule's row, a query that returns waits for its next scheduled time.
  DELETE FROM twinbox_tick WHERE its_name = CASE job WHEN 'produce' THEN name || '/' || source ELSE name END;
  PERFORM produce_clear_rejects(topic_name, source, why) FROM produce_reject WHERE topic_name || '/' || source = its_name GROUP BY topic_name, source;
  RETURN twinbox_audit_add('retire', why, ARRAY[it.part || ' ' || its_name]);
END
$$;


--
-- Name: FUNCTION twinbox_retire(its_name text, why text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_retire(its_name text, why text) IS 'Stops watching a consumer, or a query named TOPIC/SOURCE, until it runs again. Inbox keys, names and watermarks stay, so a return repeats nothing.';


--
-- Name: twinbox_server(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_server(OUT server text, OUT timeline text) RETURNS record
    LANGUAGE plpgsql
    AS $$
BEGIN
  BEGIN
    server := (pg_control_system()).system_identifier;
  EXCEPTION WHEN OTHERS THEN
  END;
  -- pg_control_checkpoint() lags after a promotion.
  timeline := left(pg_walfile_name(pg_current_wal_lsn()), 8);
EXCEPTION WHEN OTHERS THEN
END
$$;


--
-- Name: FUNCTION twinbox_server(OUT server text, OUT timeline text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_server(OUT server text, OUT timeline text) IS 'Returns the PostgreSQL server''s system identifier and WAL timeline. Each is NULL if a managed service denies access to it.';


--
-- Name: twinbox_set_pauses(text, text, jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_set_pauses(its_part text, its_name text, its_pauses jsonb) RETURNS void
    LANGUAGE sql
    AS $$
  UPDATE twinbox_pause
  SET pauses = its_pauses, who = its_pauses #>> '{0,who}',
      reason = (SELECT string_agg(CASE WHEN n > 1 THEN format('also by %s: ', one ->> 'who') ELSE '' END || (one ->> 'reason'), '; ' ORDER BY n)
                FROM jsonb_array_elements(its_pauses) WITH ORDINALITY AS each (one, n))
  WHERE (part, name) = (its_part, its_name)
$$;


--
-- Name: FUNCTION twinbox_set_pauses(its_part text, its_name text, its_pauses jsonb); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_set_pauses(its_part text, its_name text, its_pauses jsonb) IS 'Replaces the pauses of a consumer or a topic that stays paused.';


--
-- Name: twinbox_spell_keys(text, text, text, text, text[], text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_spell_keys(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[], keys text[]) RETURNS TABLE(id text, spelled text)
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET jit TO 'off'
    AS $_$
  WITH found AS MATERIALIZED (
    SELECT DISTINCT id, event_key, event, topic_name AS topic, source
    FROM unnest(ids, keys) AS listed (id, event_key),
         coalesce(twinbox_uuid(id), (SELECT inbox_event_id(attributes) FROM transactional_inbox_dead_letter AS l
                                     WHERE l.id = CAST(substring(listed.id FROM '^[0-9]{1,18}$') AS bigint))) AS event,
         outbox_origin(event)
    WHERE topic_name IS NOT NULL
  ),
  plain AS MATERIALIZED (
    SELECT id, event_key
    FROM (SELECT topic, array_agg(id) AS ids, array_agg(source) AS sources, array_agg(event_key) AS keys
          FROM (SELECT *, row_number() OVER (PARTITION BY topic) / 1000 AS batch FROM found WHERE event = outbox_event_id(topic, source, event_key)) AS each
          WHERE coalesce(CAST(nullif(current_setting('twinbox.any_source', true), '') AS boolean), its_source = '')
             -- Commands always try these sources.
             OR source = 'service' OR source = its_source AND topic = its_topic
          GROUP BY topic, batch) AS batch,
         twinbox_plain_keys(topic, its_consumer, batch.ids, sources, batch.keys)
  ),
  listed AS (
    SELECT id, given, event, topic
    FROM found, unnest(ARRAY[event_key, 'event:' || event_key]) AS given
    WHERE id IN (SELECT id FROM found EXCEPT SELECT id FROM plain)
  ),
  -- A key may be passed to a command for any of the topic's consumers, for no consumer (''), or for the outbox (NULL).
  command AS (
    SELECT topic, spellings, consumer, coalesce(key_parts, 'attributes.outbox_id') AS key_parts, row_number() OVER () AS n
    FROM (SELECT topic, array_agg(given) AS spellings FROM listed GROUP BY topic) AS topics,
         LATERAL (SELECT * FROM twinbox_consumers(topic, CASE WHEN its_topic IN (topic, '') THEN its_consumer END, own_key_parts)
                  UNION VALUES ('', NULL), (NULL, NULL)) AS consumers
  ),
  reading AS MATERIALIZED (
    SELECT n, given, event AS selected, key
    FROM command, twinbox_readings(topic, CASE WHEN its_topic IN (topic, '') THEN its_source END, command.consumer, key_parts, spellings)
    WHERE is_known AND NOT is_ambiguous
      AND (given !~ '[^\w:/.-]' OR NOT EXISTS (SELECT FROM twinbox_readings(topic, '', command.consumer, key_parts, ARRAY(SELECT twinbox_split(given) EXCEPT SELECT given)) AS part
                                                WHERE part.is_known))
  ),
  tried AS (
    SELECT id, event, given, count(DISTINCT n) = count(DISTINCT n) FILTER (WHERE selected = event OR key = outbox_message_key(key_parts, event)) AS works
    FROM listed JOIN command USING (topic) LEFT JOIN reading USING (n, given)
    GROUP BY id, event, given
  )
  TABLE plain
  UNION ALL
  (SELECT DISTINCT ON (id) id, CASE
     WHEN works THEN given
     WHEN EXISTS (SELECT FROM pubsub_outbox WHERE event_key IS NOT NULL AND left(event_key, 100) COLLATE "C" = CAST(event AS text)) THEN upper(CAST(event AS text))
     ELSE CAST(event AS text) END
   FROM tried
   ORDER BY id, works DESC, length(given))
$_$;


--
-- Name: FUNCTION twinbox_spell_keys(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[], keys text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_spell_keys(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[], keys text[]) IS 'Returns what a listing shows for each event key, so that every command selects the listed event: the key, the key with a prefix, or the event''s id. Each of the ids is that of an event or a stored message.';


--
-- Name: twinbox_spellings(text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_spellings(ids text[]) RETURNS TABLE(given text, kind text, value text, number bigint)
    LANGUAGE sql IMMUTABLE
    AS $_$
  SELECT given, kind, value, CASE WHEN kind = 'stored' AND value ~ '^[0-9]{1,18}$' THEN CAST(value AS bigint) END
  FROM (SELECT DISTINCT unnest(ids)) AS id (given),
       LATERAL (VALUES ('stored', given), ('key', given), ('event', given),
                       (lower(substring(given FROM '(?i)^(stored|key|event):.')), substr(given, strpos(given, ':') + 1))) AS spelling (kind, value)
  WHERE kind IN ('key', 'event') AND given IS NOT NULL OR kind = 'stored' AND value ~ '^[0-9]{1,18}$'
$_$;


--
-- Name: FUNCTION twinbox_spellings(ids text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_spellings(ids text[]) IS 'Lists what each id typed by an operator could refer to, which is a stored message, a message key or an event. Also recognises a prefix that names the kind of id.';


--
-- Name: twinbox_split(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_split(ids text) RETURNS SETOF text
    LANGUAGE sql IMMUTABLE STRICT
    AS $_$
  SELECT unnest(coalesce(array_agg(id ORDER BY n, m), ARRAY[ids]))
  FROM (VALUES ('[\s\u00a0\u202f;''"\u2018-\u201d(){}]', '(?:[0-9a-f-]{36}|group-[0-9a-f-]+|(?:stored|event|key):[0-9a-f-]+)')) AS pattern (gap, own),
       regexp_split_to_table(btrim(ids, E' \t\r'), '\s*[,\n]\s*') WITH ORDINALITY AS pieces (piece, n),
       unnest(CASE WHEN piece ~* format('^%1$s*(?:%2$s(?:%1$s+%2$s)*|[0-9a-f-]*)%1$s*$', gap, own) THEN regexp_split_to_array(piece, gap) ELSE ARRAY[piece] END)
         WITH ORDINALITY AS parts (id, m)
  WHERE id <> ''
$_$;


--
-- Name: FUNCTION twinbox_split(ids text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_split(ids text) IS 'Splits a list of ids at commas and line breaks. Ids that Twinbox has made may also be separated by spaces or semicolons, and numbers may have quotes or brackets. If there are no ids, as in ",", it returns the text itself, because callers treat an empty result as "select everything".';


--
-- Name: twinbox_swap_dry_run(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_swap_dry_run(its_command text, its_repair text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
DECLARE
  hash    CONSTANT bytea := sha256(convert_to(session_user || '/' || its_command, 'UTF8'));
  earlier text;
BEGIN
  DELETE FROM twinbox_dry_run WHERE command IN (SELECT command FROM twinbox_dry_run WHERE at < now() - interval '1 day' FOR UPDATE SKIP LOCKED);
  DELETE FROM twinbox_dry_run WHERE command = hash RETURNING repair INTO earlier;
  INSERT INTO twinbox_dry_run (command, repair) SELECT hash, its_repair WHERE its_repair IS NOT NULL ON CONFLICT DO NOTHING;
  RETURN earlier;
END
$$;


--
-- Name: FUNCTION twinbox_swap_dry_run(its_command text, its_repair text); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_swap_dry_run(its_command text, its_repair text) IS 'Returns what this user''s last dry run of a command has shown within a day, or NULL. Remembers the given repair instead, unless that is NULL.';


--
-- Name: twinbox_tables(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_tables() RETURNS text
    LANGUAGE plpgsql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT oid || '/' || CAST(to_regclass('transactional_inbox') AS oid) FROM pg_database WHERE datname = current_database());
END
$$;


--
-- Name: FUNCTION twinbox_tables(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_tables() IS 'Returns the OIDs of the database and its inbox table. Restoring a dump changes them, which reveals the restore.';


--
-- Name: twinbox_text(bytea); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_text(payload bytea) RETURNS text
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  RETURN convert_from(payload, 'UTF8');
EXCEPTION WHEN data_exception THEN
  RETURN '\x' || encode(payload, 'hex');
END
$$;


--
-- Name: FUNCTION twinbox_text(payload bytea); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_text(payload bytea) IS 'Returns a payload as text or, if it is not UTF-8, in hexadecimal.';


--
-- Name: twinbox_topics(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_topics() RETURNS SETOF text
    LANGUAGE sql STABLE ROWS 10
    AS $$
  WITH RECURSIVE emitted (topic) AS (
    SELECT '' COLLATE "C"
    UNION ALL
    -- This takes one look into each index for each topic.
    SELECT least((SELECT min(topic_name) FROM pubsub_outbox WHERE topic_name > topic), (SELECT min(topic_name) FROM pubsub_outbox_scheduled WHERE topic_name > topic))
    FROM emitted
    WHERE topic IS NOT NULL
  )
  SELECT topic FROM emitted WHERE topic <> ''
  UNION SELECT topic_name FROM produce_watermark
  UNION SELECT topic_name FROM twinbox_retention
  UNION SELECT value FROM twinbox_name WHERE setting = 'topic.name'
$$;


--
-- Name: FUNCTION twinbox_topics(); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_topics() IS 'Returns the topics that have events, a query or a consumer in this database.';


--
-- Name: twinbox_use_names(text[], text[], text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_use_names(settings text[], users text[], names text[]) RETURNS TABLE(setting text, used_by text, value text, known text)
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
  WITH given AS (
    SELECT * FROM unnest(settings, users, names) AS given (setting, used_by, value) WHERE value <> ''
  ),
  changed AS (
    SELECT given.setting, given.used_by, given.value, string_agg(known.value, ' or ' ORDER BY known.value)
    FROM given
    JOIN twinbox_name AS known USING (setting, used_by)
    GROUP BY 1, 2, 3
    HAVING bool_and(known.value <> given.value)
  ),
  recorded AS (
    INSERT INTO twinbox_name SELECT * FROM given WHERE NOT EXISTS (TABLE changed) ON CONFLICT DO NOTHING
  )
  TABLE changed
$$;


--
-- Name: FUNCTION twinbox_use_names(settings text[], users text[], names text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_use_names(settings text[], users text[], names text[]) IS 'Detects a renamed topic, source or consumer. Returns the given names that differ from those in the database. If none differs, records the names.';


--
-- Name: twinbox_versions(text, text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.twinbox_versions(action text, ids text[]) RETURNS text[]
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $_$
  SELECT call_lock(ARRAY(SELECT CAST(substring(unnest(ids) FROM '^stored:([0-9]{1,18})$') AS bigint)));
  SELECT FROM twinbox_pause WHERE action = 'resume' AND part || ' ' || name = ANY (ids) FOR UPDATE;
  SELECT FROM produce_changed WHERE action = 'accept_changed' AND id = ANY (ARRAY(SELECT twinbox_uuid(unnest(ids)))) ORDER BY id FOR UPDATE;
  SELECT FROM twinbox_receive_status WHERE action = 'accept_refused' AND 'webhooks of ' || topic_name = ANY (ids) FOR UPDATE;
  SELECT array_agg(left(md5(concat(CASE
    WHEN action = 'accept_refused' THEN (SELECT concat(unusable, ' ', extract(EPOCH FROM refusing_since)) FROM twinbox_receive_status WHERE 'webhooks of ' || topic_name = given)
    WHEN action = 'resume' THEN (SELECT concat(id, reason) FROM twinbox_pause WHERE part || ' ' || name = given)
    WHEN action IN ('produce_allow', 'produce_set_watermark') THEN (SELECT CAST(max(id) AS text) FROM twinbox_audit AS a WHERE a.action = twinbox_versions.action)
    WHEN action = 'accept_changed' THEN (SELECT CAST(payload_hash AS text) FROM produce_changed WHERE id = twinbox_uuid(given))
    WHEN action = 'produce_clear_rejects' THEN (SELECT string_agg(concat(id, reason), '' ORDER BY id) FROM produce_reject
                                                WHERE twinbox_uuid(given) IN (id, outbox_event_id(topic_name, source, event_key)))
    WHEN action = 'erase' THEN (SELECT string_agg(CAST(ROW(key_number, open_calls > 0, answer) AS text), '' ORDER BY consumer) FROM transactional_inbox_call
                                WHERE consumer = ANY (ARRAY(SELECT consumer FROM transactional_inbox_consumer)) AND idempotency_key = given)
    WHEN action LIKE 'outbox%' THEN (SELECT replace(state, 'waiting', 'due') FROM pubsub_outbox_status WHERE id = twinbox_uuid(given))
    ELSE (SELECT CAST(ROW(l.idempotency_key, l.discarded_at, l.replay, l.error_kind, CASE l.due_at WHEN 'infinity' THEN l.last_dead_at END,
                          call_state(l, c), c.key_number, c.answer, CASE action WHEN 'call_never_made' THEN c.open_calls END) AS text)
          FROM transactional_inbox_dead_letter AS l
          LEFT JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
          WHERE l.id = CAST(substring(given FROM '^stored:([0-9]{1,18})$') AS bigint))
  END)), 12) ORDER BY n)
  FROM unnest(ids) WITH ORDINALITY AS list (given, n)
$_$;


--
-- Name: FUNCTION twinbox_versions(action text, ids text[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.twinbox_versions(action text, ids text[]) IS 'Locks what a repair would change, and returns a hash of each part''s state. A commit changes only the parts whose hash is that of the dry run. An automatic retry that fails in the same way leaves the hash as it is, unless the operator says that no attempt has had an effect.';


--
-- Name: call_rule; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.call_rule AS
 SELECT rule.caution,
    rule.state,
    string_to_array(rule.allows, ' '::text) AS allows,
    (rule.kind = ANY (ARRAY['untried'::text, 'in doubt'::text])) AS is_in_doubt,
    advice.repairs,
    advice.advice,
    advice.next_step
   FROM (( VALUES (1,'none'::text,NULL::text,'replay'::text), (2,'none, untried'::text,'untried'::text,'replay:error replay:id'::text), (3,'not carried out'::text,'refused'::text,'replay answer repeat'::text), (4,'carried out'::text,'carried out'::text,'replay answer share resend'::text), (5,'carried out, several requests'::text,'carried out'::text,'replay answer share'::text), (6,'carried out, in use'::text,'carried out'::text,'replay answer share'::text), (7,'in flight'::text,'in flight'::text,'replay answer'::text), (8,'unknown'::text,'unknown'::text,'replay answer start-over never-made'::text), (9,'unknown, at most once'::text,'unknown once'::text,'replay answer share start-over never-made'::text), (10,'unknown, partly done'::text,'partly done'::text,'replay answer start-over'::text), (11,'unknown, partly done, at most once'::text,'partly done once'::text,'replay answer share start-over'::text), (12,'unknown, settings changed'::text,'settings'::text,'replay answer start-over never-made same-account'::text), (13,'unknown, partly done, settings changed'::text,'settings, partly'::text,'replay answer start-over same-account'::text), (14,'unknown, in doubt, recent'::text,'in doubt'::text,'answer share start-over never-made waive make-all make replay:error'::text), (15,'unknown, in doubt, recent, was failing'::text,'in doubt'::text,'answer share start-over never-made waive make-all make replay:error'::text), (16,'unknown, in doubt'::text,'in doubt'::text,'answer share start-over never-made waive make-all make'::text), (17,'unknown, in doubt, unclear'::text,'in doubt'::text,'answer share start-over never-made waive make-all'::text), (18,'unknown, in doubt, recent, partly done'::text,'in doubt'::text,'answer share start-over replay:error'::text), (19,'unknown, in doubt, partly done'::text,'in doubt'::text,'answer share start-over'::text)) rule(caution, state, kind, allows)
     LEFT JOIN ( VALUES ('untried'::text,'inbox-replay, inbox-discard'::text,'These messages have not been attempted. Their error says what to check. Replay those that should be applied, by their ids, and discard the others.'::text,'dead letter that a restore has left to you. Its error says what to check. Then replay it with --ids, or run inbox-discard'::text), ('refused'::text,'inbox-replay, call-repeat, inbox-discard'::text,'The calls of these messages had no effect. If the service gave a reason, the operation payload shows it. Fix the cause and replay the messages. If the service repeats its error for the old idempotency key, use a new one.'::text,'dead letter whose call was not made. Run inbox-replay, call-repeat or inbox-discard'::text), ('carried out'::text,'inbox-replay, call-answer'::text,'The calls of these messages were made, and their responses are stored. Fix the handler and replay the messages, which makes no second call. If the handler cannot use the response, apply them with another one. Discarding them would not undo the calls.'::text,'dead letter whose call was made, so look at the service before you discard it. Run inbox-replay or, if the handler cannot use the response, call-answer'::text), ('in flight'::text,NULL::text,'The calls of these messages are in flight. Wait until they have ended.'::text,'its call is in flight. Try again when it has ended'::text), ('unknown'::text,'call-answer, call-never-made, inbox-replay'::text,'The calls of these messages may have been made. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service. If it has done what was asked, apply the message with its response. Call again with a new key only if the service has acted on no request of the call, and will not.'::text,'dead letter whose call may have been made. Look at the service, then run call-answer or call-never-made. But if you can fix its error, run inbox-replay, which uses the same keys'::text), ('unknown once'::text,'call-answer, call-never-made'::text,'The calls of these messages may have been made, and are never repeated automatically. Look at the service. Apply the messages with a response if it has done what was asked, or if a missing effect is better than a second one. Call again only if the service has acted on no request of the call.'::text,'dead letter whose call may have been made. Look at the service, then run call-answer or call-never-made'::text), ('partly done'::text,'inbox-replay, call-answer'::text,'A request of each call has succeeded. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service, make the missing requests by hand, and apply the message with a response.'::text,'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer. But if you can fix its error, run inbox-replay, which uses the same keys'::text), ('partly done once'::text,'call-answer'::text,'A request of each call has succeeded, and must not be sent twice. Look at the service, make the missing requests by hand, and apply the messages with a response.'::text,'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer'::text), ('settings'::text,'call-answer, call-never-made, call-same-account'::text,'The calls of these messages may have been made with other settings. Every change since a call was first made counts, not only the latest: a call may have been waiting since a move to another account. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account. If the call was made, run call-answer with its response. Run call-never-made only if the old service has acted on no request of the call, and will not.'::text,'dead letter whose call may have been made with other settings. Only if the account is still the same as when the call was first made, run call-same-account. Otherwise, look in the old account, then run call-answer or call-never-made'::text), ('settings, partly'::text,'call-answer, call-same-account'::text,'A request of each call has succeeded with other settings. Every change since a call was first made counts, not only the latest: a call may have been waiting since a move to another account. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account, make the missing requests by hand, and run call-answer.'::text,'a request of its call has succeeded with other settings. Only if the account is still the same as when the call was first made, run call-same-account. Otherwise, look in the old account, make the missing requests by hand, and run call-answer'::text), ('in doubt'::text,'call-answer'::text,'The calls of these messages may have been made before a restore. call-settle settles them from the service''s records.'::text,'dead letter whose call may have been made before a restore. Run doubts, which says how to settle it with call-settle'::text)) advice(kind, repairs, advice, next_step) USING (kind));


--
-- Name: VIEW call_rule; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.call_rule IS 'Lists the allowed repairs and the advice for operators for each state of an external call. In the column "allows", "replay" also allows every variant of replay. For a group of calls in different states, operators see the advice with the highest "caution".';


--
-- Name: charge; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.charge (
    invoice_id text NOT NULL,
    total numeric(38,9) NOT NULL,
    charge_id text NOT NULL
);


--
-- Name: customer_balance; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.customer_balance (
    customer_id text NOT NULL,
    balance numeric(38,9) NOT NULL,
    entries integer NOT NULL
);


--
-- Name: inbox_call; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.inbox_call AS
 SELECT l.id,
    l.consumer,
    l.idempotency_key AS key,
    rule.caution,
    rule.state,
    rule.allows,
    rule.is_in_doubt,
    rule.repairs,
    rule.advice,
    rule.next_step
   FROM ((public.transactional_inbox_dead_letter l
     CROSS JOIN LATERAL ( SELECT
                CASE
                    WHEN (i.consumer IS NULL) THEN public.call_state(same.*, c.*)
                    ELSE 'none'::text
                END AS "case"
           FROM ((public.transactional_inbox_dead_letter same
             LEFT JOIN public.transactional_inbox_call c ON (((c.consumer = l.consumer) AND (c.idempotency_key = l.idempotency_key))))
             LEFT JOIN public.transactional_inbox i ON (((i.consumer = l.consumer) AND (i.idempotency_key = l.idempotency_key))))
          WHERE (same.id = l.id)
         OFFSET 0) call(state))
     JOIN public.call_rule rule USING (state))
  WHERE ((num_nulls(l.discarded_at) = 1) AND (l.idempotency_key IS NOT NULL));


--
-- Name: VIEW inbox_call; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.inbox_call IS 'Lists the stored messages with the state of their external call, and the rule for that state from the view call_rule. Leaves out discarded messages and those without a message key.';


--
-- Name: inbox_dead; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.inbox_dead AS
 SELECT l.id,
    l.consumer,
    l.idempotency_key AS key,
    l.last_dead_at AS dead_at,
    l.attempts,
    l.reason AS last_error,
    l.published_at,
    l.message_id,
    l.replay,
    l.ordering_key,
    ( SELECT count(*) AS count
           FROM public.transactional_inbox_dead_letter later
          WHERE ((later.consumer = l.consumer) AND (later.ordering_key = l.ordering_key) AND (later.id > l.id) AND (later.discarded_at IS NULL))) AS holds_back
   FROM public.transactional_inbox_dead_letter l
  WHERE ((l.discarded_at IS NULL) AND (l.due_at = 'infinity'::timestamp with time zone) AND (NOT (EXISTS ( SELECT
           FROM public.transactional_inbox i
          WHERE ((i.consumer = l.consumer) AND (i.idempotency_key = l.idempotency_key))))));


--
-- Name: VIEW inbox_dead; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.inbox_dead IS 'The dead letters, such as messages that have failed too often or arrived without a key. The column "replay" is true if a replay is pending.';


--
-- Name: transactional_inbox_failure; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.transactional_inbox_failure (
    consumer text NOT NULL COLLATE pg_catalog."C",
    idempotency_key text NOT NULL COLLATE pg_catalog."C",
    attempts integer DEFAULT 1 NOT NULL,
    last_error text NOT NULL,
    last_failed_at timestamp with time zone DEFAULT now() NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='1000');


--
-- Name: TABLE transactional_inbox_failure; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.transactional_inbox_failure IS 'How often the handler has failed for a message so far, over all pods.';


--
-- Name: inbox_failing; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.inbox_failing AS
 SELECT f.consumer,
    f.idempotency_key AS key,
    f.attempts,
    f.last_error,
    f.last_failed_at
   FROM public.transactional_inbox_failure f
  WHERE ((f.last_failed_at > (now() - '01:00:00'::interval)) AND (NOT (EXISTS ( SELECT
           FROM public.transactional_inbox i
          WHERE ((i.consumer = f.consumer) AND (i.idempotency_key = f.idempotency_key))))))
UNION ALL
 SELECT transactional_inbox_dead_letter.consumer,
    transactional_inbox_dead_letter.idempotency_key AS key,
    transactional_inbox_dead_letter.attempts,
    transactional_inbox_dead_letter.reason AS last_error,
    transactional_inbox_dead_letter.last_dead_at AS last_failed_at
   FROM public.transactional_inbox_dead_letter
  WHERE ((transactional_inbox_dead_letter.due_at < 'infinity'::timestamp with time zone) AND (transactional_inbox_dead_letter.failures > 0) AND (transactional_inbox_dead_letter.discarded_at IS NULL));


--
-- Name: VIEW inbox_failing; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.inbox_failing IS 'Messages whose handler has failed, and that will be tried again.';


--
-- Name: ledger_entry; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ledger_entry (
    entry_id bigint NOT NULL,
    event_id text NOT NULL,
    invoice_id text NOT NULL,
    customer_id text NOT NULL,
    event_type text NOT NULL,
    total numeric(38,9) NOT NULL,
    posting numeric(38,9) NOT NULL,
    occurred_at timestamp with time zone NOT NULL
);


--
-- Name: ledger_entry_entry_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.ledger_entry ALTER COLUMN entry_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.ledger_entry_entry_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: outbox_dead; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.outbox_dead AS
 SELECT o.id,
    q.topic_name AS topic,
    q.attempts,
    q.last_error,
    q.ordering_key,
    o.created_at
   FROM (public.pubsub_outbox_queue q
     JOIN public.pubsub_outbox o ON ((o.seq = q.seq)))
  WHERE (q.due_at = 'infinity'::timestamp with time zone);


--
-- Name: VIEW outbox_dead; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.outbox_dead IS 'Events that Pub/Sub has rejected too many times. Later events of the same ordering key wait for them.';


--
-- Name: produce_allowance; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.produce_allowance (
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    events bigint NOT NULL,
    amount numeric
);


--
-- Name: TABLE produce_allowance; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.produce_allowance IS 'How many new events the next run may queue, despite twinbox.produce.max-events.';


--
-- Name: COLUMN produce_allowance.amount; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.produce_allowance.amount IS 'What their amounts may add up to, despite twinbox.produce.max-amount.';


--
-- Name: produce_changed; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.produce_changed (
    id uuid NOT NULL,
    topic_name text NOT NULL,
    source text NOT NULL,
    event_key text NOT NULL,
    known_hash bytea NOT NULL,
    payload_hash bytea NOT NULL,
    last_seen_at timestamp with time zone DEFAULT now() NOT NULL,
    times_seen integer DEFAULT 1 NOT NULL,
    accepted_hash bytea,
    earlier_hashes bytea[],
    refused_due_at timestamp with time zone
);


--
-- Name: TABLE produce_changed; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.produce_changed IS 'Events seen again under the same key with a different payload. They are not sent again.';


--
-- Name: COLUMN produce_changed.accepted_hash; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.produce_changed.accepted_hash IS 'The row is an open fault while this is distinct from payload_hash.';


--
-- Name: COLUMN produce_changed.earlier_hashes; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.produce_changed.earlier_hashes IS 'The last values of payload_hash, newest first.';


--
-- Name: COLUMN produce_changed.refused_due_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.produce_changed.refused_due_at IS 'The time for which the key was used again, after its event had been cancelled or emitted. payload_hash then covers this time too.';


--
-- Name: produce_preview; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.produce_preview (
    id uuid NOT NULL,
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    started_at timestamp with time zone DEFAULT now() NOT NULL,
    max_bytes_billed bigint NOT NULL,
    bytes_billed bigint
);


--
-- Name: TABLE produce_preview; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.produce_preview IS 'What each query of the command preview has cost.';


--
-- Name: produce_reject; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.produce_reject (
    id uuid NOT NULL,
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    event_key text COLLATE pg_catalog."C",
    reason text NOT NULL,
    payload bytea,
    attributes text,
    ordering_key text,
    last_seen_at timestamp with time zone DEFAULT now() NOT NULL,
    watermark timestamp with time zone
);


--
-- Name: TABLE produce_reject; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.produce_reject IS 'Rows of a query that Pub/Sub would reject, with the reason.';


--
-- Name: produce_run; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.produce_run (
    run_id uuid DEFAULT gen_random_uuid() NOT NULL,
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    backfill text NOT NULL COLLATE pg_catalog."C",
    started_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    finished_at timestamp with time zone,
    watermark timestamp with time zone NOT NULL,
    since timestamp with time zone NOT NULL,
    until timestamp with time zone NOT NULL,
    newest timestamp with time zone,
    max_bytes_billed bigint NOT NULL,
    bytes_billed bigint,
    rows_read bigint DEFAULT 0 NOT NULL,
    rows_queued bigint DEFAULT 0 NOT NULL,
    rows_rejected bigint DEFAULT 0 NOT NULL,
    rows_changed bigint DEFAULT 0 NOT NULL,
    error text,
    amount numeric
);


--
-- Name: TABLE produce_run; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.produce_run IS 'One row per run, kept for 35 days. A run whose process died has no finished_at.';


--
-- Name: COLUMN produce_run.amount; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.produce_run.amount IS 'For a backfill with twinbox.produce.max-amount: the sum of the absolute amounts of the new events that the run has found.';


--
-- Name: twinbox_tick; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_tick (
    job text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    schedule text NOT NULL,
    seen_at timestamp with time zone DEFAULT now() NOT NULL,
    due_at timestamp with time zone,
    attempts integer DEFAULT 0 NOT NULL,
    next_tick timestamp with time zone,
    leased_until timestamp with time zone,
    is_watched boolean DEFAULT false NOT NULL
);


--
-- Name: TABLE twinbox_tick; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_tick IS 'When a topic''s produce or a consumer''s reconcile is due. While a new schedule is rolled out, the job has a row for each.';


--
-- Name: COLUMN twinbox_tick.due_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_tick.due_at IS 'The first tick that no successful run has followed. NULL on demand.';


--
-- Name: COLUMN twinbox_tick.next_tick; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_tick.next_tick IS 'The tick after the last attempt, at which attempts are counted from 1 again.';


--
-- Name: COLUMN twinbox_tick.is_watched; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_tick.is_watched IS 'Whether a maintain process has reported this query. It does so every minute, whereas a single run reports only while it lasts.';


--
-- Name: produce_schedule; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.produce_schedule AS
 SELECT t.name AS topic_name,
    t.source,
    t.schedule,
    t.due_at,
    t.seen_at,
    GREATEST((now() - t.due_at), '00:00:00'::interval) AS overdue
   FROM ( SELECT DISTINCT ON (twinbox_tick.name, twinbox_tick.source) twinbox_tick.job,
            twinbox_tick.name,
            twinbox_tick.source,
            twinbox_tick.schedule,
            twinbox_tick.seen_at,
            twinbox_tick.due_at,
            twinbox_tick.attempts,
            twinbox_tick.next_tick,
            twinbox_tick.leased_until,
            twinbox_tick.is_watched
           FROM public.twinbox_tick
          WHERE (twinbox_tick.job = 'produce'::text)
          ORDER BY twinbox_tick.name, twinbox_tick.source, twinbox_tick.seen_at DESC) t
  WHERE ((t.schedule <> ''::text) AND ((t.seen_at > (now() - '2 days'::interval)) OR (EXISTS ( SELECT
           FROM public.produce_run r
          WHERE ((r.topic_name = t.name) AND (r.source = t.source))))));


--
-- Name: VIEW produce_schedule; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.produce_schedule IS 'The sources that set twinbox.produce.schedule, and when their next run is due.';


--
-- Name: produce_table; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.produce_table (
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    table_name text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: TABLE produce_table; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.produce_table IS 'The BigQuery tables that the queries of a topic have named, as dataset.table in lower case. A wildcard table ends with *.';


--
-- Name: produce_watermark; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.produce_watermark (
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    backfill text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C",
    watermark timestamp with time zone NOT NULL,
    until timestamp with time zone,
    updated_at timestamp with time zone DEFAULT now() NOT NULL,
    beginning timestamp with time zone
);


--
-- Name: TABLE produce_watermark; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.produce_watermark IS 'Rows up to the watermark are in the outbox. To read a source again from an earlier time, set it back.';


--
-- Name: COLUMN produce_watermark.beginning; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.produce_watermark.beginning IS 'The twinbox.produce.from of its last run. NULL if 0.6.0 or earlier made all its runs.';


--
-- Name: pubsub_outbox_done; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_outbox_done (
    id uuid NOT NULL,
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL,
    payload_hash bytea NOT NULL,
    done_at timestamp with time zone DEFAULT now() NOT NULL,
    message_id text,
    discard_reason text,
    was_scheduled boolean,
    attributes_hash bigint,
    CONSTRAINT pubsub_outbox_done_one_outcome CHECK (((message_id IS NULL) <> (discard_reason IS NULL)))
)
WITH (autovacuum_vacuum_insert_scale_factor='0.05');


--
-- Name: TABLE pubsub_outbox_done; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.pubsub_outbox_done IS 'Events that were published (message_id) or discarded by an operator (discard_reason). Kept when retention deletes the payload, so that an event is never queued twice.';


--
-- Name: COLUMN pubsub_outbox_done.was_scheduled; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.pubsub_outbox_done.was_scheduled IS 'True if the event was cancelled, discarded or erased while it was still scheduled.';


--
-- Name: COLUMN pubsub_outbox_done.attributes_hash; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.pubsub_outbox_done.attributes_hash IS 'See outbox_attributes_hash. NULL if the event was cancelled or erased, or if 0.12.0 or earlier has stored the row.';


--
-- Name: pubsub_outbox_scheduled; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_outbox_scheduled (
    seq bigint NOT NULL,
    id uuid NOT NULL,
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL,
    event_key text NOT NULL,
    payload bytea NOT NULL,
    attributes jsonb NOT NULL,
    ordering_key text,
    due_at timestamp with time zone NOT NULL,
    scheduled_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT pubsub_outbox_scheduled_source_not_blank CHECK ((btrim(source) <> ''::text))
)
WITH (autovacuum_vacuum_scale_factor='0.02');


--
-- Name: TABLE pubsub_outbox_scheduled; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.pubsub_outbox_scheduled IS 'The events of outbox_schedule. dispatch moves each into the outbox when it is due.';


--
-- Name: pubsub_outbox_scheduled_seq_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.pubsub_outbox_scheduled ALTER COLUMN seq ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.pubsub_outbox_scheduled_seq_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: pubsub_outbox_seq_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.pubsub_outbox ALTER COLUMN seq ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.pubsub_outbox_seq_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: pubsub_outbox_source; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_outbox_source (
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL,
    hash text GENERATED ALWAYS AS (md5(source)) STORED NOT NULL
);


--
-- Name: TABLE pubsub_outbox_source; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.pubsub_outbox_source IS 'The sources of events whose keys are no longer stored. A row without a topic means that those of 0.10.0 and earlier are missing.';


--
-- Name: pubsub_outbox_status; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.pubsub_outbox_status AS
 SELECT id,
    COALESCE(event.topic_name, done.topic_name) AS topic_name,
    COALESCE(event.source, done.source) AS source,
    event.ordering_key,
    event.created_at,
        CASE
            WHEN (queue.due_at = 'infinity'::timestamp with time zone) THEN 'dead'::text
            WHEN (queue.due_at > now()) THEN 'waiting'::text
            WHEN (queue.due_at <= now()) THEN 'due'::text
            WHEN (done.message_id IS NOT NULL) THEN 'published'::text
            WHEN (done.discard_reason IS NOT NULL) THEN 'discarded'::text
            ELSE NULL::text
        END AS state,
    queue.due_at,
    COALESCE(queue.attempts, 0) AS attempts,
    queue.last_error,
    done.done_at,
    done.message_id,
    done.discard_reason,
    NULL::text AS lock_id,
    NULL::timestamp with time zone AS locked_at,
    queue.due_at AS next_retry_at,
        CASE
            WHEN (done.message_id IS NOT NULL) THEN done.done_at
            ELSE NULL::timestamp with time zone
        END AS completed_at,
        CASE
            WHEN (queue.due_at = 'infinity'::timestamp with time zone) THEN event.created_at
            ELSE NULL::timestamp with time zone
        END AS dead_at,
        CASE
            WHEN (done.discard_reason IS NOT NULL) THEN done.done_at
            ELSE NULL::timestamp with time zone
        END AS discarded_at,
    NULL::text AS discarded_by
   FROM ((public.pubsub_outbox event
     FULL JOIN public.pubsub_outbox_done done USING (id))
     LEFT JOIN public.pubsub_outbox_queue queue USING (seq))
UNION ALL
 SELECT s.id,
    s.topic_name,
    s.source,
    s.ordering_key,
    NULL::timestamp with time zone AS created_at,
    'scheduled'::text AS state,
    s.due_at,
    0 AS attempts,
    NULL::text AS last_error,
    NULL::timestamp with time zone AS done_at,
    NULL::text AS message_id,
    NULL::text AS discard_reason,
    NULL::text AS lock_id,
    NULL::timestamp with time zone AS locked_at,
    NULL::timestamp with time zone AS next_retry_at,
    NULL::timestamp with time zone AS completed_at,
    NULL::timestamp with time zone AS dead_at,
    NULL::timestamp with time zone AS discarded_at,
    NULL::text AS discarded_by
   FROM public.pubsub_outbox_scheduled s
  WHERE ((NOT (EXISTS ( SELECT
           FROM public.pubsub_outbox
          WHERE (pubsub_outbox.id = s.id)))) AND (NOT (EXISTS ( SELECT
           FROM public.pubsub_outbox_done
          WHERE (pubsub_outbox_done.id = s.id)))));


--
-- Name: VIEW pubsub_outbox_status; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.pubsub_outbox_status IS 'Every event with its state: scheduled, due, waiting for its next attempt, dead, published or discarded.';


--
-- Name: reconcile_open; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.reconcile_open AS
 SELECT d.id,
    d.consumer,
    d.name,
    d.checked_at,
    d.since,
    d.first_lost_at
   FROM public.reconcile_result d
  WHERE (d.may_be_open AND (d.accepted_at IS NULL) AND ((d.result = 'different'::text) OR ((d.result = 'failed'::text) AND (d.findings IS NOT NULL))) AND (NOT (EXISTS ( SELECT
           FROM public.reconcile_result
          WHERE ((reconcile_result.consumer = d.consumer) AND (reconcile_result.name = d.name) AND (reconcile_result.checked_at > d.checked_at) AND (NOT reconcile_result.is_advisory) AND ((reconcile_result.result = 'balanced'::text) OR ((reconcile_result.result = d.result) AND (reconcile_result.accepted_at IS NOT NULL)) OR
                CASE reconcile_result.name
                    WHEN ''::text THEN reconcile_result.is_excused
                    ELSE ((reconcile_result.result = 'nothing compared'::text) AND (reconcile_result.is_excused OR (reconcile_result.scheduled AND (NOT reconcile_result.is_excused))))
                END) AND (reconcile_result.unsettled = 0) AND (reconcile_result.since <= GREATEST(d.since, reconcile_result.origin)) AND
                CASE reconcile_result.name
                    WHEN ''::text THEN (reconcile_result.is_excused IS NOT NULL)
                    ELSE (reconcile_result.until >= d.until)
                END)
         OFFSET 0))));


--
-- Name: VIEW reconcile_open; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.reconcile_open IS 'The unresolved differences in totals that `reconcile` has found and, under the empty name, the events that need a repair. They are resolved once an operator accepts them, or a later run covers their time range and finds nothing else than what was accepted.';


--
-- Name: reconcile_pair; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.reconcile_pair (
    consumer text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    scheduled_since timestamp with time zone,
    removed_at timestamp with time zone,
    hash text
);


--
-- Name: TABLE reconcile_pair; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.reconcile_pair IS 'The pairs of totals that a consumer''s maintain has found in its folder.';


--
-- Name: COLUMN reconcile_pair.name; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_pair.name IS 'Empty if a nightly run is expected, but the folder has no pair.';


--
-- Name: COLUMN reconcile_pair.scheduled_since; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_pair.scheduled_since IS 'Since when a nightly run is expected (twinbox.reconcile.scheduled), or NULL.';


--
-- Name: COLUMN reconcile_pair.removed_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_pair.removed_at IS 'When maintain last started without this pair. Earlier results no longer count.';


--
-- Name: COLUMN reconcile_pair.hash; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.reconcile_pair.hash IS 'Identifies the text of the deployed totals. NULL if that is unknown, in which case any totals count.';


--
-- Name: reconcile_result_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.reconcile_result ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.reconcile_result_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: reconcile_unequal; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.reconcile_unequal (
    consumer text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    group_hash bigint NOT NULL,
    since timestamp with time zone DEFAULT now() NOT NULL
);


--
-- Name: TABLE reconcile_unequal; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.reconcile_unequal IS 'The groups of a pair of totals that no nightly run has found equal since the given time.';


--
-- Name: transactional_inbox_consumer; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.transactional_inbox_consumer (
    consumer text NOT NULL COLLATE pg_catalog."C",
    subscription text NOT NULL,
    seen_at timestamp with time zone DEFAULT now() NOT NULL,
    returned_at timestamp with time zone,
    began_at timestamp with time zone DEFAULT now(),
    repeat_call interval,
    route_version text,
    files_version text,
    call_changed_at timestamp with time zone,
    key_suffix text,
    key_suffix_route text,
    longest_retention interval DEFAULT '7 days'::interval NOT NULL,
    settings_salt uuid DEFAULT gen_random_uuid() NOT NULL,
    settings_version text,
    settings_changed_at timestamp with time zone,
    receives_all boolean DEFAULT true NOT NULL
);


--
-- Name: TABLE transactional_inbox_consumer; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.transactional_inbox_consumer IS 'The subscription whose messages each consumer name stands for, and when a process has last read it.';


--
-- Name: COLUMN transactional_inbox_consumer.returned_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.returned_at IS 'When a process last began to read after a minute or more without any.';


--
-- Name: COLUMN transactional_inbox_consumer.began_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.began_at IS 'When its first process started. NULL if that was one of 0.6.0 or earlier, before the upgrade.';


--
-- Name: COLUMN transactional_inbox_consumer.repeat_call; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.repeat_call IS 'Its twinbox.consume.repeat-call, or NULL if it is not known to make calls.';


--
-- Name: COLUMN transactional_inbox_consumer.call_changed_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.call_changed_at IS 'Since when it has had this route_version and files_version.';


--
-- Name: COLUMN transactional_inbox_consumer.key_suffix; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.key_suffix IS 'What its call appends to the idempotency key. NULL unless the call has one request with a fixed suffix.';


--
-- Name: COLUMN transactional_inbox_consumer.key_suffix_route; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.key_suffix_route IS 'The route_version that has this suffix. Pods of 0.7.0 record only the version.';


--
-- Name: COLUMN transactional_inbox_consumer.longest_retention; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.longest_retention IS 'The longest twinbox.subscription.retention that it has had.';


--
-- Name: COLUMN transactional_inbox_consumer.settings_version; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.settings_version IS 'The hash of the settings that its call reads, in the process that was seen last.';


--
-- Name: COLUMN transactional_inbox_consumer.receives_all; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.transactional_inbox_consumer.receives_all IS 'Whether it should receive every event that this outbox publishes for its topic.';


--
-- Name: transactional_inbox_dead_letter_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.transactional_inbox_dead_letter ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.transactional_inbox_dead_letter_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: twinbox_audit; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_audit (
    id bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    who text DEFAULT concat_ws('/'::text, SESSION_USER, NULLIF(current_setting('application_name'::text), ''::text)) NOT NULL,
    action text NOT NULL,
    reason text NOT NULL,
    ids text[] NOT NULL,
    name text,
    keys text[],
    groups text[] DEFAULT string_to_array(NULLIF(current_setting('twinbox.groups'::text, true), ''::text), ','::text),
    operation text,
    events text[],
    consumers text[]
);


--
-- Name: TABLE twinbox_audit; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_audit IS 'Who repaired what, and why. One row per repair.';


--
-- Name: COLUMN twinbox_audit.who; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_audit.who IS 'The database user and, after a slash, the name that the application gave the session.';


--
-- Name: COLUMN twinbox_audit.name; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_audit.name IS 'The consumer whose messages were repaired, or the topic of the events.';


--
-- Name: COLUMN twinbox_audit.keys; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_audit.keys IS 'The keys of the stored messages in ids. Their rows are deleted when they take effect, and nothing knows those ids then.';


--
-- Name: COLUMN twinbox_audit.groups; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_audit.groups IS 'The groups of failures that the operator has named. They tell a repeated repair from a misspelled one.';


--
-- Name: COLUMN twinbox_audit.operation; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_audit.operation IS 'Which repair it was, for the three that share the action call_never_made.';


--
-- Name: COLUMN twinbox_audit.events; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_audit.events IS 'For each stored message in ids, the id of its event. If the outbox is elsewhere, its message key.';


--
-- Name: COLUMN twinbox_audit.consumers; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_audit.consumers IS 'For each stored message in ids, its consumer.';


--
-- Name: twinbox_audit_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.twinbox_audit ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.twinbox_audit_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: twinbox_database; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_database (
    id boolean DEFAULT true NOT NULL,
    instance text,
    tables text,
    server text,
    timeline text,
    active_at timestamp with time zone,
    held_at timestamp with time zone,
    cause text,
    released text[] DEFAULT '{}'::text[] NOT NULL,
    addresses text[] DEFAULT '{}'::text[] NOT NULL,
    CONSTRAINT twinbox_database_one_row CHECK (id)
);


--
-- Name: TABLE twinbox_database; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_database IS 'Which database this is, and whether it is held. A backup takes the row along, so a restored copy no longer fits it.';


--
-- Name: COLUMN twinbox_database.active_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_database.active_at IS 'When consume or dispatch last worked here. It stands still during a hold, so it is then a time just before the backup, or NULL if that is unknown.';


--
-- Name: COLUMN twinbox_database.released; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_database.released IS 'The consumers for which inbox-restore has ended this hold.';


--
-- Name: COLUMN twinbox_database.addresses; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_database.addresses IS 'The hosts, ports and database names at which serve has reached this database.';


--
-- Name: twinbox_dry_run; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_dry_run (
    command bytea NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    repair text NOT NULL
);


--
-- Name: TABLE twinbox_dry_run; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_dry_run IS 'What a dry run on the command line has shown, by a hash of the command and its user. The same command with --yes changes nothing else.';


--
-- Name: twinbox_erased; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_erased (
    event uuid NOT NULL,
    consumer text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: TABLE twinbox_erased; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_erased IS 'The keys of erased events for consumers with their own twinbox.consume.key. They cannot be computed once the payload is gone.';


--
-- Name: twinbox_hold; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.twinbox_hold AS
 SELECT twinbox_database.held_at,
    twinbox_database.active_at AS backup,
    twinbox_database.cause,
    twinbox_database.released,
        CASE twinbox_database.cause
            WHEN 'copy'::text THEN 'The database is a copy, as after a recovery, a clone, a dump or a move'::text
            WHEN 'timeline'::text THEN 'The database has been recovered or has failed over, and no running process has confirmed that it lost nothing'::text
            WHEN 'lost heartbeat'::text THEN 'The database has gone back in time: it has lost the heartbeat of a running process'::text
            WHEN 'lost work'::text THEN 'The database has gone back in time: it has lost an event or a call of a running process'::text
            ELSE 'The command restore has begun'::text
        END AS why,
    'Run restore, which begins with a dry run (docs/restore.md)'::text AS advice
   FROM public.twinbox_database
  WHERE (twinbox_database.held_at IS NOT NULL);


--
-- Name: VIEW twinbox_hold; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.twinbox_hold IS 'Has a row while the database is on hold. During a hold, consume and dispatch start no work, because they could repeat or skip events.';


--
-- Name: twinbox_name; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_name (
    setting text NOT NULL COLLATE pg_catalog."C",
    used_by text NOT NULL COLLATE pg_catalog."C",
    value text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: TABLE twinbox_name; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_name IS 'The values that a setting may have for a consumer, a subscription or a topic: the first that was used, and those that an operator has accepted.';


--
-- Name: twinbox_receive_status; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_receive_status (
    topic_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL,
    secrets text[] NOT NULL,
    seen_at timestamp with time zone DEFAULT now() NOT NULL,
    accepted_at timestamp with time zone,
    refused jsonb DEFAULT '{}'::jsonb NOT NULL,
    refused_at timestamp with time zone,
    refusing_since timestamp with time zone,
    unusable bigint DEFAULT 0 NOT NULL
);


--
-- Name: TABLE twinbox_receive_status; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_receive_status IS 'What the processes that receive a topic''s webhooks have reported.';


--
-- Name: COLUMN twinbox_receive_status.secrets; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_receive_status.secrets IS 'Short hashes of the secrets in use.';


--
-- Name: COLUMN twinbox_receive_status.refused; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_receive_status.refused IS 'How many requests have been refused, for each reason.';


--
-- Name: COLUMN twinbox_receive_status.refusing_since; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_receive_status.refusing_since IS 'Since when every request with the header of a signature has been refused.';


--
-- Name: COLUMN twinbox_receive_status.unusable; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_receive_status.unusable IS 'Signed requests that could not become events, and that no operator has accepted yet.';


--
-- Name: twinbox_retention; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_retention (
    topic_name text NOT NULL COLLATE pg_catalog."C",
    consumer text NOT NULL COLLATE pg_catalog."C",
    retention interval NOT NULL
);


--
-- Name: TABLE twinbox_retention; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_retention IS 'The twinbox.maintain.payload-retention of each maintain. If several have the same topic, its payloads are kept for the longest.';


--
-- Name: twinbox_retirement; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_retirement (
    part text NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    retired_at timestamp with time zone DEFAULT now() NOT NULL,
    retention interval DEFAULT '31 days'::interval NOT NULL
);


--
-- Name: TABLE twinbox_retirement; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_retirement IS 'When a consumer or a query was last retired. The view twinbox_part says whether it has returned since.';


--
-- Name: COLUMN twinbox_retirement.retention; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_retirement.retention IS 'How long the consumer''s discarded messages are kept.';


--
-- Name: twinbox_part; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.twinbox_part AS
 SELECT known.part,
    known.name,
    known.seen_at,
    is_retired.is_retired,
    (known.is_silent AND (NOT is_retired.is_retired)) AS is_missing
   FROM ((( SELECT 'consume'::text AS "?column?",
            known_1.consumer,
            GREATEST(transactional_inbox_consumer.seen_at, ( SELECT max(twinbox_process.seen_at) AS max
                   FROM public.twinbox_process
                  WHERE ((twinbox_process.part = 'consume'::text) AND (twinbox_process.name = known_1.consumer)))) AS "greatest",
            ((transactional_inbox_consumer.seen_at > (now() - '00:01:00'::interval)) IS NOT TRUE) AS "?column?",
            (known_1.consumer IN ( SELECT twinbox_retention.consumer
                   FROM public.twinbox_retention)) AS "?column?"
           FROM (( SELECT twinbox_name.used_by
                   FROM public.twinbox_name
                  WHERE (twinbox_name.setting = 'topic.name'::text)
                UNION
                 SELECT twinbox_retention.consumer
                   FROM public.twinbox_retention) known_1(consumer)
             LEFT JOIN public.transactional_inbox_consumer USING (consumer))
          WHERE (known_1.consumer <> ''::text)
        UNION ALL
         SELECT 'produce'::text,
            ((known_1.topic || '/'::text) || known_1.source),
            GREATEST(max(known_1.seen_at), ( SELECT max(produce_run.started_at) AS max
                   FROM public.produce_run
                  WHERE ((produce_run.topic_name = known_1.topic) AND (produce_run.source = known_1.source)))) AS "greatest",
            (((max(known_1.seen_at) < (now() - '00:05:00'::interval)) IS TRUE) AND (bool_or(known_1.is_watched) OR (EXISTS ( SELECT
                   FROM public.reconcile_pair
                  WHERE ((reconcile_pair.consumer = ((known_1.topic || '/'::text) || known_1.source)) AND (reconcile_pair.scheduled_since IS NOT NULL)))))),
            false
           FROM ( SELECT twinbox_tick.name,
                    twinbox_tick.source,
                    twinbox_tick.seen_at,
                    twinbox_tick.is_watched
                   FROM public.twinbox_tick
                  WHERE (twinbox_tick.job = 'produce'::text)
                UNION ALL
                 SELECT produce_watermark.topic_name,
                    produce_watermark.source,
                    NULL::timestamp with time zone,
                    false
                   FROM public.produce_watermark) known_1(topic, source, seen_at, is_watched)
          GROUP BY known_1.topic, known_1.source
        UNION ALL
         SELECT 'receive'::text,
            ((twinbox_receive_status.topic_name || '/'::text) || twinbox_receive_status.source),
            twinbox_receive_status.seen_at,
            (twinbox_receive_status.seen_at < (now() - '00:05:00'::interval)),
            false
           FROM public.twinbox_receive_status) known(part, name, seen_at, is_silent, is_maintained)
     LEFT JOIN public.twinbox_retirement USING (part, name))
     CROSS JOIN LATERAL COALESCE(((twinbox_retirement.retired_at >= COALESCE(known.seen_at, twinbox_retirement.retired_at)) AND (NOT known.is_maintained)), false) is_retired(is_retired));


--
-- Name: VIEW twinbox_part; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.twinbox_part IS 'Lists the consumers, queries and receivers that this database knows, and when each last showed a sign of life. The name of a query or a receiver is TOPIC/SOURCE. Any sign of life ends a retirement.';


--
-- Name: twinbox_request; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_request (
    audit_id bigint NOT NULL,
    job text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    expires_at timestamp with time zone DEFAULT (now() + '00:10:00'::interval) NOT NULL,
    run_id uuid,
    outcome text,
    summary text
);


--
-- Name: TABLE twinbox_request; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.twinbox_request IS 'A requested run for a consumer, or for a query (TOPIC/SOURCE). It takes the lease in twinbox_tick.';


--
-- Name: COLUMN twinbox_request.expires_at; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON COLUMN public.twinbox_request.expires_at IS 'When a waiting request lapses, or when the run that has taken it counts as interrupted.';


--
-- Name: twinbox_schema_history; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.twinbox_schema_history (
    installed_rank integer NOT NULL,
    version character varying(50),
    description character varying(200) NOT NULL,
    type character varying(20) NOT NULL,
    script character varying(1000) NOT NULL,
    checksum integer,
    installed_by character varying(100) NOT NULL,
    installed_on timestamp without time zone DEFAULT now() NOT NULL,
    execution_time integer NOT NULL,
    success boolean NOT NULL
);


--
-- Name: twinbox_served; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.twinbox_served AS
 SELECT DISTINCT served.job,
    served.topic,
    served.name
   FROM (public.twinbox_process
     CROSS JOIN LATERAL jsonb_to_recordset(twinbox_process.jobs) served(job text, topic text, name text))
  WHERE (twinbox_process.seen_at > (now() - '00:00:30'::interval));


--
-- Name: VIEW twinbox_served; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON VIEW public.twinbox_served IS 'Lists the jobs that a running service would run on request. A job''s name is that of a consumer, or TOPIC/SOURCE for a query.';


--
-- Data for Name: charge; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.charge VALUES ('charged', 10.000000000, 'ch_3');
INSERT INTO public.charge VALUES ('charged-2', 10.000000000, 'ch_6');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_2');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_2');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_2');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_2');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_2');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_2');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_1');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_2');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_1');
INSERT INTO public.charge VALUES ('applied', 10.000000000, 'ch_2');


--
-- Data for Name: customer_balance; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.customer_balance VALUES ('C-1', 223.000000000, 4);


--
-- Data for Name: ledger_entry; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ledger_entry OVERRIDING SYSTEM VALUE VALUES (1, 'applied', 'applied', 'C-1', 'issued', 10.000000000, 10.000000000, '2026-01-01 00:00:00+00');
INSERT INTO public.ledger_entry OVERRIDING SYSTEM VALUE VALUES (2, 'expired', 'expired', 'C-1', 'issued', 10.000000000, 10.000000000, '2026-01-01 00:00:00+00');
INSERT INTO public.ledger_entry OVERRIDING SYSTEM VALUE VALUES (3, 'BQ-1', 'INV-1', 'C-1', 'issued', 101.000000000, 101.000000000, '2026-01-01 10:00:00+00');
INSERT INTO public.ledger_entry OVERRIDING SYSTEM VALUE VALUES (4, 'BQ-2', 'INV-2', 'C-1', 'issued', 102.000000000, 102.000000000, '2026-01-02 10:00:00+00');


--
-- Data for Name: produce_allowance; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: produce_changed; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.produce_changed VALUES ('7ff356a0-8056-86a0-9acb-bdb043170816', 'invoices', 'service', 'k-1', '\x1c34ef5b0d4610768efc160326e99c11', '\x2a6711171c82a5e9fcf66ab4e21824b5', '2026-12-25 13:57:58.309693+00', 1, '\x2a6711171c82a5e9fcf66ab4e21824b5', NULL, NULL);


--
-- Data for Name: produce_preview; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: produce_reject; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.produce_reject VALUES ('b21da678-8138-4276-6aa0-4327f3ccf9ba', 'invoices', 'billing-invoices', NULL, 'event_key is NULL or blank', '\x7b226576656e745f6964223a2242512d33222c22696e766f6963655f6964223a22494e562d33222c22637573746f6d65725f6964223a22432d31222c226576656e745f74797065223a22697373756564222c2263757272656e6379223a22455552222c22746f74616c223a3130332c22746178223a302c226973737565645f6f6e223a22323032362d30312d3031222c226c696e655f6974656d73223a5b5d2c22757064617465645f6174223a22323032362d30312d30335431303a30303a30305a227d', '{"event_type":"issued","schema_version":"1"}', NULL, '2026-12-25 13:58:00.881177+00', NULL);


--
-- Data for Name: produce_run; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.produce_run VALUES ('1953aed3-9a46-49f8-8155-c1b7d0868923', 'invoices', 'billing-invoices', '', '2026-12-25 13:57:59.012926+00', '2026-12-25 13:58:00.924818+00', '2020-01-01 00:00:00+00', '2020-01-01 00:00:00+00', '9000-01-01 00:00:00+00', '2026-01-03 10:00:00+00', 1000000000000, 10485760, 3, 2, 1, 0, NULL, NULL);


--
-- Data for Name: produce_table; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: produce_watermark; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.produce_watermark VALUES ('invoices', 'billing-invoices', '', '2026-01-03 10:00:00+00', NULL, '2026-12-25 13:58:00.912307+00', NULL);


--
-- Data for Name: pubsub_outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (1, '7ff356a0-8056-86a0-9acb-bdb043170816', 'invoices', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"type": "issued"}', NULL, '2026-12-25 13:57:58.223426+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (4, '01a2ad7e-8036-720b-b726-47d772a36ce5', 'invoices', 'service', '\x7b226576656e745f6964223a202264656164222c2022696e766f6963655f6964223a202264656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a202278222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:57:58.446453+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (5, '01a2ad7e-8084-7f49-9fdf-797e0d2cb2fa', 'invoices', 'service', '\x7b226576656e745f6964223a2022646973636172646564222c2022696e766f6963655f6964223a2022646973636172646564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a202278222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:57:58.527133+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (6, '01a2ad7e-80c8-7fdd-ad9d-5f6fc3307541', 'invoices', 'service', '\x7b226576656e745f6964223a20227265706c61792d726571756573746564222c2022696e766f6963655f6964223a20227265706c61792d726571756573746564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a202278222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:57:58.590256+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (10, '3ba0a6a4-c235-8a46-bbe2-f3862c161e6a', 'invoices', 'billing-invoices', '\x7b226576656e745f6964223a2242512d31222c22696e766f6963655f6964223a22494e562d31222c22637573746f6d65725f6964223a22432d31222c226576656e745f74797065223a22697373756564222c2263757272656e6379223a22455552222c22746f74616c223a3130312c22746178223a302c226973737565645f6f6e223a22323032362d30312d3031222c226c696e655f6974656d73223a5b5d2c22757064617465645f6174223a22323032362d30312d30315431303a30303a30305a227d', '{"event_type": "issued", "schema_version": "1"}', NULL, '2026-12-25 13:58:00.881177+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (11, '9930cabf-a967-8eb1-80c6-638694738842', 'invoices', 'billing-invoices', '\x7b226576656e745f6964223a2242512d32222c22696e766f6963655f6964223a22494e562d32222c22637573746f6d65725f6964223a22432d31222c226576656e745f74797065223a22697373756564222c2263757272656e6379223a22455552222c22746f74616c223a3130322c22746178223a302c226973737565645f6f6e223a22323032362d30312d3031222c226c696e655f6974656d73223a5b5d2c22757064617465645f6174223a22323032362d30312d30325431303a30303a30305a227d', '{"event_type": "issued", "schema_version": "1"}', NULL, '2026-12-25 13:58:00.881177+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (15, '01a2ad7e-e6ce-7dca-9a19-b8f9ba99d0b8', 'payments', 'service', '\x7b226576656e745f6964223a202263686172676564222c2022696e766f6963655f6964223a202263686172676564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:58:24.712715+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (16, '01a2ad7e-e704-7b65-ae25-563618bad2ef', 'payments', 'service', '\x7b226576656e745f6964223a20226f64642d64656164222c2022696e766f6963655f6964223a20226f64642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:58:24.767237+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (17, '01a2ad7e-e73c-7ea0-8e96-601b364f4a80', 'payments', 'service', '\x7b226576656e745f6964223a20226f64642d646973636172646564222c2022696e766f6963655f6964223a20226f64642d646973636172646564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:58:24.818528+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (18, '01a2ad7e-e782-7d57-ad51-00345f808e17', 'payments', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'A', '2026-12-25 13:58:24.889044+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (19, '01a2ad7e-e7d1-79e4-86b5-4a06ac135eac', 'payments', 'service', '\x7b226576656e745f6964223a202268656c642d31222c2022696e766f6963655f6964223a202268656c642d31222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'A', '2026-12-25 13:58:24.967559+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (20, '01a2ad7e-e827-773d-b6c4-3a483be5d17c', 'payments', 'service', '\x7b226576656e745f6964223a202268656c642d32222c2022696e766f6963655f6964223a202268656c642d32222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'A', '2026-12-25 13:58:25.055761+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (21, '01a2ad7e-e883-7a36-8d7f-880e72b03d46', 'payments', 'service', '\x7b226576656e745f6964223a2022726566757365642d7265706561746564222c2022696e766f6963655f6964223a2022726566757365642d7265706561746564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:58:25.137584+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (22, '01a2ad7f-07dd-7f87-8574-bbe1c00d5466', 'payments', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:58:33.172906+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (23, '01a2ad7f-082a-7e55-8156-a3b2e6a2c5b3', 'payments', 'service', '\x7b226576656e745f6964223a202273696c656e742d616e737765726564222c2022696e766f6963655f6964223a202273696c656e742d616e737765726564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:58:33.247615+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (24, '01a2ad7f-0c8f-79cf-a713-483c83417e92', 'payments', 'service', '\x7b226576656e745f6964223a2022636861726765642d32222c2022696e766f6963655f6964223a2022636861726765642d32222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:58:34.37755+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (25, '01a2ad7f-5155-7a79-9cd2-99c410d37a18', 'payments', 'service', '\x7b226576656e745f6964223a20226661696c696e67222c2022696e766f6963655f6964223a20226661696c696e67222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'B', '2026-12-25 13:58:51.973771+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (26, '01a2ad7f-51b6-7751-bfcf-8daccd97d7ea', 'payments', 'service', '\x7b226576656e745f6964223a202268656c642d33222c2022696e766f6963655f6964223a202268656c642d33222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'B', '2026-12-25 13:58:52.077931+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (27, '01a2ad7f-5295-7f75-83d8-615b132c117a', 'payments', 'service', '\x7b226576656e745f6964223a20226f7574616765222c2022696e766f6963655f6964223a20226f7574616765222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-25 13:58:52.300601+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (28, '01a2b02d-0ab4-7d09-8008-8177b85358b3', 'orders', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-26 02:27:51.602022+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (29, '01a2b02d-0aca-7350-89ea-fe487b85d26d', 'orders', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-26 02:27:51.623764+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (30, '01a2b02d-0ae4-7120-8842-db353072326e', 'orders', 'service', '\x7b226576656e745f6964223a2022726566757365642d657261736564222c2022696e766f6963655f6964223a2022726566757365642d657261736564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-26 02:27:51.649572+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (31, '01a2b02d-0b00-7a3c-8ff0-e1ef22dc1eaf', 'orders', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'k', '2026-12-26 02:27:51.676881+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (32, '01a2b02d-0b1b-79ba-8bf7-8eff6d843cbd', 'orders', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'k', '2026-12-26 02:27:51.703637+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (33, '01a2b02d-0b33-7444-9103-742ec5a68f9c', 'orders', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-26 02:27:51.728098+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (35, '01a2b87e-9dc1-75ae-909a-5aecec72b992', 'fees', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-27 17:13:55.390839+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (36, '01a2b87e-9de3-78fe-8659-c911dcc5ea12', 'fees', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-27 17:13:55.424252+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (37, '01a2b87e-9e0d-7a37-b441-8921a21cc5e6', 'fees', 'service', '\x7b226576656e745f6964223a2022726566757365642d657261736564222c2022696e766f6963655f6964223a2022726566757365642d657261736564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-27 17:13:55.466841+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (38, '01a2b87e-9e30-78c6-91e5-94d2a58cc157', 'fees', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'k', '2026-12-27 17:13:55.501938+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (39, '01a2b87e-9e5e-7b94-8e01-b7dd0841a947', 'fees', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'k', '2026-12-27 17:13:55.547201+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (40, '01a2b87e-9e82-7c01-a018-c1a1ec92081b', 'fees', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-27 17:13:55.581321+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (42, '01a2c148-6394-73da-8920-9766cbbe8265', 'payouts', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-29 10:11:16.483505+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (43, '01a2c148-6406-702d-8954-03851ec9b097', 'payouts', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-29 10:11:16.611539+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (45, '01a2c148-646c-7499-a392-c56244daf44d', 'payouts', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'k', '2026-12-29 10:11:16.713318+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (46, '01a2c148-64ab-7b49-a5a7-625eaa90b3db', 'payouts', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'k', '2026-12-29 10:11:16.775805+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (47, '01a2c148-64ed-7ee8-99ba-cd05f7d5cf22', 'payouts', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', NULL, '2026-12-29 10:11:16.838605+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (54, '01a2c603-52ee-7bf2-a226-8169d98efe1c', 'dues', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-30 08:13:56.330633+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (34, '01a2b02d-1ef3-701b-b860-82e93efcc975', 'orders', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-26 02:27:56.784971+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (41, '01a2b87e-bdf3-715d-8189-99a5417a6a21', 'fees', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-27 17:14:03.632327+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (52, '01a2c603-5293-740d-b779-32ab8a1984da', 'dues', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', 'k', '2026-12-30 08:13:56.239958+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (53, '01a2c603-52b7-7323-8b2e-8b7ab4845454', 'dues', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', 'k', '2026-12-30 08:13:56.275507+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (9, '01a2ad7e-8189-7ab9-b1be-521ee2d563e2', 'invoices', 'service', '\x7b226576656e745f6964223a202272656a65637465642d646973636172646564222c2022696e766f6963655f6964223a202272656a65637465642d646973636172646564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-25 13:57:58.786501+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (7, '01a2ad7e-8114-7aaf-8a8b-d233c0b2089e', 'invoices', 'service', '\x7b226576656e745f6964223a202272656a65637465642d64656164222c2022696e766f6963655f6964223a202272656a65637465642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', 'blocked', '2026-12-25 13:57:58.667113+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (48, '01a2c149-01d9-7652-90b2-3e9b9399dc80', 'payouts', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-29 10:11:57.006624+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (12, '01a2ad7e-95c0-77a8-b2c6-4baeefe76157', 'invoices', 'service', '\x7b226576656e745f6964223a202272656a65637465642d77616974696e67222c2022696e766f6963655f6964223a202272656a65637465642d77616974696e67222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-25 13:58:03.962142+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (50, '01a2c603-5232-7dfd-854d-447b208741a9', 'dues', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-30 08:13:56.142313+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (49, '01a2c603-51fe-70da-af7d-2b30f93c1af5', 'dues', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-30 08:13:56.089414+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (14, '01a2ad7e-96eb-78e8-b379-723e017ffecb', 'invoices', 'service', '\x7b226576656e745f6964223a20226475652d6f726465726564222c2022696e766f6963655f6964223a20226475652d6f726465726564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', 'free', '2026-12-25 13:58:04.262737+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (13, '01a2ad7e-96c3-7442-a5d9-0e160837a1ce', 'invoices', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-25 13:58:04.222803+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (55, '01a2c603-8b42-75bf-9da3-38b86fc749d3', 'dues', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', NULL, '2026-12-30 08:14:10.750989+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (8, '01a2ad7e-8151-751e-baaa-33595341fb28', 'invoices', 'service', '\x7b226576656e745f6964223a2022626568696e642d64656164222c2022696e766f6963655f6964223a2022626568696e642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-30T08:13:26Z"}', 'blocked', '2026-12-25 13:57:58.731139+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (57, '01a2cd97-c915-7576-8064-d2a03f6eeafb', 'royalties', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-31T19:32:47Z"}', NULL, '2026-12-31 19:33:26.414252+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (61, '01a2cd97-c9fb-73da-bf80-a223420c99f6', 'royalties', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-31T19:32:47Z"}', NULL, '2026-12-31 19:33:26.642399+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (60, '01a2cd97-c9bc-78a9-bf77-cb666d124cfb', 'royalties', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-31T19:32:47Z"}', 'k', '2026-12-31 19:33:26.578092+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (59, '01a2cd97-c98a-7b28-8a9c-ec09d67f85a6', 'royalties', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-31T19:32:47Z"}', 'k', '2026-12-31 19:33:26.531218+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (62, '01a2cd98-21b1-7b2e-b9a3-fd80f3f1c347', 'royalties', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-31T19:32:47Z"}', NULL, '2026-12-31 19:33:49.096276+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (56, '01a2cd97-c8cb-7fe1-95a4-840a483eed5b', 'royalties', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2026-12-31T19:32:47Z"}', NULL, '2026-12-31 19:33:26.338839+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (68, '01a2d3d6-c1fb-731f-a3b4-14fb1eddc864', 'tolls', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-02T00:38:59Z"}', NULL, '2027-01-02 00:39:56.659035+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (67, '01a2d3d6-c1cc-746e-8752-214f7fd1f876', 'tolls', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-02T00:38:59Z"}', 'k', '2027-01-02 00:39:56.614239+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (63, '01a2d3d6-c117-7c72-ab68-af8cffcfd376', 'tolls', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-02T00:38:59Z"}', NULL, '2027-01-02 00:39:56.435091+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (69, '01a2d3d7-15b8-748e-8639-01714c585cf0', 'tolls', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-02T00:38:59Z"}', NULL, '2027-01-02 00:40:18.099444+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (66, '01a2d3d6-c197-7375-bb60-33defe307d26', 'tolls', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-02T00:38:59Z"}', 'k', '2027-01-02 00:39:56.561407+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (64, '01a2d3d6-c146-7f0f-942e-7cd4ee0ce2c7', 'tolls', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-02T00:38:59Z"}', NULL, '2027-01-02 00:39:56.479436+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (74, '01a2df24-aff5-7319-88fd-540919321f47', 'rents', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T05:20:14Z"}', 'k', '2027-01-04 05:20:53.233533+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (71, '01a2df24-af90-78a2-95ec-2d8c28b43613', 'rents', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T05:20:14Z"}', NULL, '2027-01-04 05:20:53.128496+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (70, '01a2df24-af5e-7168-b136-0bceb97df1a4', 'rents', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T05:20:14Z"}', NULL, '2027-01-04 05:20:53.08304+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (76, '01a2df25-059b-7044-aa1a-cbff581735a0', 'rents', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T05:20:14Z"}', NULL, '2027-01-04 05:21:15.160136+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (75, '01a2df24-b020-7f77-98fe-4507ddf9fcfe', 'rents', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T05:20:14Z"}', NULL, '2027-01-04 05:20:53.275693+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (73, '01a2df24-afd3-7ab1-9711-e3013ccfb985', 'rents', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T05:20:14Z"}', 'k', '2027-01-04 05:20:53.199891+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (82, '01a2e2c9-942a-7717-810a-f911a35e0634', 'levies', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T22:19:37Z"}', NULL, '2027-01-04 22:19:51.208847+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (80, '01a2e2c9-9408-783a-bfe6-f42e1aeb3af1', 'levies', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T22:19:37Z"}', 'k', '2027-01-04 22:19:51.172868+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (83, '01a2e2c9-bf32-7094-a953-84da8ef90282', 'levies', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T22:19:37Z"}', NULL, '2027-01-04 22:20:02.224353+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (78, '01a2e2c9-93e9-7998-be60-f8054d0ac3c6', 'levies', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T22:19:37Z"}', NULL, '2027-01-04 22:19:51.143307+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (81, '01a2e2c9-941d-7260-a974-1d2989a59fd7', 'levies', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T22:19:37Z"}', 'k', '2027-01-04 22:19:51.195227+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (77, '01a2e2c9-93dd-76b9-8222-4817dd0baaa1', 'levies', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-04T22:19:37Z"}', NULL, '2027-01-04 22:19:51.130893+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (87, '01a2f5c5-a5c7-79d5-8fa9-c64ea9f8cf60', 'premiums', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-08T14:47:55Z"}', 'k', '2027-01-08 14:48:20.677268+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (88, '01a2f5c5-a5db-77a4-87ed-8e381c3fc406', 'premiums', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-08T14:47:55Z"}', 'k', '2027-01-08 14:48:20.696593+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (90, '01a2f5c5-de3d-77b5-a53d-c627efdca51a', 'premiums', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-08T14:47:55Z"}', NULL, '2027-01-08 14:48:35.130875+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (84, '01a2f5c5-a58f-78c5-8979-8a5b782ab185', 'premiums', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-08T14:47:55Z"}', NULL, '2027-01-08 14:48:20.620078+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (85, '01a2f5c5-a5a2-71f7-a19b-50dc2d057a2f', 'premiums', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-08T14:47:55Z"}', NULL, '2027-01-08 14:48:20.639154+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (89, '01a2f5c5-a5f1-7722-8985-1bd0e3bae09e', 'premiums', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-08T14:47:55Z"}', NULL, '2027-01-08 14:48:20.719147+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (96, '01a2fe48-c132-7430-bbdc-4e0604c5bd6e', 'memberships', 'service', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-10T06:28:01Z"}', 'k', '2027-01-10 06:28:30.638492+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (95, '01a2fe48-c10e-7534-8063-64374a14204f', 'memberships', 'service', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-10T06:28:01Z"}', 'k', '2027-01-10 06:28:30.602531+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (92, '01a2fe48-c0a3-78f2-bd89-6eff50f6cb89', 'memberships', 'service', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-10T06:28:01Z"}', NULL, '2027-01-10 06:28:30.494693+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (93, '01a2fe48-c0ca-7686-98d2-710c2da5b306', 'memberships', 'service', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-10T06:28:01Z"}', NULL, '2027-01-10 06:28:30.533739+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (97, '01a2fe48-c153-799d-8ffa-b22bcc11fb8e', 'memberships', 'service', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-10T06:28:01Z"}', NULL, '2027-01-10 06:28:30.670518+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (98, '01a2fe49-0ccc-7a69-9276-2f3fbb1c08a9', 'memberships', 'service', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_doubt": "2027-01-10T06:28:01Z"}', NULL, '2027-01-10 06:28:49.992501+00', DEFAULT, NULL, false);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (91, 'dab48e9f-949e-8a40-a93a-d576a5223fe7', 'premiums', 'service', '\x7b226576656e745f6964223a202263616e63656c6c6564227d', '{"outbox_doubt": "2027-01-10T06:28:01Z"}', NULL, '2027-01-08 14:48:58.376177+00', DEFAULT, 'cancelled', true);
INSERT INTO public.pubsub_outbox OVERRIDING SYSTEM VALUE VALUES (99, '5aa5ae2f-40fc-868e-bb7d-8c2b8ab89d2c', 'memberships', 'service', '\x7b226576656e745f6964223a202263616e63656c6c6564227d', '{}', NULL, '2027-01-10 06:29:14.826388+00', DEFAULT, 'cancelled', true);


--
-- Data for Name: pubsub_outbox_done; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.pubsub_outbox_done VALUES ('7ff356a0-8056-86a0-9acb-bdb043170816', 'invoices', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2026-12-25 13:57:58.849324+00', 'm2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-8036-720b-b726-47d772a36ce5', 'invoices', 'service', '\x28e698f9376c7628b1fa2b6b815620ef', '2026-12-25 13:57:58.849324+00', 'm4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-8084-7f49-9fdf-797e0d2cb2fa', 'invoices', 'service', '\x1b075be0b6ed80b34fd305b558cc065e', '2026-12-25 13:57:58.849324+00', 'm5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-80c8-7fdd-ad9d-5f6fc3307541', 'invoices', 'service', '\xa092eda9f57ebdf3eb02571f6e268bbc', '2026-12-25 13:57:58.849324+00', 'm6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('3ba0a6a4-c235-8a46-bbe2-f3862c161e6a', 'invoices', 'billing-invoices', '\xa5894cffb681034b7a8549b93f51d080', '2026-12-25 13:58:01.078319+00', 'm7', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('9930cabf-a967-8eb1-80c6-638694738842', 'invoices', 'billing-invoices', '\x66b948cb923aced41a152886ffb7e469', '2026-12-25 13:58:01.078319+00', 'm8', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-7ff7-7f6b-963c-a1f495c8e51b', 'invoices', 'service', '\x43f27746c52add4664eabb0b96a93972', '2026-11-15 13:57:58.849324+00', 'm3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-8189-7ab9-b1be-521ee2d563e2', 'invoices', 'service', '\x05b85dfa0d2319026c973255620756bc', '2026-12-25 13:58:04.159104+00', NULL, 'INC-1', NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-e782-7d57-ad51-00345f808e17', 'payments', 'service', '\x2b397733193416b5add807df6977ec1b', '2026-12-25 13:58:25.396053+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-e7d1-79e4-86b5-4a06ac135eac', 'payments', 'service', '\x15df7c363095e4c84d863f234dc795a8', '2026-12-25 13:58:25.396053+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-e827-773d-b6c4-3a483be5d17c', 'payments', 'service', '\xb353e5120e8d8f4d7dc57004daa0061f', '2026-12-25 13:58:25.396053+00', '7', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-e6ce-7dca-9a19-b8f9ba99d0b8', 'payments', 'service', '\x91e3b34fd3ab6717a0c2b8985e77736d', '2026-12-25 13:58:25.392347+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-e704-7b65-ae25-563618bad2ef', 'payments', 'service', '\x02f87b20a231a0c636d15592bcbcac4a', '2026-12-25 13:58:25.392347+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-e73c-7ea0-8e96-601b364f4a80', 'payments', 'service', '\x0fc45bcbef00e2bfe03a38621236f8bc', '2026-12-25 13:58:25.392347+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7e-e883-7a36-8d7f-880e72b03d46', 'payments', 'service', '\x2297480d664a05d4ba587b62337396e6', '2026-12-25 13:58:25.392347+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7f-07dd-7f87-8574-bbe1c00d5466', 'payments', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2026-12-25 13:58:34.051315+00', '8', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7f-082a-7e55-8156-a3b2e6a2c5b3', 'payments', 'service', '\x17264e00f9e4dcf1f46bf1a928a658d9', '2026-12-25 13:58:34.051315+00', '9', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7f-0c8f-79cf-a713-483c83417e92', 'payments', 'service', '\x2b24fa293fa6644c2e33b174853bf665', '2026-12-25 13:58:34.522494+00', '10', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7f-5155-7a79-9cd2-99c410d37a18', 'payments', 'service', '\x40229a551b0c569ed8f2f62eee8b26b4', '2026-12-25 13:58:52.087941+00', '11', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7f-51b6-7751-bfcf-8daccd97d7ea', 'payments', 'service', '\x486e564808ba781ed1bda8009ec74aaa', '2026-12-25 13:58:52.137783+00', '12', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2ad7f-5295-7f75-83d8-615b132c117a', 'payments', 'service', '\x97fb48689dcabd44b3009e29bba465cf', '2026-12-25 13:58:52.402286+00', '13', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b02d-0ab4-7d09-8008-8177b85358b3', 'orders', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2026-12-26 02:27:52.477696+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b02d-0aca-7350-89ea-fe487b85d26d', 'orders', 'service', '\x2b397733193416b5add807df6977ec1b', '2026-12-26 02:27:52.477696+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b02d-0ae4-7120-8842-db353072326e', 'orders', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2026-12-26 02:27:52.477696+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b02d-0b33-7444-9103-742ec5a68f9c', 'orders', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2026-12-26 02:27:52.477696+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b02d-0b00-7a3c-8ff0-e1ef22dc1eaf', 'orders', 'service', '\xb573024951e46b30baebaaa221dcc834', '2026-12-26 02:27:52.47818+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b02d-0b1b-79ba-8bf7-8eff6d843cbd', 'orders', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2026-12-26 02:27:52.47818+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b87e-9e30-78c6-91e5-94d2a58cc157', 'fees', 'service', '\xb573024951e46b30baebaaa221dcc834', '2026-12-27 17:13:56.302835+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b87e-9e5e-7b94-8e01-b7dd0841a947', 'fees', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2026-12-27 17:13:56.302835+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b87e-9dc1-75ae-909a-5aecec72b992', 'fees', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2026-12-27 17:13:56.294516+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b87e-9de3-78fe-8659-c911dcc5ea12', 'fees', 'service', '\x2b397733193416b5add807df6977ec1b', '2026-12-27 17:13:56.294516+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b87e-9e0d-7a37-b441-8921a21cc5e6', 'fees', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2026-12-27 17:13:56.294516+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2b87e-9e82-7c01-a018-c1a1ec92081b', 'fees', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2026-12-27 17:13:56.294516+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c148-6394-73da-8920-9766cbbe8265', 'payouts', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2026-12-29 10:11:16.883624+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c148-6406-702d-8954-03851ec9b097', 'payouts', 'service', '\x2b397733193416b5add807df6977ec1b', '2026-12-29 10:11:16.883624+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c148-6443-722b-9003-05cb9c5b5a75', 'payouts', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2026-12-29 10:11:16.883624+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c148-64ed-7ee8-99ba-cd05f7d5cf22', 'payouts', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2026-12-29 10:11:16.883624+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c148-646c-7499-a392-c56244daf44d', 'payouts', 'service', '\xb573024951e46b30baebaaa221dcc834', '2026-12-29 10:11:16.893894+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c148-64ab-7b49-a5a7-625eaa90b3db', 'payouts', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2026-12-29 10:11:16.893894+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c603-51fe-70da-af7d-2b30f93c1af5', 'dues', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2026-12-30 08:13:56.515057+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c603-5232-7dfd-854d-447b208741a9', 'dues', 'service', '\x2b397733193416b5add807df6977ec1b', '2026-12-30 08:13:56.515057+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c603-5261-7ffb-beec-66c01ae6f493', 'dues', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2026-12-30 08:13:56.515057+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c603-52ee-7bf2-a226-8169d98efe1c', 'dues', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2026-12-30 08:13:56.515057+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c603-5293-740d-b779-32ab8a1984da', 'dues', 'service', '\xb573024951e46b30baebaaa221dcc834', '2026-12-30 08:13:56.467053+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2c603-52b7-7323-8b2e-8b7ab4845454', 'dues', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2026-12-30 08:13:56.467053+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2cd97-c98a-7b28-8a9c-ec09d67f85a6', 'royalties', 'service', '\xb573024951e46b30baebaaa221dcc834', '2026-12-31 19:33:30.74051+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2cd97-c9bc-78a9-bf77-cb666d124cfb', 'royalties', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2026-12-31 19:33:30.74051+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2cd97-c8cb-7fe1-95a4-840a483eed5b', 'royalties', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2026-12-31 19:33:30.739915+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2cd97-c915-7576-8064-d2a03f6eeafb', 'royalties', 'service', '\x2b397733193416b5add807df6977ec1b', '2026-12-31 19:33:30.739915+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2cd97-c95a-7fe3-913e-4c89d052edd4', 'royalties', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2026-12-31 19:33:30.739915+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2cd97-c9fb-73da-bf80-a223420c99f6', 'royalties', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2026-12-31 19:33:30.739915+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('efd54d5d-aa5a-8199-85a7-06b9a308ebe2', 'royalties', 'service', '\x25fee4f7c0552b5765ad9cdfc40c543a', '2026-12-31 19:34:14.412985+00', NULL, 'TICKET-4', NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2d3d6-c117-7c72-ab68-af8cffcfd376', 'tolls', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2027-01-02 00:39:58.823466+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2d3d6-c146-7f0f-942e-7cd4ee0ce2c7', 'tolls', 'service', '\x2b397733193416b5add807df6977ec1b', '2027-01-02 00:39:58.823466+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2d3d6-c175-7631-8d32-255afed00f5e', 'tolls', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2027-01-02 00:39:58.823466+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2d3d6-c1fb-731f-a3b4-14fb1eddc864', 'tolls', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2027-01-02 00:39:58.823466+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2d3d6-c197-7375-bb60-33defe307d26', 'tolls', 'service', '\xb573024951e46b30baebaaa221dcc834', '2027-01-02 00:39:58.826023+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2d3d6-c1cc-746e-8752-214f7fd1f876', 'tolls', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2027-01-02 00:39:58.826023+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('0306fbde-625e-8c9b-9976-8204f1fc5c6b', 'tolls', 'service', '\x25fee4f7c0552b5765ad9cdfc40c543a', '2027-01-02 00:40:47.217605+00', NULL, 'TICKET-4', true, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2df24-afd3-7ab1-9711-e3013ccfb985', 'rents', 'service', '\xb573024951e46b30baebaaa221dcc834', '2027-01-04 05:20:56.95993+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2df24-aff5-7319-88fd-540919321f47', 'rents', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2027-01-04 05:20:56.95993+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2df24-af5e-7168-b136-0bceb97df1a4', 'rents', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2027-01-04 05:20:56.929469+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2df24-af90-78a2-95ec-2d8c28b43613', 'rents', 'service', '\x2b397733193416b5add807df6977ec1b', '2027-01-04 05:20:56.929469+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2df24-afb4-79f8-814d-231552da9cea', 'rents', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2027-01-04 05:20:56.929469+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2df24-b020-7f77-98fe-4507ddf9fcfe', 'rents', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2027-01-04 05:20:56.929469+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('d0a5352e-578c-8842-be1a-a2aaa3fd6a28', 'rents', 'service', '\x25fee4f7c0552b5765ad9cdfc40c543a', '2027-01-04 05:21:40.520364+00', NULL, 'TICKET-4', true, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2e2c9-93dd-76b9-8222-4817dd0baaa1', 'levies', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2027-01-04 22:19:54.875645+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2e2c9-93e9-7998-be60-f8054d0ac3c6', 'levies', 'service', '\x2b397733193416b5add807df6977ec1b', '2027-01-04 22:19:54.875645+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2e2c9-93fa-73c1-bb64-28dad4e5c0af', 'levies', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2027-01-04 22:19:54.875645+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2e2c9-942a-7717-810a-f911a35e0634', 'levies', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2027-01-04 22:19:54.875645+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2e2c9-9408-783a-bfe6-f42e1aeb3af1', 'levies', 'service', '\xb573024951e46b30baebaaa221dcc834', '2027-01-04 22:19:54.829132+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2e2c9-941d-7260-a974-1d2989a59fd7', 'levies', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2027-01-04 22:19:54.829132+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('bff5ecc6-4feb-872c-8b49-04035c7dc794', 'levies', 'service', '\x25fee4f7c0552b5765ad9cdfc40c543a', '2027-01-04 22:20:20.281234+00', NULL, 'TICKET-4', true, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2f5c5-a5c7-79d5-8fa9-c64ea9f8cf60', 'premiums', 'service', '\xb573024951e46b30baebaaa221dcc834', '2027-01-08 14:48:24.544416+00', '1', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2f5c5-a5db-77a4-87ed-8e381c3fc406', 'premiums', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2027-01-08 14:48:24.544416+00', '2', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2f5c5-a58f-78c5-8979-8a5b782ab185', 'premiums', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2027-01-08 14:48:24.560881+00', '3', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2f5c5-a5a2-71f7-a19b-50dc2d057a2f', 'premiums', 'service', '\x2b397733193416b5add807df6977ec1b', '2027-01-08 14:48:24.560881+00', '4', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2f5c5-a5b4-7f9d-9e0a-2e58f2c49a7e', 'premiums', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2027-01-08 14:48:24.560881+00', '5', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2f5c5-a5f1-7722-8985-1bd0e3bae09e', 'premiums', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2027-01-08 14:48:24.560881+00', '6', NULL, NULL, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('dab48e9f-949e-8a40-a93a-d576a5223fe7', 'premiums', 'service', '\x25fee4f7c0552b5765ad9cdfc40c543a', '2027-01-08 14:48:58.376177+00', NULL, 'TICKET-4', true, NULL);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2fe48-c0a3-78f2-bd89-6eff50f6cb89', 'memberships', 'service', '\x1c34ef5b0d4610768efc160326e99c11', '2027-01-10 06:28:33.969391+00', '1', NULL, NULL, 0);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2fe48-c0ca-7686-98d2-710c2da5b306', 'memberships', 'service', '\x2b397733193416b5add807df6977ec1b', '2027-01-10 06:28:33.969391+00', '2', NULL, NULL, 0);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2fe48-c0ec-7682-ba44-62cea8305181', 'memberships', 'service', '\x03d65a0d5f97fb34ad3a49d25d603e7e', '2027-01-10 06:28:33.969391+00', '3', NULL, NULL, 0);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2fe48-c153-799d-8ffa-b22bcc11fb8e', 'memberships', 'service', '\xeb2519088a654048ce4e6aad5a36edcc', '2027-01-10 06:28:33.969391+00', '4', NULL, NULL, 0);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2fe48-c10e-7534-8063-64374a14204f', 'memberships', 'service', '\xb573024951e46b30baebaaa221dcc834', '2027-01-10 06:28:33.979921+00', '5', NULL, NULL, 0);
INSERT INTO public.pubsub_outbox_done VALUES ('01a2fe48-c132-7430-bbdc-4e0604c5bd6e', 'memberships', 'service', '\xf771b44e800cce575ba5eb35d422d2eb', '2027-01-10 06:28:33.979921+00', '6', NULL, NULL, 0);
INSERT INTO public.pubsub_outbox_done VALUES ('5aa5ae2f-40fc-868e-bb7d-8c2b8ab89d2c', 'memberships', 'service', '\x25fee4f7c0552b5765ad9cdfc40c543a', '2027-01-10 06:29:14.826388+00', NULL, 'TICKET-4', true, NULL);


--
-- Data for Name: pubsub_outbox_queue; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.pubsub_outbox_queue VALUES (8, 'invoices', 'blocked', '2026-12-25 13:57:58.749689+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (7, 'invoices', 'blocked', 'infinity', 2, 'INVALID_ARGUMENT: Message failed schema validation', NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (12, 'invoices', NULL, '2026-12-25 13:58:04.643753+00', 1, 'INVALID_ARGUMENT: Message failed schema validation', NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (13, 'invoices', NULL, '2026-12-25 13:58:04.234738+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (14, 'invoices', 'free', '2026-12-25 13:58:04.274746+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (34, 'orders', NULL, '2026-12-26 02:27:56.790201+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (41, 'fees', NULL, '2026-12-27 17:14:03.638426+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (48, 'payouts', NULL, '2026-12-29 10:11:57.042444+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (55, 'dues', NULL, '2026-12-30 08:14:10.757884+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (62, 'royalties', NULL, '2026-12-31 19:33:49.120246+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (69, 'tolls', NULL, '2027-01-02 00:40:18.116081+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (76, 'rents', NULL, '2027-01-04 05:21:15.176252+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (83, 'levies', NULL, '2027-01-04 22:20:02.230374+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (90, 'premiums', NULL, '2027-01-08 14:48:35.137638+00', 0, NULL, NULL);
INSERT INTO public.pubsub_outbox_queue VALUES (98, 'memberships', NULL, '2027-01-10 06:28:50.002151+00', 0, NULL, NULL);


--
-- Data for Name: pubsub_outbox_scheduled; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.pubsub_outbox_scheduled OVERRIDING SYSTEM VALUE VALUES (1, '4d682415-b477-8764-8260-533e1df1d502', 'royalties', 'service', 'later', '\x7b226576656e745f6964223a20226c61746572227d', '{}', NULL, '2036-01-01 00:00:00+00', '2026-12-31 19:34:09.930278+00');
INSERT INTO public.pubsub_outbox_scheduled OVERRIDING SYSTEM VALUE VALUES (3, 'a6178bb3-8195-8632-99ed-2de4202ca167', 'tolls', 'service', 'later', '\x7b226576656e745f6964223a20226c61746572227d', '{}', NULL, '2036-01-01 00:00:00+00', '2027-01-02 00:40:40.371202+00');
INSERT INTO public.pubsub_outbox_scheduled OVERRIDING SYSTEM VALUE VALUES (5, '4af8b8ba-8a82-84f7-b1bb-ec27316c541e', 'rents', 'service', 'later', '\x7b226576656e745f6964223a20226c61746572227d', '{}', NULL, '2036-01-01 00:00:00+00', '2027-01-04 05:21:35.821583+00');
INSERT INTO public.pubsub_outbox_scheduled OVERRIDING SYSTEM VALUE VALUES (7, 'fafd87ec-3734-86e6-b995-adda771c2a9f', 'levies', 'service', 'later', '\x7b226576656e745f6964223a20226c61746572227d', '{}', NULL, '2036-01-01 00:00:00+00', '2027-01-04 22:20:19.313916+00');
INSERT INTO public.pubsub_outbox_scheduled OVERRIDING SYSTEM VALUE VALUES (9, 'd9966c93-3ebb-89be-97cc-54d79affd7da', 'premiums', 'service', 'later', '\x7b226576656e745f6964223a20226c61746572227d', '{}', NULL, '2036-01-01 00:00:00+00', '2027-01-08 14:48:54.84265+00');
INSERT INTO public.pubsub_outbox_scheduled OVERRIDING SYSTEM VALUE VALUES (11, '20b1d3a8-9566-80f9-86e7-05267cacb56e', 'memberships', 'service', 'later', '\x7b226576656e745f6964223a20226c61746572227d', '{}', NULL, '2036-01-01 00:00:00+00', '2027-01-10 06:29:10.890907+00');


--
-- Data for Name: pubsub_outbox_source; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.pubsub_outbox_source VALUES ('dues', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('invoices', 'billing-invoices', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('payouts', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('rents', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('royalties', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('tolls', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('payments', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('invoices', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('fees', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('orders', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('levies', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('premiums', 'service', DEFAULT);
INSERT INTO public.pubsub_outbox_source VALUES ('memberships', 'service', DEFAULT);


--
-- Data for Name: reconcile_pair; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: reconcile_result; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: reconcile_unequal; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: transactional_inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.transactional_inbox VALUES ('ledger', '7ff356a0-8056-86a0-9acb-bdb043170816', '2026-12-25 13:58:00.540155+00');
INSERT INTO public.transactional_inbox VALUES ('ledger', '01a2ad7e-7ff7-7f6b-963c-a1f495c8e51b', '2026-12-25 13:58:00.546518+00');
INSERT INTO public.transactional_inbox VALUES ('ledger', '3ba0a6a4-c235-8a46-bbe2-f3862c161e6a', '2026-12-25 13:58:01.269483+00');
INSERT INTO public.transactional_inbox VALUES ('ledger', '9930cabf-a967-8eb1-80c6-638694738842', '2026-12-25 13:58:01.272199+00');
INSERT INTO public.transactional_inbox VALUES ('ledger', '01a2ad7e-8084-7f49-9fdf-797e0d2cb2fa', '2026-12-25 13:58:04.159104+00');
INSERT INTO public.transactional_inbox VALUES ('charges', '01a2ad7e-e6ce-7dca-9a19-b8f9ba99d0b8', '2026-12-25 13:58:26.856312+00');
INSERT INTO public.transactional_inbox VALUES ('charges', '01a2ad7f-0c8f-79cf-a713-483c83417e92', '2026-12-25 13:58:34.605399+00');
INSERT INTO public.transactional_inbox VALUES ('charges', '01a2ad7e-e73c-7ea0-8e96-601b364f4a80', '2026-12-25 13:58:52.587496+00');
INSERT INTO public.transactional_inbox VALUES ('billing', 'applied', '2026-12-26 02:27:53.119754+00');
INSERT INTO public.transactional_inbox VALUES ('billing', 'refused-erased', '2026-12-26 02:27:56.732511+00');
INSERT INTO public.transactional_inbox VALUES ('fees-billing', 'applied', '2026-12-27 17:13:57.247107+00');
INSERT INTO public.transactional_inbox VALUES ('fees-billing', 'refused-erased', '2026-12-27 17:14:01.643715+00');
INSERT INTO public.transactional_inbox VALUES ('payouts-billing', 'applied', '2026-12-29 10:11:26.40282+00');
INSERT INTO public.transactional_inbox VALUES ('payouts-billing', 'refused-erased', '2026-12-29 10:11:41.482111+00');
INSERT INTO public.transactional_inbox VALUES ('dues-billing', 'applied', '2026-12-30 08:13:57.835526+00');
INSERT INTO public.transactional_inbox VALUES ('dues-billing', 'refused-erased', '2026-12-30 08:14:05.388875+00');
INSERT INTO public.transactional_inbox VALUES ('royalties-billing', 'applied', '2026-12-31 19:33:33.462184+00');
INSERT INTO public.transactional_inbox VALUES ('royalties-billing', 'refused-erased', '2026-12-31 19:33:42.292582+00');
INSERT INTO public.transactional_inbox VALUES ('tolls-billing', 'applied', '2027-01-02 00:40:01.341065+00');
INSERT INTO public.transactional_inbox VALUES ('tolls-billing', 'refused-erased', '2027-01-02 00:40:11.540108+00');
INSERT INTO public.transactional_inbox VALUES ('rents-billing', 'applied', '2027-01-04 05:20:59.302192+00');
INSERT INTO public.transactional_inbox VALUES ('rents-billing', 'refused-erased', '2027-01-04 05:21:09.112569+00');
INSERT INTO public.transactional_inbox VALUES ('levies-billing', 'applied', '2027-01-04 22:19:55.436393+00');
INSERT INTO public.transactional_inbox VALUES ('levies-billing', 'refused-erased', '2027-01-04 22:19:59.779011+00');
INSERT INTO public.transactional_inbox VALUES ('premiums-billing', 'applied', '2027-01-08 14:48:25.765645+00');
INSERT INTO public.transactional_inbox VALUES ('premiums-billing', 'refused-erased', '2027-01-08 14:48:31.818953+00');
INSERT INTO public.transactional_inbox VALUES ('memberships-billing', 'applied', '2027-01-10 06:28:35.669738+00');
INSERT INTO public.transactional_inbox VALUES ('memberships-billing', 'refused-erased', '2027-01-10 06:28:43.773319+00');


--
-- Data for Name: transactional_inbox_call; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.transactional_inbox_call VALUES ('charges', '01a2ad7e-e704-7b65-ae25-563618bad2ef', 1, 1, '2026-12-25 13:58:26.507115+00', NULL, NULL, NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('charges', '01a2ad7e-e73c-7ea0-8e96-601b364f4a80', 1, 1, '2026-12-25 13:58:26.507115+00', NULL, NULL, NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('charges', '01a2ad7e-e782-7d57-ad51-00345f808e17', 1, 0, '2026-12-25 13:58:31.915112+00', NULL, NULL, NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('charges', '01a2ad7f-07dd-7f87-8574-bbe1c00d5466', 1, 5, '2026-12-23 13:58:34.120186+00', NULL, NULL, NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('charges', '01a2ad7f-5155-7a79-9cd2-99c410d37a18', 1, 1, '2026-12-25 13:58:52.139987+00', NULL, NULL, NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('charges', '01a2ad7f-5295-7f75-83d8-615b132c117a', 1, 1, '2026-12-25 13:58:52.444304+00', NULL, NULL, NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('charges', '01a2ad7e-e883-7a36-8d7f-880e72b03d46', 2, 0, '2026-12-25 13:58:32.123108+00', NULL, NULL, NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('charges', '01a2ad7f-082a-7e55-8156-a3b2e6a2c5b3', 1, 5, '2026-12-23 13:58:34.123565+00', '{"id": "ch_found"}', NULL, NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('billing', 'refused-dead', 1, 0, '2026-12-26 02:27:53.020168+00', NULL, 'c914ba9da1b3680b', '2026-12-26 02:27:53.020168+00', '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('billing', 'refused-first', 1, 0, '2026-12-26 02:27:53.020168+00', NULL, 'c914ba9da1b3680b', '2026-12-26 02:27:53.020168+00', '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('billing', 'silent-unknown', 1, 3, '2026-12-26 02:27:53.020168+00', NULL, 'c914ba9da1b3680b', '2026-12-26 02:27:54.686525+00', '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-billing', 'refused-first', 1, 0, '2026-12-27 17:13:57.013904+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-billing', 'refused-dead', 1, 0, '2026-12-27 17:13:57.019781+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-billing', 'silent-unknown', 1, 3, '2026-12-27 17:13:57.026706+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-audit', 'applied', 1, 0, '2026-12-27 17:14:03.574235+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-audit', 'refused-dead', 1, 0, '2026-12-27 17:14:03.574235+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-audit', 'refused-erased', 1, 0, '2026-12-27 17:14:03.574235+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-audit', 'refused-first', 1, 0, '2026-12-27 17:14:03.574235+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-audit', 'held-back', 1, 0, '2026-12-27 17:14:03.574235+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('fees-audit', 'silent-unknown', 1, 0, '2026-12-27 17:14:03.574235+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('payouts-billing', 'refused-first', 1, 0, '2026-12-29 10:11:25.023276+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('payouts-billing', 'refused-dead', 1, 0, '2026-12-29 10:11:25.08627+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('payouts-billing', 'silent-unknown', 1, 3, '2026-12-29 10:11:25.034541+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('payouts-audit', 'applied', 1, 0, '2026-12-29 10:11:56.569882+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('payouts-audit', 'refused-dead', 1, 0, '2026-12-29 10:11:56.569882+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('payouts-audit', 'refused-first', 1, 0, '2026-12-29 10:11:56.569882+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('payouts-audit', 'held-back', 1, 0, '2026-12-29 10:11:56.569882+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('payouts-audit', 'silent-unknown', 1, 0, '2026-12-29 10:11:56.569882+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-audit', 'applied', 1, 0, '2026-12-30 08:14:10.558737+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-audit', 'refused-dead', 1, 0, '2026-12-30 08:14:10.558737+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-audit', 'refused-first', 1, 0, '2026-12-30 08:14:10.558737+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-audit', 'held-back', 1, 0, '2026-12-30 08:14:10.558737+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-audit', 'silent-unknown', 1, 0, '2026-12-30 08:14:10.558737+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-billing', 'refused-first', 1, 1, '2026-12-30 08:13:57.349+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-billing', 'refused-dead', 1, 1, '2026-12-30 08:13:57.344+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-billing', 'held-back', 1, 1, '2026-12-30 08:13:57.351+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-billing', 'silent-unknown', 1, 4, '2026-12-30 08:13:57.344+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('dues-billing', 'due', 1, 1, '2026-12-30 08:13:26+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'unclear', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-audit', 'applied', 1, 0, '2026-12-31 19:33:48.800898+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-audit', 'refused-dead', 1, 0, '2026-12-31 19:33:48.800898+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-audit', 'refused-first', 1, 0, '2026-12-31 19:33:48.800898+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-audit', 'held-back', 1, 0, '2026-12-31 19:33:48.800898+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-audit', 'silent-unknown', 1, 0, '2026-12-31 19:33:48.800898+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-billing', 'refused-first', 1, 1, '2026-12-31 19:33:32.45+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-billing', 'refused-dead', 1, 1, '2026-12-31 19:33:32.449+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-billing', 'held-back', 1, 1, '2026-12-31 19:33:32.45+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-billing', 'silent-unknown', 1, 4, '2026-12-31 19:33:32.457+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('royalties-billing', 'due', 1, 1, '2026-12-31 19:32:47+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'unclear', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-billing', 'silent-unknown', 1, 4, '2027-01-02 00:40:00.285+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', 'd3ce5edd65b121b0a2cdbf455e381289', false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-audit', 'applied', 1, 0, '2027-01-02 00:40:17.9365+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-audit', 'refused-dead', 1, 0, '2027-01-02 00:40:17.9365+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-audit', 'refused-first', 1, 0, '2027-01-02 00:40:17.9365+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-audit', 'held-back', 1, 0, '2027-01-02 00:40:17.9365+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-billing', 'due', 1, 1, '2027-01-02 00:38:59+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'unclear', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-audit', 'silent-unknown', 1, 0, '2027-01-02 00:40:17.9365+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-billing', 'refused-dead', 1, 1, '2027-01-02 00:40:00.285+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-billing', 'refused-first', 1, 1, '2027-01-02 00:40:00.275+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('tolls-billing', 'held-back', 1, 1, '2027-01-02 00:40:00.287+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-billing', 'refused-dead', 1, 1, '2027-01-04 05:20:58.679+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, 'HTTP 402
{"error": {"code": "card_declined"}}', '2027-01-04 05:20:59.553046+00', NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-billing', 'silent-unknown', 1, 4, '2027-01-04 05:20:58.686+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', '68eba676bce159d445b5fab3dfb701d2', false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-billing', 'refused-first', 1, 1, '2027-01-04 05:20:58.662+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, 'HTTP 402
{"error": {"code": "card_declined"}}', '2027-01-04 05:20:59.5714+00', NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-audit', 'applied', 1, 0, '2027-01-04 05:21:14.971313+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-audit', 'refused-dead', 1, 0, '2027-01-04 05:21:14.971313+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-audit', 'refused-first', 1, 0, '2027-01-04 05:21:14.971313+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-audit', 'held-back', 1, 0, '2027-01-04 05:21:14.971313+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-audit', 'silent-unknown', 1, 0, '2027-01-04 05:21:14.971313+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-billing', 'held-back', 1, 1, '2027-01-04 05:20:58.67+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('rents-billing', 'due', 1, 1, '2027-01-04 05:20:14+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'unclear', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-audit', 'applied', 1, 0, '2027-01-04 22:20:02.108906+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-audit', 'refused-dead', 1, 0, '2027-01-04 22:20:02.108906+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-audit', 'refused-first', 1, 0, '2027-01-04 22:20:02.108906+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-audit', 'held-back', 1, 0, '2027-01-04 22:20:02.108906+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-audit', 'silent-unknown', 1, 0, '2027-01-04 22:20:02.108906+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-billing', 'refused-dead', 1, 1, '2027-01-04 22:19:55.133+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, 'HTTP 402
{"error": {"code": "card_declined"}}', '2027-01-04 22:19:55.521044+00', NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-billing', 'refused-first', 1, 1, '2027-01-04 22:19:55.141+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, 'HTTP 402
{"error": {"code": "card_declined"}}', '2027-01-04 22:19:55.524344+00', NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-billing', 'held-back', 1, 1, '2027-01-04 22:19:55.141+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-billing', 'silent-unknown', 1, 4, '2027-01-04 22:19:55.133+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', '6452b60f5f8b9f981acc56ee3bcc48b4', false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('levies-billing', 'due', 1, 1, '2027-01-04 22:19:37+00', NULL, 'c914ba9da1b3680b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'unclear', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-audit', 'applied', 1, 0, '2027-01-08 14:48:35.02345+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-audit', 'refused-dead', 1, 0, '2027-01-08 14:48:35.02345+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-audit', 'refused-first', 1, 0, '2027-01-08 14:48:35.02345+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-audit', 'held-back', 1, 0, '2027-01-08 14:48:35.02345+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-audit', 'silent-unknown', 1, 0, '2027-01-08 14:48:35.02345+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-billing', 'refused-first', 1, 1, '2027-01-08 14:48:25.16+00', NULL, 'ebc67652c55c016b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, 'HTTP 402
{"error": {"code": "card_declined"}}', '2027-01-08 14:48:25.934622+00', NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-billing', 'refused-dead', 1, 1, '2027-01-08 14:48:25.161+00', NULL, 'ebc67652c55c016b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, 'HTTP 402
{"error": {"code": "card_declined"}}', '2027-01-08 14:48:25.931174+00', NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-billing', 'held-back', 1, 1, '2027-01-08 14:48:25.161+00', NULL, 'ebc67652c55c016b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-billing', 'silent-unknown', 1, 4, '2027-01-08 14:48:25.161+00', NULL, 'ebc67652c55c016b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', '8417ef4783c353cb93f1e97e0ef0d2b2', false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('premiums-billing', 'due', 1, 1, '2027-01-08 14:47:55+00', NULL, 'ebc67652c55c016b', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'unclear', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-audit', 'applied', 1, 0, '2027-01-10 06:28:49.699148+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-audit', 'refused-dead', 1, 0, '2027-01-10 06:28:49.699148+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-audit', 'refused-first', 1, 0, '2027-01-10 06:28:49.699148+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-audit', 'held-back', 1, 0, '2027-01-10 06:28:49.699148+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-audit', 'silent-unknown', 1, 0, '2027-01-10 06:28:49.699148+00', NULL, NULL, NULL, '{}', NULL, true, NULL, false, NULL, NULL, false, NULL, NULL, NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-billing', 'refused-dead', 1, 1, '2027-01-10 06:28:35.038+00', NULL, 'e847704627024a18', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, 'HTTP 402
{"error": {"code": "card_declined"}}', '2027-01-10 06:28:35.785254+00', NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-billing', 'refused-first', 1, 1, '2027-01-10 06:28:35.044+00', NULL, 'e847704627024a18', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'old', NULL, false, 'HTTP 402
{"error": {"code": "card_declined"}}', '2027-01-10 06:28:35.836973+00', NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-billing', 'held-back', 1, 1, '2027-01-10 06:28:35.044+00', NULL, 'e847704627024a18', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', NULL, false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-billing', 'silent-unknown', 1, 4, '2027-01-10 06:28:35.039+00', NULL, 'e847704627024a18', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'recent', '43580e0d262d465275d52b3e0ee2ee6a', false, NULL, NULL, NULL);
INSERT INTO public.transactional_inbox_call VALUES ('memberships-billing', 'due', 1, 1, '2027-01-10 06:28:01+00', NULL, 'e847704627024a18', NULL, '{}', NULL, false, NULL, false, NULL, NULL, false, NULL, 'unclear', NULL, false, NULL, NULL, NULL);


--
-- Data for Name: transactional_inbox_consumer; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.transactional_inbox_consumer VALUES ('ledger', 'projects/demo/subscriptions/invoices-ledger', '2026-12-25 13:57:55.914353+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '7 days', 'c0b3cd24-496f-46e5-b2cc-97b4c23d5f2b', NULL, NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('charges', 'projects/demo/subscriptions/payments-charges', '2026-12-25 13:58:42.498942+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '7 days', 'dd719dd7-a85c-44dd-970f-5dc45c727fbc', NULL, NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('billing', 'projects/demo/subscriptions/orders-billing', '2026-12-26 02:27:50.617724+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '7 days', 'f99ce289-bff5-4694-b55c-04561e639ca5', NULL, NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('fees-billing', 'projects/demo/subscriptions/fees-billing', '2026-12-27 17:13:54.413768+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '7 days', '03ba2da5-65f9-4590-9a62-949d05c189f6', NULL, NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('payouts-billing', 'projects/demo/subscriptions/payouts-billing', '2026-12-29 10:11:25.289801+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '7 days', '09cdc004-92a9-42b3-9659-d007b22dce96', NULL, NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('dues-billing', 'projects/demo/subscriptions/dues-billing', '2026-12-30 08:13:53.166009+00', NULL, '2026-12-30 08:13:53.166009+00', '23:00:00', 'c914ba9da1b3680b', NULL, '2026-12-30 08:13:53.166009+00', NULL, NULL, '7 days', '24d63ca2-1aa4-41f6-94bc-13dd2cebe59f', NULL, NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('royalties-billing', 'projects/demo/subscriptions/royalties-billing', '2026-12-31 19:33:36.159635+00', NULL, '2026-12-31 19:33:17.047234+00', '23:00:00', 'c914ba9da1b3680b', NULL, '2026-12-31 19:33:17.047234+00', NULL, 'c914ba9da1b3680b', '7 days', '30e5bca3-4fa9-4a4a-9dba-7295bdaaa7e0', NULL, NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('tolls-billing', 'projects/demo/subscriptions/tolls-billing', '2027-01-02 00:40:00.018463+00', NULL, '2027-01-02 00:39:41.42595+00', '23:00:00', 'c914ba9da1b3680b', NULL, '2027-01-02 00:39:41.42595+00', '', 'c914ba9da1b3680b', '7 days', '33c59375-d4f3-4904-981b-5e3b167f4c1a', 'd3ce5edd65b121b0a2cdbf455e381289', NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('rents-billing', 'projects/demo/subscriptions/rents-billing', '2027-01-04 05:21:01.459173+00', NULL, '2027-01-04 05:20:41.886966+00', '23:00:00', 'c914ba9da1b3680b', NULL, '2027-01-04 05:20:41.886966+00', '', 'c914ba9da1b3680b', '7 days', '4a0ca98d-f510-4c47-97aa-fb8dfc518791', '68eba676bce159d445b5fab3dfb701d2', NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('levies-billing', 'projects/demo/subscriptions/levies-billing', '2027-01-04 22:19:57.014855+00', NULL, '2027-01-04 22:19:47.181518+00', '23:00:00', 'c914ba9da1b3680b', NULL, '2027-01-04 22:19:47.181518+00', '', 'c914ba9da1b3680b', '7 days', '5dbebd89-ea7f-4dd3-a9f3-0ca8966512ce', '6452b60f5f8b9f981acc56ee3bcc48b4', NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('premiums-billing', 'projects/demo/subscriptions/premiums-billing', '2027-01-08 14:48:23.882486+00', NULL, '2027-01-08 14:48:14.416384+00', '23:00:00', 'ebc67652c55c016b', NULL, '2027-01-08 14:48:14.416384+00', '', 'ebc67652c55c016b', '7 days', '36c79008-4669-466e-9089-4c58a24a46be', '8417ef4783c353cb93f1e97e0ef0d2b2', NULL, true);
INSERT INTO public.transactional_inbox_consumer VALUES ('memberships-billing', 'projects/demo/subscriptions/memberships-billing', '2027-01-10 06:28:32.135047+00', NULL, '2027-01-10 06:28:22.660949+00', '23:00:00', 'e847704627024a18', NULL, '2027-01-10 06:28:22.660949+00', '', 'e847704627024a18', '7 days', 'a8bb93b9-a85f-4281-b361-016c59a667fe', '43580e0d262d465275d52b3e0ee2ee6a', NULL, true);


--
-- Data for Name: transactional_inbox_dead_letter; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (1, 'ledger', NULL, false, 'm0', '\x7b226576656e745f6964223a2022776974686f75742d6b6579222c2022696e766f6963655f6964223a2022776974686f75742d6b6579222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'The message''s attribute ''outbox_id'' must be its idempotency key: 1 to 512 bytes, not blank, without NUL', 1, '2026-12-25 13:57:58.842+00', '2026-12-25 13:58:00.559905+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (5, 'ledger', '01a2ad7e-8036-720b-b726-47d772a36ce5', false, 'm4', '\x7b226576656e745f6964223a202264656164222c2022696e766f6963655f6964223a202264656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a202278222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-8036-720b-b726-47d772a36ce5"}', 'handle.camel.yaml:18: ERROR: invalid input syntax for type numeric: "..."', 2, '2026-12-25 13:58:00.414+00', '2026-12-25 13:58:01.297121+00', false, NULL, DEFAULT, NULL, 'infinity', 2, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (3, 'ledger', '01a2ad7e-8084-7f49-9fdf-797e0d2cb2fa', false, 'm5', '\x7b226576656e745f6964223a2022646973636172646564222c2022696e766f6963655f6964223a2022646973636172646564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a202278222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-8084-7f49-9fdf-797e0d2cb2fa"}', 'handle.camel.yaml:18: ERROR: invalid input syntax for type numeric: "..."', 2, '2026-12-25 13:58:00.483+00', '2026-12-25 13:58:01.299804+00', false, '2026-12-25 13:58:04.159104+00', DEFAULT, NULL, 'infinity', 2, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (4, 'ledger', '01a2ad7e-80c8-7fdd-ad9d-5f6fc3307541', false, 'm6', '\x7b226576656e745f6964223a20227265706c61792d726571756573746564222c2022696e766f6963655f6964223a20227265706c61792d726571756573746564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a202278222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-80c8-7fdd-ad9d-5f6fc3307541"}', 'handle.camel.yaml:18: ERROR: invalid input syntax for type numeric: "..."', 2, '2026-12-25 13:58:00.534+00', '2026-12-25 13:58:01.290115+00', true, NULL, DEFAULT, NULL, 'infinity', 2, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (2, 'ledger', 'assigned-1', true, 'm1', '\x7b226576656e745f6964223a20226b65792d61737369676e6564222c2022696e766f6963655f6964223a20226b65792d61737369676e6564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{}', 'The message''s attribute ''outbox_id'' must be its idempotency key: 1 to 512 bytes, not blank, without NUL', 1, '2026-12-25 13:57:58.885+00', '2026-12-25 13:58:00.572431+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (9, 'charges', '01a2ad7e-e7d1-79e4-86b5-4a06ac135eac', false, '6', '\x7b226576656e745f6964223a202268656c642d31222c2022696e766f6963655f6964223a202268656c642d31222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-e7d1-79e4-86b5-4a06ac135eac"}', 'An earlier message with ordering key ''A'' has not taken effect', 0, '2026-12-25 13:58:26.383+00', '2026-12-25 13:58:27.116109+00', false, NULL, DEFAULT, 'A', NULL, 0, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (11, 'charges', '01a2ad7e-e827-773d-b6c4-3a483be5d17c', false, '7', '\x7b226576656e745f6964223a202268656c642d32222c2022696e766f6963655f6964223a202268656c642d32222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-e827-773d-b6c4-3a483be5d17c"}', 'An earlier message with ordering key ''A'' has not taken effect', 0, '2026-12-25 13:58:26.383+00', '2026-12-25 13:58:27.1573+00', false, NULL, DEFAULT, 'A', NULL, 0, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (10, 'charges', '01a2ad7e-e704-7b65-ae25-563618bad2ef', false, '3', '\x7b226576656e745f6964223a20226f64642d64656164222c2022696e766f6963655f6964223a20226f64642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-e704-7b65-ae25-563618bad2ef","CamelTwinboxAnswer":"{\"charge\": \"ch_1\", \"holder\": \"C-1\"}"}', 'handle.camel.yaml:14: ERROR: null value in column "charge_id" of relation "charge" violates not-null constraint', 4, '2026-12-25 13:58:26.379+00', '2026-12-25 13:58:31.871555+00', false, NULL, DEFAULT, NULL, 'infinity', 4, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (6, 'charges', '01a2ad7e-e782-7d57-ad51-00345f808e17', false, '1', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-e782-7d57-ad51-00345f808e17"}', 'call.camel.yaml:16: The service answered 402: card_declined', 4, '2026-12-25 13:58:26.378+00', '2026-12-25 13:58:31.95163+00', false, NULL, DEFAULT, 'A', 'infinity', 4, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (13, 'charges', '01a2ad7f-07dd-7f87-8574-bbe1c00d5466', false, '8', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7f-07dd-7f87-8574-bbe1c00d5466"}', 'The call with key 01a2ad7f-07dd-7f87-8574-bbe1c00d5466 may have taken effect at 2026-12-23 13:58:34.120186+00, and the service may have forgotten the key. Look there before you have it repeated', 4, '2026-12-25 13:58:34.079+00', '2026-12-25 13:58:49.960995+00', false, NULL, DEFAULT, NULL, 'infinity', 5, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (14, 'charges', '01a2ad7f-5155-7a79-9cd2-99c410d37a18', false, '11', '\x7b226576656e745f6964223a20226661696c696e67222c2022696e766f6963655f6964223a20226661696c696e67222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7f-5155-7a79-9cd2-99c410d37a18","CamelTwinboxAnswer":"{\"holder\": \"C-1\", \"id\": \"ch_7\"}"}', 'handle.camel.yaml:14: ERROR: new row for relation "charge" violates check constraint "closed"', 1, '2026-12-25 13:58:52.11+00', '2026-12-25 13:58:52.201857+00', false, NULL, DEFAULT, 'B', '2026-12-25 13:58:52.3538+00', 1, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (15, 'charges', '01a2ad7f-51b6-7751-bfcf-8daccd97d7ea', false, '12', '\x7b226576656e745f6964223a202268656c642d33222c2022696e766f6963655f6964223a202268656c642d33222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7f-51b6-7751-bfcf-8daccd97d7ea"}', 'An earlier message with ordering key ''B'' has not taken effect', 0, '2026-12-25 13:58:52.164+00', '2026-12-25 13:58:52.236503+00', false, NULL, DEFAULT, 'B', NULL, 0, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (16, 'charges', '01a2ad7f-5295-7f75-83d8-615b132c117a', false, '13', '\x7b226576656e745f6964223a20226f7574616765222c2022696e766f6963655f6964223a20226f7574616765222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7f-5295-7f75-83d8-615b132c117a"}', 'call.camel.yaml:16: The service answered 503', 0, '2026-12-25 13:58:52.415+00', '2026-12-25 13:58:52.474864+00', false, NULL, DEFAULT, NULL, '2026-12-25 13:58:52.819695+00', 1, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (8, 'charges', '01a2ad7e-e73c-7ea0-8e96-601b364f4a80', false, '4', '\x7b226576656e745f6964223a20226f64642d646973636172646564222c2022696e766f6963655f6964223a20226f64642d646973636172646564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-e73c-7ea0-8e96-601b364f4a80","CamelTwinboxAnswer":"{\"charge\": \"ch_2\", \"holder\": \"C-1\"}"}', 'handle.camel.yaml:14: ERROR: null value in column "charge_id" of relation "charge" violates not-null constraint', 4, '2026-12-25 13:58:26.379+00', '2026-12-25 13:58:31.978857+00', false, '2026-12-25 13:58:52.587496+00', DEFAULT, NULL, 'infinity', 4, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (7, 'charges', '01a2ad7e-e883-7a36-8d7f-880e72b03d46', false, '5', '\x7b226576656e745f6964223a2022726566757365642d7265706561746564222c2022696e766f6963655f6964223a2022726566757365642d7265706561746564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7e-e883-7a36-8d7f-880e72b03d46"}', 'call.camel.yaml:16: The service answered 402: card_declined', 4, '2026-12-25 13:58:26.379+00', '2026-12-25 13:58:32.188074+00', true, NULL, DEFAULT, NULL, 'infinity', 4, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (12, 'charges', '01a2ad7f-082a-7e55-8156-a3b2e6a2c5b3', false, '9', '\x7b226576656e745f6964223a202273696c656e742d616e737765726564222c2022696e766f6963655f6964223a202273696c656e742d616e737765726564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2ad7f-082a-7e55-8156-a3b2e6a2c5b3"}', 'The call with key 01a2ad7f-082a-7e55-8156-a3b2e6a2c5b3 may have taken effect at 2026-12-23 13:58:34.123565+00, and the service may have forgotten the key. Look there before you have it repeated', 4, '2026-12-25 13:58:34.079+00', '2026-12-25 13:58:51.773042+00', true, NULL, DEFAULT, NULL, 'infinity', 5, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (18, 'billing', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2b02d-0aca-7350-89ea-fe487b85d26d"}', 'call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-26 02:27:52.945+00', '2026-12-26 02:27:53.215916+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (20, 'billing', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2b02d-0b00-7a3c-8ff0-e1ef22dc1eaf"}', 'call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-26 02:27:52.943+00', '2026-12-26 02:27:53.221983+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (21, 'billing', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2b02d-0b1b-79ba-8bf7-8eff6d843cbd"}', 'An earlier message with ordering key ''k'' has not taken effect', 0, '2026-12-26 02:27:52.944+00', '2026-12-26 02:27:53.253292+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (19, 'billing', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2b02d-0b33-7444-9103-742ec5a68f9c"}', 'call.camel.yaml:16: The target server failed to respond', 0, '2026-12-26 02:27:52.945+00', '2026-12-26 02:27:54.695463+00', false, NULL, DEFAULT, NULL, '2026-12-26 02:28:00.190647+00', 3, NULL, '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (17, 'billing', 'refused-erased', false, '5', '\x', '{}', 'erased', 1, '2026-12-26 02:27:52.945+00', '2026-12-26 02:27:53.214221+00', false, '2026-12-26 02:27:56.732511+00', DEFAULT, NULL, 'infinity', 1, '2026-12-26 02:27:56.732511+00', '2026-12-27 17:13:51.227195+00', NULL, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (23, 'fees-billing', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2b87e-9e30-78c6-91e5-94d2a58cc157"}', 'call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-27 17:13:56.883+00', '2026-12-27 17:13:57.381393+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2026-12-27 17:13:57.381393+00', 2293793408121388923, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (25, 'fees-billing', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2b87e-9de3-78fe-8659-c911dcc5ea12"}', 'call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-27 17:13:56.886+00', '2026-12-27 17:13:57.382548+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2026-12-27 17:13:57.382548+00', 2293793408121388923, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (27, 'fees-billing', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2b87e-9e5e-7b94-8e01-b7dd0841a947"}', 'An earlier message with ordering key ''k'' has not taken effect', 0, '2026-12-27 17:13:56.884+00', '2026-12-27 17:13:57.460464+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2026-12-27 17:13:57.460464+00', 2260993838941954201, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (24, 'fees-billing', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2b87e-9e82-7c01-a018-c1a1ec92081b"}', 'call.camel.yaml:16: The target server failed to respond', 0, '2026-12-27 17:13:56.886+00', '2026-12-27 17:13:59.050689+00', false, NULL, DEFAULT, NULL, '2026-12-27 17:14:03.262257+00', 3, NULL, '2026-12-27 17:13:57.387431+00', 201085441786593027, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (26, 'fees-billing', 'refused-erased', false, '5', '\x', '{}', 'erased', 1, '2026-12-27 17:13:56.886+00', '2026-12-27 17:13:57.392015+00', false, '2026-12-27 17:14:01.643715+00', DEFAULT, NULL, 'infinity', 1, '2026-12-27 17:14:01.643715+00', '2026-12-27 17:13:57.392015+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (29, 'fees-audit', 'applied', false, '3', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2b87e-9dc1-75ae-909a-5aecec72b992"}', 'Restored from the outbox', 0, '2026-12-27 17:13:55.390839+00', '2026-12-27 17:14:03.574235+00', false, NULL, DEFAULT, NULL, '2026-12-27 17:14:03.574235+00', 0, NULL, '2026-12-27 17:14:03.574235+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (30, 'fees-audit', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2b87e-9de3-78fe-8659-c911dcc5ea12"}', 'Restored from the outbox', 0, '2026-12-27 17:13:55.424252+00', '2026-12-27 17:14:03.574235+00', false, NULL, DEFAULT, NULL, '2026-12-27 17:14:03.574235+00', 0, NULL, '2026-12-27 17:14:03.574235+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (31, 'fees-audit', 'refused-erased', false, '5', '\x7b226576656e745f6964223a2022726566757365642d657261736564222c2022696e766f6963655f6964223a2022726566757365642d657261736564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2b87e-9e0d-7a37-b441-8921a21cc5e6"}', 'Restored from the outbox', 0, '2026-12-27 17:13:55.466841+00', '2026-12-27 17:14:03.574235+00', false, NULL, DEFAULT, NULL, '2026-12-27 17:14:03.574235+00', 0, NULL, '2026-12-27 17:14:03.574235+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (32, 'fees-audit', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2b87e-9e30-78c6-91e5-94d2a58cc157"}', 'Restored from the outbox', 0, '2026-12-27 17:13:55.501938+00', '2026-12-27 17:14:03.574235+00', false, NULL, DEFAULT, 'k', '2026-12-27 17:14:03.574235+00', 0, NULL, '2026-12-27 17:14:03.574235+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (33, 'fees-audit', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2b87e-9e5e-7b94-8e01-b7dd0841a947"}', 'Restored from the outbox', 0, '2026-12-27 17:13:55.547201+00', '2026-12-27 17:14:03.574235+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2026-12-27 17:14:03.574235+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (34, 'fees-audit', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2b87e-9e82-7c01-a018-c1a1ec92081b"}', 'Restored from the outbox', 0, '2026-12-27 17:13:55.581321+00', '2026-12-27 17:14:03.574235+00', false, NULL, DEFAULT, NULL, '2026-12-27 17:14:03.574235+00', 0, NULL, '2026-12-27 17:14:03.574235+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (36, 'payouts-billing', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2c148-646c-7499-a392-c56244daf44d"}', 'call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-29 10:11:24.21+00', '2026-12-29 10:11:27.499661+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2026-12-29 10:11:27.499661+00', 2293793408121388923, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (38, 'payouts-billing', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2c148-6406-702d-8954-03851ec9b097"}', 'call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-29 10:11:24.248+00', '2026-12-29 10:11:27.561874+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2026-12-29 10:11:27.561874+00', 2293793408121388923, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (39, 'payouts-billing', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2c148-64ab-7b49-a5a7-625eaa90b3db"}', 'An earlier message with ordering key ''k'' has not taken effect', 0, '2026-12-29 10:11:24.226+00', '2026-12-29 10:11:27.899278+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2026-12-29 10:11:27.899278+00', 2260993838941954201, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (37, 'payouts-billing', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2c148-64ed-7ee8-99ba-cd05f7d5cf22"}', 'call.camel.yaml:16: The target server failed to respond', 0, '2026-12-29 10:11:24.248+00', '2026-12-29 10:11:29.648079+00', false, NULL, DEFAULT, NULL, '2026-12-29 10:11:32.485279+00', 3, NULL, '2026-12-29 10:11:27.532091+00', 201085441786593027, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (35, 'payouts-billing', 'refused-erased', false, '5', '\x', '{}', 'erased', 1, '2026-12-29 10:11:24.248+00', '2026-12-29 10:11:27.515013+00', false, '2026-12-29 10:11:41.482111+00', DEFAULT, NULL, 'infinity', 1, '2026-12-29 10:11:41.482111+00', '2026-12-29 10:11:27.515013+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (41, 'payouts-audit', 'applied', false, '3', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c148-6394-73da-8920-9766cbbe8265"}', 'Restored from the outbox', 0, '2026-12-29 10:11:16.483505+00', '2026-12-29 10:11:56.569882+00', false, NULL, DEFAULT, NULL, '2026-12-29 10:11:56.569882+00', 0, NULL, '2026-12-29 10:11:56.569882+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (42, 'payouts-audit', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c148-6406-702d-8954-03851ec9b097"}', 'Restored from the outbox', 0, '2026-12-29 10:11:16.611539+00', '2026-12-29 10:11:56.569882+00', false, NULL, DEFAULT, NULL, '2026-12-29 10:11:56.569882+00', 0, NULL, '2026-12-29 10:11:56.569882+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (43, 'payouts-audit', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c148-646c-7499-a392-c56244daf44d"}', 'Restored from the outbox', 0, '2026-12-29 10:11:16.713318+00', '2026-12-29 10:11:56.569882+00', false, NULL, DEFAULT, 'k', '2026-12-29 10:11:56.569882+00', 0, NULL, '2026-12-29 10:11:56.569882+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (44, 'payouts-audit', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c148-64ab-7b49-a5a7-625eaa90b3db"}', 'Restored from the outbox', 0, '2026-12-29 10:11:16.775805+00', '2026-12-29 10:11:56.569882+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2026-12-29 10:11:56.569882+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (45, 'payouts-audit', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c148-64ed-7ee8-99ba-cd05f7d5cf22"}', 'Restored from the outbox', 0, '2026-12-29 10:11:16.838605+00', '2026-12-29 10:11:56.569882+00', false, NULL, DEFAULT, NULL, '2026-12-29 10:11:56.569882+00', 0, NULL, '2026-12-29 10:11:56.569882+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (46, 'dues-billing', 'refused-erased', false, '3', '\x', '{}', 'erased', 1, '2026-12-30 08:13:57.344+00', '2026-12-30 08:13:58.068124+00', false, '2026-12-30 08:14:05.388875+00', DEFAULT, NULL, 'infinity', 1, '2026-12-30 08:14:05.388875+00', '2026-12-30 08:13:58.068124+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (52, 'dues-audit', 'applied', false, '1', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c603-51fe-70da-af7d-2b30f93c1af5"}', 'Restored from the outbox', 0, '2026-12-30 08:13:56.089414+00', '2026-12-30 08:14:10.558737+00', false, NULL, DEFAULT, NULL, '2026-12-30 08:14:10.558737+00', 0, NULL, '2026-12-30 08:14:10.558737+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (53, 'dues-audit', 'refused-dead', false, '2', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c603-5232-7dfd-854d-447b208741a9"}', 'Restored from the outbox', 0, '2026-12-30 08:13:56.142313+00', '2026-12-30 08:14:10.558737+00', false, NULL, DEFAULT, NULL, '2026-12-30 08:14:10.558737+00', 0, NULL, '2026-12-30 08:14:10.558737+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (54, 'dues-audit', 'refused-first', false, '5', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c603-5293-740d-b779-32ab8a1984da"}', 'Restored from the outbox', 0, '2026-12-30 08:13:56.239958+00', '2026-12-30 08:14:10.558737+00', false, NULL, DEFAULT, 'k', '2026-12-30 08:14:10.558737+00', 0, NULL, '2026-12-30 08:14:10.558737+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (55, 'dues-audit', 'held-back', false, '6', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c603-52b7-7323-8b2e-8b7ab4845454"}', 'Restored from the outbox', 0, '2026-12-30 08:13:56.275507+00', '2026-12-30 08:14:10.558737+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2026-12-30 08:14:10.558737+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (47, 'dues-billing', 'refused-first', false, '5', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2c603-5293-740d-b779-32ab8a1984da"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-30 08:13:57.349+00', '2026-12-30 08:14:15.739049+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2026-12-30 08:13:58.072942+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (48, 'dues-billing', 'refused-dead', false, '2', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2c603-5232-7dfd-854d-447b208741a9"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-30 08:13:57.344+00', '2026-12-30 08:14:15.739049+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2026-12-30 08:13:58.098083+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (50, 'dues-billing', 'held-back', false, '6', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2c603-52b7-7323-8b2e-8b7ab4845454"}', 'Restored. The call is recent, and may have been made: look at the service', 0, '2026-12-30 08:13:57.351+00', '2026-12-30 08:14:15.739049+00', false, NULL, DEFAULT, 'k', 'infinity', 0, NULL, '2026-12-30 08:13:58.249998+00', -9210417602062963693, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (49, 'dues-billing', 'silent-unknown', false, '4', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2c603-52ee-7bf2-a226-8169d98efe1c"}', 'Restored. The call is recent, and may have been made: look at the service. Before that: call.camel.yaml:16: The target server failed to respond', 0, '2026-12-30 08:13:57.344+00', '2026-12-30 08:14:15.739049+00', false, NULL, DEFAULT, NULL, 'infinity', 3, NULL, '2026-12-30 08:13:58.144467+00', -1783480764887507464, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (56, 'dues-audit', 'silent-unknown', false, '4', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c603-52ee-7bf2-a226-8169d98efe1c"}', 'Restored from the outbox', 0, '2026-12-30 08:13:56.330633+00', '2026-12-30 08:14:10.558737+00', false, NULL, DEFAULT, NULL, '2026-12-30 08:14:10.558737+00', 0, NULL, '2026-12-30 08:14:10.558737+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (57, 'dues-billing', 'due', false, '01a2c603-8b42-75bf-9da3-38b86fc749d3', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2c603-8b42-75bf-9da3-38b86fc749d3", "outbox_doubt": "2026-12-30T08:13:26Z"}', 'Restored. The call may have been made under another key, or waived: look at the service', 0, '2026-12-30 08:14:10.750989+00', '2026-12-30 08:14:15.739049+00', false, NULL, DEFAULT, NULL, 'infinity', 0, NULL, '2026-12-30 08:14:15.739049+00', -9110588410825485263, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (59, 'royalties-billing', 'refused-first', false, '4', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2cd97-c98a-7b28-8a9c-ec09d67f85a6"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-31 19:33:32.45+00', '2026-12-31 19:34:09.70615+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2026-12-31 19:33:33.868724+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (61, 'royalties-billing', 'refused-erased', false, '3', '\x', '{}', 'erased', 1, '2026-12-31 19:33:32.456+00', '2026-12-31 19:33:33.877066+00', false, '2026-12-31 19:33:42.292582+00', DEFAULT, NULL, 'infinity', 1, '2026-12-31 19:33:42.292582+00', '2026-12-31 19:33:33.877066+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (62, 'royalties-billing', 'held-back', false, '5', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2cd97-c9bc-78a9-bf77-cb666d124cfb"}', 'Restored. The call is recent, and may have been made: look at the service', 0, '2026-12-31 19:33:32.45+00', '2026-12-31 19:34:09.70615+00', false, NULL, DEFAULT, 'k', 'infinity', 0, NULL, '2026-12-31 19:33:33.995756+00', -9210417602062963693, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (64, 'royalties-audit', 'applied', false, '1', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2cd97-c8cb-7fe1-95a4-840a483eed5b"}', 'Restored from the outbox', 0, '2026-12-31 19:33:26.338839+00', '2026-12-31 19:33:48.800898+00', false, NULL, DEFAULT, NULL, '2026-12-31 19:33:48.800898+00', 0, NULL, '2026-12-31 19:33:48.800898+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (65, 'royalties-audit', 'refused-dead', false, '2', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2cd97-c915-7576-8064-d2a03f6eeafb"}', 'Restored from the outbox', 0, '2026-12-31 19:33:26.414252+00', '2026-12-31 19:33:48.800898+00', false, NULL, DEFAULT, NULL, '2026-12-31 19:33:48.800898+00', 0, NULL, '2026-12-31 19:33:48.800898+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (66, 'royalties-audit', 'refused-first', false, '4', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2cd97-c98a-7b28-8a9c-ec09d67f85a6"}', 'Restored from the outbox', 0, '2026-12-31 19:33:26.531218+00', '2026-12-31 19:33:48.800898+00', false, NULL, DEFAULT, 'k', '2026-12-31 19:33:48.800898+00', 0, NULL, '2026-12-31 19:33:48.800898+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (67, 'royalties-audit', 'held-back', false, '5', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2cd97-c9bc-78a9-bf77-cb666d124cfb"}', 'Restored from the outbox', 0, '2026-12-31 19:33:26.578092+00', '2026-12-31 19:33:48.800898+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2026-12-31 19:33:48.800898+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (68, 'royalties-audit', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2cd97-c9fb-73da-bf80-a223420c99f6"}', 'Restored from the outbox', 0, '2026-12-31 19:33:26.642399+00', '2026-12-31 19:33:48.800898+00', false, NULL, DEFAULT, NULL, '2026-12-31 19:33:48.800898+00', 0, NULL, '2026-12-31 19:33:48.800898+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (60, 'royalties-billing', 'refused-dead', false, '2', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2cd97-c915-7576-8064-d2a03f6eeafb"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2026-12-31 19:33:32.449+00', '2026-12-31 19:34:09.70615+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2026-12-31 19:33:33.87415+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (58, 'royalties-billing', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2cd97-c9fb-73da-bf80-a223420c99f6"}', 'Restored. The call is recent, and may have been made: look at the service. Before that: call.camel.yaml:16: The target server failed to respond', 0, '2026-12-31 19:33:32.457+00', '2026-12-31 19:34:09.70615+00', false, NULL, DEFAULT, NULL, 'infinity', 3, NULL, '2026-12-31 19:33:33.867316+00', -1783480764887507464, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (69, 'royalties-billing', 'due', false, '01a2cd98-21b1-7b2e-b9a3-fd80f3f1c347', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2cd98-21b1-7b2e-b9a3-fd80f3f1c347", "outbox_doubt": "2026-12-31T19:32:47Z"}', 'Restored. The call may have been made under another key, or waived: look at the service', 0, '2026-12-31 19:33:49.096276+00', '2026-12-31 19:34:09.70615+00', false, NULL, DEFAULT, NULL, 'infinity', 0, NULL, '2026-12-31 19:34:09.70615+00', -9110588410825485263, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (70, 'tolls-billing', 'refused-erased', false, '4', '\x', '{}', 'erased', 1, '2027-01-02 00:40:00.285+00', '2027-01-02 00:40:01.759047+00', false, '2027-01-02 00:40:11.540108+00', DEFAULT, NULL, 'infinity', 1, '2027-01-02 00:40:11.540108+00', '2027-01-02 00:40:01.759047+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (76, 'tolls-audit', 'applied', false, '2', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2d3d6-c117-7c72-ab68-af8cffcfd376"}', 'Restored from the outbox', 0, '2027-01-02 00:39:56.435091+00', '2027-01-02 00:40:17.9365+00', false, NULL, DEFAULT, NULL, '2027-01-02 00:40:17.9365+00', 0, NULL, '2027-01-02 00:40:17.9365+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (77, 'tolls-audit', 'refused-dead', false, '3', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2d3d6-c146-7f0f-942e-7cd4ee0ce2c7"}', 'Restored from the outbox', 0, '2027-01-02 00:39:56.479436+00', '2027-01-02 00:40:17.9365+00', false, NULL, DEFAULT, NULL, '2027-01-02 00:40:17.9365+00', 0, NULL, '2027-01-02 00:40:17.9365+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (78, 'tolls-audit', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2d3d6-c197-7375-bb60-33defe307d26"}', 'Restored from the outbox', 0, '2027-01-02 00:39:56.561407+00', '2027-01-02 00:40:17.9365+00', false, NULL, DEFAULT, 'k', '2027-01-02 00:40:17.9365+00', 0, NULL, '2027-01-02 00:40:17.9365+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (79, 'tolls-audit', 'held-back', false, '6', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2d3d6-c1cc-746e-8752-214f7fd1f876"}', 'Restored from the outbox', 0, '2027-01-02 00:39:56.614239+00', '2027-01-02 00:40:17.9365+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2027-01-02 00:40:17.9365+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (80, 'tolls-audit', 'silent-unknown', false, '5', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2d3d6-c1fb-731f-a3b4-14fb1eddc864"}', 'Restored from the outbox', 0, '2027-01-02 00:39:56.659035+00', '2027-01-02 00:40:17.9365+00', false, NULL, DEFAULT, NULL, '2027-01-02 00:40:17.9365+00', 0, NULL, '2027-01-02 00:40:17.9365+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (71, 'tolls-billing', 'refused-dead', false, '3', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2d3d6-c146-7f0f-942e-7cd4ee0ce2c7"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-02 00:40:00.285+00', '2027-01-02 00:40:40.100482+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2027-01-02 00:40:01.737601+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (72, 'tolls-billing', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2d3d6-c197-7375-bb60-33defe307d26"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-02 00:40:00.275+00', '2027-01-02 00:40:40.100482+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2027-01-02 00:40:01.753884+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (74, 'tolls-billing', 'held-back', false, '6', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2d3d6-c1cc-746e-8752-214f7fd1f876"}', 'Restored. The call is recent, and may have been made: look at the service', 0, '2027-01-02 00:40:00.287+00', '2027-01-02 00:40:40.100482+00', false, NULL, DEFAULT, 'k', 'infinity', 0, NULL, '2027-01-02 00:40:01.934123+00', -9210417602062963693, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (73, 'tolls-billing', 'silent-unknown', false, '5', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2d3d6-c1fb-731f-a3b4-14fb1eddc864"}', 'Restored. The call is recent, and may have been made: look at the service. Before that: call.camel.yaml:16: The target server failed to respond', 0, '2027-01-02 00:40:00.285+00', '2027-01-02 00:40:40.100482+00', false, NULL, DEFAULT, NULL, 'infinity', 3, NULL, '2027-01-02 00:40:01.745025+00', -1783480764887507464, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (102, 'levies-audit', 'refused-first', false, '5', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2e2c9-9408-783a-bfe6-f42e1aeb3af1"}', 'Restored from the outbox', 0, '2027-01-04 22:19:51.172868+00', '2027-01-04 22:20:02.108906+00', false, NULL, DEFAULT, 'k', '2027-01-04 22:20:02.108906+00', 0, NULL, '2027-01-04 22:20:02.108906+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (81, 'tolls-billing', 'due', false, '01a2d3d7-15b8-748e-8639-01714c585cf0', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2d3d7-15b8-748e-8639-01714c585cf0", "outbox_doubt": "2027-01-02T00:38:59Z"}', 'Restored. The call may have been made under another key, or waived: look at the service', 0, '2027-01-02 00:40:18.099444+00', '2027-01-02 00:40:40.100482+00', false, NULL, DEFAULT, NULL, 'infinity', 0, NULL, '2027-01-02 00:40:40.100482+00', -9110588410825485263, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (85, 'rents-billing', 'refused-erased', false, '5', '\x', '{}', 'erased', 1, '2027-01-04 05:20:58.686+00', '2027-01-04 05:20:59.60859+00', false, '2027-01-04 05:21:09.112569+00', DEFAULT, NULL, 'infinity', 1, '2027-01-04 05:21:09.112569+00', '2027-01-04 05:20:59.60859+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (88, 'rents-audit', 'applied', false, '3', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2df24-af5e-7168-b136-0bceb97df1a4"}', 'Restored from the outbox', 0, '2027-01-04 05:20:53.08304+00', '2027-01-04 05:21:14.971313+00', false, NULL, DEFAULT, NULL, '2027-01-04 05:21:14.971313+00', 0, NULL, '2027-01-04 05:21:14.971313+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (89, 'rents-audit', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2df24-af90-78a2-95ec-2d8c28b43613"}', 'Restored from the outbox', 0, '2027-01-04 05:20:53.128496+00', '2027-01-04 05:21:14.971313+00', false, NULL, DEFAULT, NULL, '2027-01-04 05:21:14.971313+00', 0, NULL, '2027-01-04 05:21:14.971313+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (90, 'rents-audit', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2df24-afd3-7ab1-9711-e3013ccfb985"}', 'Restored from the outbox', 0, '2027-01-04 05:20:53.199891+00', '2027-01-04 05:21:14.971313+00', false, NULL, DEFAULT, 'k', '2027-01-04 05:21:14.971313+00', 0, NULL, '2027-01-04 05:21:14.971313+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (91, 'rents-audit', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2df24-aff5-7319-88fd-540919321f47"}', 'Restored from the outbox', 0, '2027-01-04 05:20:53.233533+00', '2027-01-04 05:21:14.971313+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2027-01-04 05:21:14.971313+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (92, 'rents-audit', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2df24-b020-7f77-98fe-4507ddf9fcfe"}', 'Restored from the outbox', 0, '2027-01-04 05:20:53.275693+00', '2027-01-04 05:21:14.971313+00', false, NULL, DEFAULT, NULL, '2027-01-04 05:21:14.971313+00', 0, NULL, '2027-01-04 05:21:14.971313+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (82, 'rents-billing', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2df24-b020-7f77-98fe-4507ddf9fcfe"}', 'Restored. The call is recent, and may have been made: look at the service. Before that: call.camel.yaml:16: The target server failed to respond', 0, '2027-01-04 05:20:58.686+00', '2027-01-04 05:21:35.625208+00', false, NULL, DEFAULT, NULL, 'infinity', 3, NULL, '2027-01-04 05:20:59.545259+00', -1783480764887507464, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (83, 'rents-billing', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2df24-af90-78a2-95ec-2d8c28b43613"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-04 05:20:58.679+00', '2027-01-04 05:21:35.625208+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2027-01-04 05:20:59.553046+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (84, 'rents-billing', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2df24-afd3-7ab1-9711-e3013ccfb985"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-04 05:20:58.662+00', '2027-01-04 05:21:35.625208+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2027-01-04 05:20:59.5714+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (86, 'rents-billing', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2df24-aff5-7319-88fd-540919321f47"}', 'Restored. The call is recent, and may have been made: look at the service', 0, '2027-01-04 05:20:58.67+00', '2027-01-04 05:21:35.625208+00', false, NULL, DEFAULT, 'k', 'infinity', 0, NULL, '2027-01-04 05:20:59.650695+00', -9210417602062963693, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (93, 'rents-billing', 'due', false, '01a2df25-059b-7044-aa1a-cbff581735a0', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2df25-059b-7044-aa1a-cbff581735a0", "outbox_doubt": "2027-01-04T05:20:14Z"}', 'Restored. The call may have been made under another key, or waived: look at the service', 0, '2027-01-04 05:21:15.160136+00', '2027-01-04 05:21:35.625208+00', false, NULL, DEFAULT, NULL, 'infinity', 0, NULL, '2027-01-04 05:21:35.625208+00', -9110588410825485263, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (95, 'levies-billing', 'refused-erased', false, '3', '\x', '{}', 'erased', 1, '2027-01-04 22:19:55.133+00', '2027-01-04 22:19:55.518789+00', false, '2027-01-04 22:19:59.779011+00', DEFAULT, NULL, 'infinity', 1, '2027-01-04 22:19:59.779011+00', '2027-01-04 22:19:55.518789+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (100, 'levies-audit', 'applied', false, '1', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2e2c9-93dd-76b9-8222-4817dd0baaa1"}', 'Restored from the outbox', 0, '2027-01-04 22:19:51.130893+00', '2027-01-04 22:20:02.108906+00', false, NULL, DEFAULT, NULL, '2027-01-04 22:20:02.108906+00', 0, NULL, '2027-01-04 22:20:02.108906+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (101, 'levies-audit', 'refused-dead', false, '2', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2e2c9-93e9-7998-be60-f8054d0ac3c6"}', 'Restored from the outbox', 0, '2027-01-04 22:19:51.143307+00', '2027-01-04 22:20:02.108906+00', false, NULL, DEFAULT, NULL, '2027-01-04 22:20:02.108906+00', 0, NULL, '2027-01-04 22:20:02.108906+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (103, 'levies-audit', 'held-back', false, '6', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2e2c9-941d-7260-a974-1d2989a59fd7"}', 'Restored from the outbox', 0, '2027-01-04 22:19:51.195227+00', '2027-01-04 22:20:02.108906+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2027-01-04 22:20:02.108906+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (104, 'levies-audit', 'silent-unknown', false, '4', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2e2c9-942a-7717-810a-f911a35e0634"}', 'Restored from the outbox', 0, '2027-01-04 22:19:51.208847+00', '2027-01-04 22:20:02.108906+00', false, NULL, DEFAULT, NULL, '2027-01-04 22:20:02.108906+00', 0, NULL, '2027-01-04 22:20:02.108906+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (94, 'levies-billing', 'refused-dead', false, '2', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2e2c9-93e9-7998-be60-f8054d0ac3c6"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-04 22:19:55.133+00', '2027-01-04 22:20:19.248566+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2027-01-04 22:19:55.521044+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (96, 'levies-billing', 'refused-first', false, '5', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2e2c9-9408-783a-bfe6-f42e1aeb3af1"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-04 22:19:55.141+00', '2027-01-04 22:20:19.248566+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2027-01-04 22:19:55.524344+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (98, 'levies-billing', 'held-back', false, '6', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2e2c9-941d-7260-a974-1d2989a59fd7"}', 'Restored. The call is recent, and may have been made: look at the service', 0, '2027-01-04 22:19:55.141+00', '2027-01-04 22:20:19.248566+00', false, NULL, DEFAULT, 'k', 'infinity', 0, NULL, '2027-01-04 22:19:55.583008+00', -9210417602062963693, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (97, 'levies-billing', 'silent-unknown', false, '4', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2e2c9-942a-7717-810a-f911a35e0634"}', 'Restored. The call is recent, and may have been made: look at the service. Before that: call.camel.yaml:16: The target server failed to respond', 0, '2027-01-04 22:19:55.133+00', '2027-01-04 22:20:19.248566+00', false, NULL, DEFAULT, NULL, 'infinity', 3, NULL, '2027-01-04 22:19:55.549859+00', -1783480764887507464, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (105, 'levies-billing', 'due', false, '01a2e2c9-bf32-7094-a953-84da8ef90282', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2e2c9-bf32-7094-a953-84da8ef90282", "outbox_doubt": "2027-01-04T22:19:37Z"}', 'Restored. The call may have been made under another key, or waived: look at the service', 0, '2027-01-04 22:20:02.224353+00', '2027-01-04 22:20:19.248566+00', false, NULL, DEFAULT, NULL, 'infinity', 0, NULL, '2027-01-04 22:20:19.248566+00', -9110588410825485263, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (107, 'premiums-billing', 'refused-erased', false, '5', '\x', '{}', 'erased', 1, '2027-01-08 14:48:25.161+00', '2027-01-08 14:48:25.93836+00', false, '2027-01-08 14:48:31.818953+00', DEFAULT, NULL, 'infinity', 1, '2027-01-08 14:48:31.818953+00', '2027-01-08 14:48:25.93836+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (112, 'premiums-audit', 'applied', false, '3', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2f5c5-a58f-78c5-8979-8a5b782ab185"}', 'Restored from the outbox', 0, '2027-01-08 14:48:20.620078+00', '2027-01-08 14:48:35.02345+00', false, NULL, DEFAULT, NULL, '2027-01-08 14:48:35.02345+00', 0, NULL, '2027-01-08 14:48:35.02345+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (113, 'premiums-audit', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2f5c5-a5a2-71f7-a19b-50dc2d057a2f"}', 'Restored from the outbox', 0, '2027-01-08 14:48:20.639154+00', '2027-01-08 14:48:35.02345+00', false, NULL, DEFAULT, NULL, '2027-01-08 14:48:35.02345+00', 0, NULL, '2027-01-08 14:48:35.02345+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (114, 'premiums-audit', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2f5c5-a5c7-79d5-8fa9-c64ea9f8cf60"}', 'Restored from the outbox', 0, '2027-01-08 14:48:20.677268+00', '2027-01-08 14:48:35.02345+00', false, NULL, DEFAULT, 'k', '2027-01-08 14:48:35.02345+00', 0, NULL, '2027-01-08 14:48:35.02345+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (115, 'premiums-audit', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2f5c5-a5db-77a4-87ed-8e381c3fc406"}', 'Restored from the outbox', 0, '2027-01-08 14:48:20.696593+00', '2027-01-08 14:48:35.02345+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2027-01-08 14:48:35.02345+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (116, 'premiums-audit', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2f5c5-a5f1-7722-8985-1bd0e3bae09e"}', 'Restored from the outbox', 0, '2027-01-08 14:48:20.719147+00', '2027-01-08 14:48:35.02345+00', false, NULL, DEFAULT, NULL, '2027-01-08 14:48:35.02345+00', 0, NULL, '2027-01-08 14:48:35.02345+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (106, 'premiums-billing', 'refused-first', false, '1', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2f5c5-a5c7-79d5-8fa9-c64ea9f8cf60"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-08 14:48:25.16+00', '2027-01-08 14:48:54.663837+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2027-01-08 14:48:25.934622+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (108, 'premiums-billing', 'refused-dead', false, '4', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2f5c5-a5a2-71f7-a19b-50dc2d057a2f"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-08 14:48:25.161+00', '2027-01-08 14:48:54.663837+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2027-01-08 14:48:25.931174+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (110, 'premiums-billing', 'held-back', false, '2', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2f5c5-a5db-77a4-87ed-8e381c3fc406"}', 'Restored. The call is recent, and may have been made: look at the service', 0, '2027-01-08 14:48:25.161+00', '2027-01-08 14:48:54.663837+00', false, NULL, DEFAULT, 'k', 'infinity', 0, NULL, '2027-01-08 14:48:26.031772+00', -9210417602062963693, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (109, 'premiums-billing', 'silent-unknown', false, '6', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2f5c5-a5f1-7722-8985-1bd0e3bae09e"}', 'Restored. The call is recent, and may have been made: look at the service. Before that: call.camel.yaml:16: The target server failed to respond', 0, '2027-01-08 14:48:25.161+00', '2027-01-08 14:48:54.663837+00', false, NULL, DEFAULT, NULL, 'infinity', 3, NULL, '2027-01-08 14:48:25.974411+00', -1783480764887507464, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (117, 'premiums-billing', 'due', false, '01a2f5c5-de3d-77b5-a53d-c627efdca51a', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2f5c5-de3d-77b5-a53d-c627efdca51a", "outbox_doubt": "2027-01-08T14:47:55Z"}', 'Restored. The call may have been made under another key, or waived: look at the service', 0, '2027-01-08 14:48:35.130875+00', '2027-01-08 14:48:54.663837+00', false, NULL, DEFAULT, NULL, 'infinity', 0, NULL, '2027-01-08 14:48:54.663837+00', -9110588410825485263, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (120, 'memberships-billing', 'refused-dead', false, '2', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2fe48-c0ca-7686-98d2-710c2da5b306"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-10 06:28:35.038+00', '2027-01-10 06:29:10.715742+00', false, NULL, DEFAULT, NULL, 'infinity', 1, NULL, '2027-01-10 06:28:35.785254+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (121, 'memberships-billing', 'refused-first', false, '5', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2fe48-c10e-7534-8063-64374a14204f"}', 'Restored. The call may have been made: look at the service. Before that: call.camel.yaml:16: The service answered 402: card_declined', 1, '2027-01-10 06:28:35.044+00', '2027-01-10 06:29:10.715742+00', false, NULL, DEFAULT, 'k', 'infinity', 1, NULL, '2027-01-10 06:28:35.836973+00', 3922127724893772595, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (122, 'memberships-billing', 'held-back', false, '6', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2fe48-c132-7430-bbdc-4e0604c5bd6e"}', 'Restored. The call is recent, and may have been made: look at the service', 0, '2027-01-10 06:28:35.044+00', '2027-01-10 06:29:10.715742+00', false, NULL, DEFAULT, 'k', 'infinity', 0, NULL, '2027-01-10 06:28:35.908893+00', -9210417602062963693, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (119, 'memberships-billing', 'refused-erased', false, '3', '\x', '{}', 'erased', 1, '2027-01-10 06:28:35.038+00', '2027-01-10 06:28:35.796702+00', false, '2027-01-10 06:28:43.773319+00', DEFAULT, NULL, 'infinity', 1, '2027-01-10 06:28:43.773319+00', '2027-01-10 06:28:35.796702+00', 6400657341947499406, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (124, 'memberships-audit', 'applied', false, '1', '\x7b226576656e745f6964223a20226170706c696564222c2022696e766f6963655f6964223a20226170706c696564222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2fe48-c0a3-78f2-bd89-6eff50f6cb89"}', 'Restored from the outbox', 0, '2027-01-10 06:28:30.494693+00', '2027-01-10 06:28:49.699148+00', false, NULL, DEFAULT, NULL, '2027-01-10 06:28:49.699148+00', 0, NULL, '2027-01-10 06:28:49.699148+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (125, 'memberships-audit', 'refused-dead', false, '2', '\x7b226576656e745f6964223a2022726566757365642d64656164222c2022696e766f6963655f6964223a2022726566757365642d64656164222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2fe48-c0ca-7686-98d2-710c2da5b306"}', 'Restored from the outbox', 0, '2027-01-10 06:28:30.533739+00', '2027-01-10 06:28:49.699148+00', false, NULL, DEFAULT, NULL, '2027-01-10 06:28:49.699148+00', 0, NULL, '2027-01-10 06:28:49.699148+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (126, 'memberships-audit', 'refused-first', false, '5', '\x7b226576656e745f6964223a2022726566757365642d6669727374222c2022696e766f6963655f6964223a2022726566757365642d6669727374222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2fe48-c10e-7534-8063-64374a14204f"}', 'Restored from the outbox', 0, '2027-01-10 06:28:30.602531+00', '2027-01-10 06:28:49.699148+00', false, NULL, DEFAULT, 'k', '2027-01-10 06:28:49.699148+00', 0, NULL, '2027-01-10 06:28:49.699148+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (127, 'memberships-audit', 'held-back', false, '6', '\x7b226576656e745f6964223a202268656c642d6261636b222c2022696e766f6963655f6964223a202268656c642d6261636b222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2fe48-c132-7430-bbdc-4e0604c5bd6e"}', 'Restored from the outbox', 0, '2027-01-10 06:28:30.638492+00', '2027-01-10 06:28:49.699148+00', false, NULL, DEFAULT, 'k', NULL, 0, NULL, '2027-01-10 06:28:49.699148+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (128, 'memberships-audit', 'silent-unknown', false, '4', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2fe48-c153-799d-8ffa-b22bcc11fb8e"}', 'Restored from the outbox', 0, '2027-01-10 06:28:30.670518+00', '2027-01-10 06:28:49.699148+00', false, NULL, DEFAULT, NULL, '2027-01-10 06:28:49.699148+00', 0, NULL, '2027-01-10 06:28:49.699148+00', 7560831037917930971, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (118, 'memberships-billing', 'silent-unknown', false, '4', '\x7b226576656e745f6964223a202273696c656e742d756e6b6e6f776e222c2022696e766f6963655f6964223a202273696c656e742d756e6b6e6f776e222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id":"01a2fe48-c153-799d-8ffa-b22bcc11fb8e"}', 'Restored. The call is recent, and may have been made: look at the service. Before that: call.camel.yaml:16: The target server failed to respond', 0, '2027-01-10 06:28:35.039+00', '2027-01-10 06:29:10.715742+00', false, NULL, DEFAULT, NULL, 'infinity', 3, NULL, '2027-01-10 06:28:35.779295+00', -1783480764887507464, NULL, false);
INSERT INTO public.transactional_inbox_dead_letter OVERRIDING SYSTEM VALUE VALUES (129, 'memberships-billing', 'due', false, '01a2fe49-0ccc-7a69-9276-2f3fbb1c08a9', '\x7b226576656e745f6964223a2022647565222c2022696e766f6963655f6964223a2022647565222c2022637573746f6d65725f6964223a2022432d31222c20226576656e745f74797065223a2022697373756564222c2022746f74616c223a20223130222c2022757064617465645f6174223a2022323032362d30312d30315430303a30303a30305a227d', '{"outbox_id": "01a2fe49-0ccc-7a69-9276-2f3fbb1c08a9", "outbox_doubt": "2027-01-10T06:28:01Z"}', 'Restored. The call may have been made under another key, or waived: look at the service', 0, '2027-01-10 06:28:49.992501+00', '2027-01-10 06:29:10.715742+00', false, NULL, DEFAULT, NULL, 'infinity', 0, NULL, '2027-01-10 06:29:10.715742+00', -9110588410825485263, NULL, false);


--
-- Data for Name: transactional_inbox_failure; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: twinbox_audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (1, '2026-12-25 13:58:04.159104+00', 'twinbox/psql', 'outbox_discard', 'INC-1', '{01a2ad7e-8189-7ab9-b1be-521ee2d563e2}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (2, '2026-12-25 13:58:04.159104+00', 'twinbox/psql', 'inbox_discard', 'INC-2', '{3}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (3, '2026-12-25 13:58:04.159104+00', 'twinbox/psql', 'inbox_replay', 'INC-3', '{4}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (4, '2026-12-25 13:58:04.159104+00', 'twinbox/psql', 'inbox_assign_key', 'INC-4', '{2,assigned-1}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (5, '2026-12-25 13:58:52.587496+00', 'twinbox/psql', 'inbox_discard', 'INC-5', '{8}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (6, '2026-12-25 13:58:52.587496+00', 'twinbox/psql', 'call_repeat', 'INC-6', '{7}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (7, '2026-12-25 13:58:52.587496+00', 'twinbox/psql', 'call_answer', 'INC-7', '{12}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (8, '2026-12-26 02:27:56.732511+00', 'twinbox/root', 'erase', 'TICKET-1', '{refused-erased}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (9, '2026-12-27 17:14:01.643715+00', 'twinbox/root', 'erase', 'TICKET-1', '{refused-erased}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (10, '2026-12-27 17:14:03.574235+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-erased,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (11, '2026-12-29 10:11:41.482111+00', 'twinbox/root', 'erase', 'TICKET-1', '{01a2c148-6443-722b-9003-05cb9c5b5a75,refused-erased}', 'payouts', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (12, '2026-12-29 10:11:56.569882+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (13, '2026-12-29 10:11:56.569882+00', 'twinbox/root', 'inbox_waive_calls', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (14, '2026-12-30 08:14:05.388875+00', 'twinbox/root', 'erase', 'TICKET-1', '{01a2c603-5261-7ffb-beec-66c01ae6f493,refused-erased}', 'dues', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (15, '2026-12-30 08:14:10.558737+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (16, '2026-12-30 08:14:10.558737+00', 'twinbox/root', 'inbox_waive_calls', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (17, '2026-12-30 08:14:15.739049+00', 'twinbox/root', 'inbox_restore', 'TICKET-3', '{due}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (18, '2026-12-31 19:33:26.234177+00', 'twinbox/root', 'end_hold', 'MOVE-1', '{all}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (19, '2026-12-31 19:33:42.292582+00', 'twinbox/root', 'erase', 'TICKET-1', '{01a2cd97-c95a-7fe3-913e-4c89d052edd4,refused-erased}', 'royalties', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (20, '2026-12-31 19:33:48.800898+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (21, '2026-12-31 19:33:48.800898+00', 'twinbox/root', 'inbox_waive_calls', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (22, '2026-12-31 19:34:09.70615+00', 'twinbox/root', 'inbox_restore', 'TICKET-3', '{due}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (23, '2026-12-31 19:34:14.412985+00', 'twinbox/root', 'outbox_discard', 'TICKET-4', '{efd54d5d-aa5a-8199-85a7-06b9a308ebe2}', 'royalties', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (24, '2027-01-02 00:39:56.287134+00', 'twinbox/root', 'end_hold', 'MOVE-1', '{all}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (25, '2027-01-02 00:40:11.540108+00', 'twinbox/root', 'erase', 'TICKET-1', '{01a2d3d6-c175-7631-8d32-255afed00f5e,refused-erased}', 'tolls', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (26, '2027-01-02 00:40:17.9365+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (27, '2027-01-02 00:40:17.9365+00', 'twinbox/root', 'inbox_waive_calls', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (28, '2027-01-02 00:40:40.100482+00', 'twinbox/root', 'inbox_restore', 'TICKET-3', '{due}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (29, '2027-01-02 00:40:47.217605+00', 'twinbox/root', 'outbox_discard', 'TICKET-4', '{0306fbde-625e-8c9b-9976-8204f1fc5c6b}', 'tolls', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (30, '2027-01-04 05:20:52.97588+00', 'twinbox/root', 'end_hold', 'MOVE-1', '{all}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (31, '2027-01-04 05:21:09.112569+00', 'twinbox/root', 'erase', 'TICKET-1', '{01a2df24-afb4-79f8-814d-231552da9cea,refused-erased}', 'rents', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (32, '2027-01-04 05:21:14.971313+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (33, '2027-01-04 05:21:14.971313+00', 'twinbox/root', 'inbox_waive_calls', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (34, '2027-01-04 05:21:35.625208+00', 'twinbox/root', 'inbox_restore', 'TICKET-3', '{due}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (35, '2027-01-04 05:21:40.520364+00', 'twinbox/root', 'outbox_discard', 'TICKET-4', '{d0a5352e-578c-8842-be1a-a2aaa3fd6a28}', 'rents', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (36, '2027-01-04 22:19:51.097444+00', 'twinbox/root', 'end_hold', 'MOVE-1', '{all}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (37, '2027-01-04 22:19:59.779011+00', 'twinbox/root', 'erase', 'TICKET-1', '{01a2e2c9-93fa-73c1-bb64-28dad4e5c0af,refused-erased}', 'levies', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (38, '2027-01-04 22:20:02.108906+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (39, '2027-01-04 22:20:02.108906+00', 'twinbox/root', 'inbox_waive_calls', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (40, '2027-01-04 22:20:19.248566+00', 'twinbox/root', 'inbox_restore', 'TICKET-3', '{due}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (41, '2027-01-04 22:20:20.281234+00', 'twinbox/root', 'outbox_discard', 'TICKET-4', '{bff5ecc6-4feb-872c-8b49-04035c7dc794}', 'levies', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (42, '2027-01-08 14:48:20.556108+00', 'twinbox/root', 'end_hold', 'MOVE-1', '{all}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (43, '2027-01-08 14:48:31.818953+00', 'twinbox/root', 'erase', 'TICKET-1', '{01a2f5c5-a5b4-7f9d-9e0a-2e58f2c49a7e,refused-erased}', 'premiums', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (44, '2027-01-08 14:48:35.02345+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (45, '2027-01-08 14:48:35.02345+00', 'twinbox/root', 'inbox_waive_calls', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (46, '2027-01-08 14:48:54.663837+00', 'twinbox/root', 'inbox_restore', 'TICKET-3', '{due}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (47, '2027-01-08 14:48:58.376177+00', 'twinbox/root', 'outbox_discard', 'TICKET-4', '{dab48e9f-949e-8a40-a93a-d576a5223fe7}', 'premiums', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (48, '2027-01-10 06:28:30.391306+00', 'twinbox/root', 'end_hold', 'MOVE-1', '{all}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (49, '2027-01-10 06:28:43.773319+00', 'twinbox/root', 'erase', 'TICKET-1', '{01a2fe48-c0ec-7682-ba44-62cea8305181,refused-erased}', 'memberships', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (50, '2027-01-10 06:28:49.699148+00', 'twinbox/root', 'inbox_restore', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (51, '2027-01-10 06:28:49.699148+00', 'twinbox/root', 'inbox_waive_calls', 'TICKET-2', '{applied,refused-dead,refused-first,held-back,silent-unknown}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (52, '2027-01-10 06:29:10.715742+00', 'twinbox/root', 'inbox_restore', 'TICKET-3', '{due}', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.twinbox_audit OVERRIDING SYSTEM VALUE VALUES (53, '2027-01-10 06:29:14.826388+00', 'twinbox/root', 'outbox_discard', 'TICKET-4', '{5aa5ae2f-40fc-868e-bb7d-8c2b8ab89d2c}', 'memberships', NULL, NULL, NULL, NULL, NULL);


--
-- Data for Name: twinbox_database; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.twinbox_database VALUES (true, 'one', '5/16642', '7729061994456815959', '00000001', '2027-01-10 06:28:33.940596+00', NULL, NULL, '{}', '{}');


--
-- Data for Name: twinbox_dry_run; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: twinbox_erased; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.twinbox_erased VALUES ('01a2c148-6443-722b-9003-05cb9c5b5a75', 'payouts-billing', 'refused-erased');
INSERT INTO public.twinbox_erased VALUES ('01a2c603-5261-7ffb-beec-66c01ae6f493', 'dues-billing', 'refused-erased');
INSERT INTO public.twinbox_erased VALUES ('01a2cd97-c95a-7fe3-913e-4c89d052edd4', 'royalties-billing', 'refused-erased');
INSERT INTO public.twinbox_erased VALUES ('01a2d3d6-c175-7631-8d32-255afed00f5e', 'tolls-billing', 'refused-erased');
INSERT INTO public.twinbox_erased VALUES ('01a2df24-afb4-79f8-814d-231552da9cea', 'rents-billing', 'refused-erased');
INSERT INTO public.twinbox_erased VALUES ('01a2e2c9-93fa-73c1-bb64-28dad4e5c0af', 'levies-billing', 'refused-erased');
INSERT INTO public.twinbox_erased VALUES ('01a2f5c5-a5b4-7f9d-9e0a-2e58f2c49a7e', 'premiums-billing', 'refused-erased');
INSERT INTO public.twinbox_erased VALUES ('01a2fe48-c0ec-7682-ba44-62cea8305181', 'memberships-billing', 'refused-erased');


--
-- Data for Name: twinbox_name; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/orders-billing', 'billing');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/payments-charges', 'charges');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/invoices-ledger', 'ledger');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'billing', 'orders');
INSERT INTO public.twinbox_name VALUES ('twinbox.source', 'invoices', 'billing-invoices');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'fees-billing', 'fees');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'fees-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/fees-billing', 'fees-billing');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'payouts-billing', 'payouts');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'payouts-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/payouts-billing', 'payouts-billing');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'dues-billing', 'dues');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'dues-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/dues-billing', 'dues-billing');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'royalties-billing', 'royalties');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'royalties-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/royalties-billing', 'royalties-billing');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'tolls-billing', 'tolls');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'tolls-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/tolls-billing', 'tolls-billing');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'rents-billing', 'rents');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'rents-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/rents-billing', 'rents-billing');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'levies-billing', 'levies');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'levies-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/levies-billing', 'levies-billing');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'premiums-billing', 'premiums');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'premiums-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/premiums-billing', 'premiums-billing');
INSERT INTO public.twinbox_name VALUES ('topic.name', 'memberships-billing', 'memberships');
INSERT INTO public.twinbox_name VALUES ('twinbox.consume.key', 'memberships-billing', 'payload.event_id');
INSERT INTO public.twinbox_name VALUES ('twinbox.consumer', 'projects/demo/subscriptions/memberships-billing', 'memberships-billing');


--
-- Data for Name: twinbox_pause; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: twinbox_process; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.twinbox_process VALUES ('257e1f2e-42c0-499b-bb5b-2b234e6da2ae', 'consume', 'payouts-billing', '12995@vm', '2026-12-29 10:11:29.663611+00', NULL, NULL, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('e0e360b9-03dc-4c50-ba5d-bfff7e00593e', 'dispatch', 'payouts', '12995@vm', '2026-12-29 10:11:30.220697+00', NULL, NULL, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('667ce0ce-9d9e-4246-9748-37b67fa4a9d6', 'consume', 'dues-billing', '24978@vm', '2026-12-30 08:13:58.207048+00', NULL, 3, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('56052de5-906a-474c-916f-36da55d50843', 'dispatch', 'dues', '24978@vm', '2026-12-30 08:13:58.418989+00', NULL, 3, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('6aec20a6-26fc-4253-82a3-4fd624ff3f8e', 'consume', 'royalties-billing', '29369@vm', '2026-12-31 19:33:35.249616+00', NULL, 6, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('2b3f6403-73d3-4280-abd1-4a2134718ea9', 'dispatch', 'royalties', '29369@vm', '2026-12-31 19:33:35.691776+00', NULL, 6, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('24129dab-538c-4a56-a351-a262d3cf9aa4', 'consume', 'tolls-billing', '7696@vm', '2027-01-02 00:40:03.437443+00', NULL, 8, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('1e9f22c5-ff23-4eec-b258-8217cd5df90b', 'dispatch', 'tolls', '7696@vm', '2027-01-02 00:40:03.846989+00', NULL, 8, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('aed711b3-45d0-4677-9e17-9e3946d792ca', 'consume', 'rents-billing', '9758@vm', '2027-01-04 05:21:01.515181+00', NULL, 6, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('57b566b9-5a10-468f-ae77-d9c1b4c2a272', 'dispatch', 'rents', '9758@vm', '2027-01-04 05:21:02.000149+00', NULL, 6, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('a10ab70f-b37c-46b1-a8a2-d2574313d10d', 'consume', 'levies-billing', '29729@vm', '2027-01-04 22:19:54.606105+00', NULL, 3, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('206698e3-ab68-49f0-b4d3-dbed741c7e02', 'dispatch', 'levies', '29729@vm', '2027-01-04 22:19:54.792979+00', NULL, 3, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('7ee8f4fe-a823-4fac-9f54-b0d1e7b59a5b', 'consume', 'premiums-billing', '7092@vm', '2027-01-08 14:48:24.052467+00', NULL, 4, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('8730656e-d3e6-437b-9288-9a25ed4e99eb', 'dispatch', 'premiums', '7092@vm', '2027-01-08 14:48:24.50146+00', NULL, 4, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('589b51d8-39dc-4254-9e1f-8f9973783509', 'consume', 'memberships-billing', '27157@vm', '2027-01-10 06:28:33.641105+00', NULL, 4, '{}', NULL, NULL);
INSERT INTO public.twinbox_process VALUES ('766fc112-5d9f-4696-b64c-6e49b9188114', 'dispatch', 'memberships', '27157@vm', '2027-01-10 06:28:33.942452+00', NULL, 4, '{}', NULL, NULL);


--
-- Data for Name: twinbox_receive_status; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: twinbox_request; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: twinbox_restore; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.twinbox_restore VALUES ('2026-12-30 08:13:26+00', '2026-12-30 08:14:15.739049+00', false, NULL);
INSERT INTO public.twinbox_restore VALUES ('2026-12-31 19:32:47+00', '2026-12-31 19:34:09.849523+00', true, NULL);
INSERT INTO public.twinbox_restore VALUES ('2027-01-02 00:38:59+00', '2027-01-02 00:40:40.273844+00', true, NULL);
INSERT INTO public.twinbox_restore VALUES ('2027-01-04 05:20:14+00', '2027-01-04 05:21:35.786174+00', true, NULL);
INSERT INTO public.twinbox_restore VALUES ('2027-01-04 22:19:37+00', '2027-01-04 22:20:19.28142+00', true, NULL);
INSERT INTO public.twinbox_restore VALUES ('2027-01-08 14:47:55+00', '2027-01-08 14:48:54.787758+00', true, NULL);
INSERT INTO public.twinbox_restore VALUES ('2027-01-10 06:28:01+00', '2027-01-10 06:29:10.845337+00', true, NULL);


--
-- Data for Name: twinbox_retention; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.twinbox_retention VALUES ('orders', 'billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('fees', 'fees-billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('payouts', 'payouts-billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('dues', 'dues-billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('royalties', 'royalties-billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('tolls', 'tolls-billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('rents', 'rents-billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('levies', 'levies-billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('premiums', 'premiums-billing', '31 days');
INSERT INTO public.twinbox_retention VALUES ('memberships', 'memberships-billing', '31 days');


--
-- Data for Name: twinbox_retirement; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: twinbox_schema_history; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.twinbox_schema_history VALUES (1, '0', '<< Flyway Baseline >>', 'BASELINE', '<< Flyway Baseline >>', NULL, 'twinbox', '2026-12-25 13:57:43.932531', 0, true);
INSERT INTO public.twinbox_schema_history VALUES (2, '1', 'outbox', 'SQL', 'V1__outbox.sql', -730880924, 'twinbox', '2026-12-25 13:57:44.226464', 226, true);
INSERT INTO public.twinbox_schema_history VALUES (3, '2', 'inbox', 'SQL', 'V2__inbox.sql', 1491208923, 'twinbox', '2026-12-25 13:57:44.658895', 110, true);
INSERT INTO public.twinbox_schema_history VALUES (4, '3', 'produce', 'SQL', 'V3__produce.sql', -299969551, 'twinbox', '2026-12-25 13:57:44.939917', 105, true);
INSERT INTO public.twinbox_schema_history VALUES (5, '4', 'operations', 'SQL', 'V4__operations.sql', 1881876515, 'twinbox', '2026-12-25 13:57:45.170948', 148, true);
INSERT INTO public.twinbox_schema_history VALUES (6, '5', 'compatibility', 'SQL', 'V5__compatibility.sql', 383353773, 'twinbox', '2026-12-25 13:57:45.38488', 152, true);
INSERT INTO public.twinbox_schema_history VALUES (7, '6', 'waiting messages', 'SQL', 'V6__waiting_messages.sql', -1138353219, 'twinbox', '2026-12-25 13:57:45.613846', 78, true);
INSERT INTO public.twinbox_schema_history VALUES (8, '7', 'calls', 'SQL', 'V7__calls.sql', -2054547685, 'twinbox', '2026-12-25 13:57:45.744957', 38, true);
INSERT INTO public.twinbox_schema_history VALUES (9, '8', 'newest keys', 'SQL', 'V8__newest_keys.sql', 1446422031, 'twinbox', '2026-12-25 13:57:45.831916', 15, true);
INSERT INTO public.twinbox_schema_history VALUES (10, NULL, 'roles', 'SQL', 'R__roles.sql', 1728603970, 'twinbox', '2026-12-25 13:57:45.888269', 74, true);
INSERT INTO public.twinbox_schema_history VALUES (11, '9', 'message states', 'SQL', 'V9__message_states.sql', 181730937, 'twinbox', '2026-12-26 02:27:47.846025', 14, true);
INSERT INTO public.twinbox_schema_history VALUES (12, '10', 'erasure and retention', 'SQL', 'V10__erasure_and_retention.sql', -1085227894, 'twinbox', '2026-12-26 02:27:47.891041', 16, true);
INSERT INTO public.twinbox_schema_history VALUES (13, '11', 'restore', 'SQL', 'V11__restore.sql', 928307393, 'twinbox', '2026-12-26 02:27:47.920973', 6, true);
INSERT INTO public.twinbox_schema_history VALUES (14, '12', 'attributes', 'SQL', 'V12__attributes.sql', 1086821004, 'twinbox', '2026-12-26 02:27:47.93668', 4, true);
INSERT INTO public.twinbox_schema_history VALUES (15, '13', 'message keys', 'SQL', 'V13__message_keys.sql', 1916698307, 'twinbox', '2026-12-26 02:27:47.949894', 3, true);
INSERT INTO public.twinbox_schema_history VALUES (16, '14', 'ordering key statistics', 'SQL', 'V14__ordering_key_statistics.sql', -923866602, 'twinbox', '2026-12-26 02:27:47.961287', 2, true);
INSERT INTO public.twinbox_schema_history VALUES (17, NULL, 'roles', 'SQL', 'R__roles.sql', -2004018229, 'twinbox', '2026-12-26 02:27:47.972897', 10, true);
INSERT INTO public.twinbox_schema_history VALUES (18, '15', 'calls in flight', 'SQL', 'V15__calls_in_flight.sql', -90188517, 'twinbox', '2026-12-27 17:13:51.051796', 24, true);
INSERT INTO public.twinbox_schema_history VALUES (19, '16', 'inbox statistics', 'SQL', 'V16__inbox_statistics.sql', -2110246208, 'twinbox', '2026-12-27 17:13:51.109594', 7, true);
INSERT INTO public.twinbox_schema_history VALUES (20, '17', 'emit in bulk loads', 'SQL', 'V17__emit_in_bulk_loads.sql', 1733232881, 'twinbox', '2026-12-27 17:13:51.134385', 11, true);
INSERT INTO public.twinbox_schema_history VALUES (21, '18', 'names', 'SQL', 'V18__names.sql', 475064035, 'twinbox', '2026-12-27 17:13:51.159302', 12, true);
INSERT INTO public.twinbox_schema_history VALUES (22, '19', 'call lookups', 'SQL', 'V19__call_lookups.sql', -135678040, 'twinbox', '2026-12-27 17:13:51.187845', 8, true);
INSERT INTO public.twinbox_schema_history VALUES (23, '20', 'failures and ids', 'SQL', 'V20__failures_and_ids.sql', 1950928778, 'twinbox', '2026-12-27 17:13:51.227195', 25, true);
INSERT INTO public.twinbox_schema_history VALUES (24, '21', 'search by ordering key', 'SQL', 'V21__search_by_ordering_key.sql', 648175114, 'twinbox', '2026-12-27 17:13:51.266597', 4, true);
INSERT INTO public.twinbox_schema_history VALUES (25, '22', 'queue without foreign key', 'SQL', 'V22__queue_without_foreign_key.sql', 1398394134, 'twinbox', '2026-12-27 17:13:51.281617', 4, true);
INSERT INTO public.twinbox_schema_history VALUES (26, '23', 'clock', 'SQL', 'V23__clock.sql', 1670047986, 'twinbox', '2026-12-27 17:13:51.300814', 13, true);
INSERT INTO public.twinbox_schema_history VALUES (27, '24', 'history', 'SQL', 'V24__history.sql', 1836438986, 'twinbox', '2026-12-27 17:13:51.335709', 16, true);
INSERT INTO public.twinbox_schema_history VALUES (28, '25', 'checked events', 'SQL', 'V25__checked_events.sql', 1506210403, 'twinbox', '2026-12-27 17:13:51.365211', 1, true);
INSERT INTO public.twinbox_schema_history VALUES (29, NULL, 'roles', 'SQL', 'R__roles.sql', -1704624508, 'twinbox', '2026-12-27 17:13:51.380065', 19, true);
INSERT INTO public.twinbox_schema_history VALUES (30, '26', 'kept rows', 'SQL', 'V26__kept_rows.sql', 362164513, 'twinbox', '2026-12-29 10:10:42.467606', 76, true);
INSERT INTO public.twinbox_schema_history VALUES (31, '27', 'renamed topics', 'SQL', 'V27__renamed_topics.sql', 2119130857, 'twinbox', '2026-12-29 10:10:42.708391', 59, true);
INSERT INTO public.twinbox_schema_history VALUES (32, '28', 'ids', 'SQL', 'V28__ids.sql', 2118149738, 'twinbox', '2026-12-29 10:10:42.945237', 171, true);
INSERT INTO public.twinbox_schema_history VALUES (33, '29', 'erasure', 'SQL', 'V29__erasure.sql', -188313128, 'twinbox', '2026-12-29 10:10:43.200928', 87, true);
INSERT INTO public.twinbox_schema_history VALUES (34, '30', 'history calls', 'SQL', 'V30__history_calls.sql', 1306279379, 'twinbox', '2026-12-29 10:10:43.335077', 38, true);
INSERT INTO public.twinbox_schema_history VALUES (35, '31', 'truncated outbox', 'SQL', 'V31__truncated_outbox.sql', 2136042460, 'twinbox', '2026-12-29 10:10:43.417284', 69, true);
INSERT INTO public.twinbox_schema_history VALUES (36, '32', 'reconcile results', 'SQL', 'V32__reconcile_results.sql', -1333183357, 'twinbox', '2026-12-29 10:10:43.554043', 79, true);
INSERT INTO public.twinbox_schema_history VALUES (37, '33', 'open faults', 'SQL', 'V33__open_faults.sql', -1004705754, 'twinbox', '2026-12-29 10:10:43.709656', 190, true);
INSERT INTO public.twinbox_schema_history VALUES (38, '34', 'calls at most once', 'SQL', 'V34__calls_at_most_once.sql', -408283544, 'twinbox', '2026-12-29 10:10:44.001646', 60, true);
INSERT INTO public.twinbox_schema_history VALUES (39, '35', 'files of calls', 'SQL', 'V35__files_of_calls.sql', -176715332, 'twinbox', '2026-12-29 10:10:44.111291', 21, true);
INSERT INTO public.twinbox_schema_history VALUES (40, '36', 'pauses', 'SQL', 'V36__pauses.sql', -1789271868, 'twinbox', '2026-12-29 10:10:44.217232', 136, true);
INSERT INTO public.twinbox_schema_history VALUES (41, '37', 'parts of statements', 'SQL', 'V37__parts_of_statements.sql', -299235827, 'twinbox', '2026-12-29 10:10:44.423927', 89, true);
INSERT INTO public.twinbox_schema_history VALUES (42, NULL, 'roles', 'SQL', 'R__roles.sql', -1352013117, 'twinbox', '2026-12-29 10:10:44.651275', 118, true);
INSERT INTO public.twinbox_schema_history VALUES (43, '38', 'safe repairs', 'SQL', 'V38__safe_repairs.sql', -1041732963, 'twinbox', '2026-12-30 08:13:46.754633', 57, true);
INSERT INTO public.twinbox_schema_history VALUES (44, '39', 'tables of queries', 'SQL', 'V39__tables_of_queries.sql', -1370824619, 'twinbox', '2026-12-30 08:13:46.841964', 17, true);
INSERT INTO public.twinbox_schema_history VALUES (45, '40', 'open differences', 'SQL', 'V40__open_differences.sql', -658751549, 'twinbox', '2026-12-30 08:13:46.878988', 22, true);
INSERT INTO public.twinbox_schema_history VALUES (46, '41', 'holds and doubt', 'SQL', 'V41__holds_and_doubt.sql', 801321800, 'twinbox', '2026-12-30 08:13:46.998741', 76, true);
INSERT INTO public.twinbox_schema_history VALUES (47, NULL, 'roles', 'SQL', 'R__roles.sql', -1413381362, 'twinbox', '2026-12-30 08:13:47.099073', 49, true);
INSERT INTO public.twinbox_schema_history VALUES (48, '42', 'decisions about calls', 'SQL', 'V42__decisions_about_calls.sql', -1356678050, 'twinbox', '2026-12-31 19:33:08.274485', 136, true);
INSERT INTO public.twinbox_schema_history VALUES (49, '43', 'proof after a restore', 'SQL', 'V43__proof_after_a_restore.sql', -1715062468, 'twinbox', '2026-12-31 19:33:08.48331', 43, true);
INSERT INTO public.twinbox_schema_history VALUES (50, '44', 'large groups of failures', 'SQL', 'V44__large_groups_of_failures.sql', -1737688559, 'twinbox', '2026-12-31 19:33:08.566293', 14, true);
INSERT INTO public.twinbox_schema_history VALUES (51, '45', 'errors that a restore quotes', 'SQL', 'V45__errors_that_a_restore_quotes.sql', -232678474, 'twinbox', '2026-12-31 19:33:08.60952', 11, true);
INSERT INTO public.twinbox_schema_history VALUES (52, '46', 'advice about pauses', 'SQL', 'V46__advice_about_pauses.sql', 1771334432, 'twinbox', '2026-12-31 19:33:08.633664', 11, true);
INSERT INTO public.twinbox_schema_history VALUES (53, '47', 'previews and scheduled events', 'SQL', 'V47__previews_and_scheduled_events.sql', -1396743999, 'twinbox', '2026-12-31 19:33:08.731362', 103, true);
INSERT INTO public.twinbox_schema_history VALUES (54, '48', 'rehearse scheduled events', 'SQL', 'V48__rehearse_scheduled_events.sql', 1031819445, 'twinbox', '2026-12-31 19:33:08.859721', 9, true);
INSERT INTO public.twinbox_schema_history VALUES (55, NULL, 'roles', 'SQL', 'R__roles.sql', 369422995, 'twinbox', '2026-12-31 19:33:08.898169', 49, true);
INSERT INTO public.twinbox_schema_history VALUES (56, '49', 'renames and due times', 'SQL', 'V49__renames_and_due_times.sql', -1983335841, 'twinbox', '2027-01-02 00:39:23.377642', 38, true);
INSERT INTO public.twinbox_schema_history VALUES (57, '50', 'settings of calls and end of doubt', 'SQL', 'V50__settings_of_calls_and_end_of_doubt.sql', 1832379984, 'twinbox', '2027-01-02 00:39:23.583572', 173, true);
INSERT INTO public.twinbox_schema_history VALUES (58, '51', 'advice about paused hosts', 'SQL', 'V51__advice_about_paused_hosts.sql', 1697757404, 'twinbox', '2027-01-02 00:39:23.809196', 16, true);
INSERT INTO public.twinbox_schema_history VALUES (59, '52', 'schedules', 'SQL', 'V52__schedules.sql', 107161076, 'twinbox', '2027-01-02 00:39:23.863261', 40, true);
INSERT INTO public.twinbox_schema_history VALUES (60, '53', 'event keys', 'SQL', 'V53__event_keys.sql', 2003577939, 'twinbox', '2027-01-02 00:39:23.961973', 58, true);
INSERT INTO public.twinbox_schema_history VALUES (61, '54', 'cancel and search', 'SQL', 'V54__cancel_and_search.sql', 1520470908, 'twinbox', '2027-01-02 00:39:24.129463', 135, true);
INSERT INTO public.twinbox_schema_history VALUES (62, '55', 'readable functions', 'SQL', 'V55__readable_functions.sql', 1171323234, 'twinbox', '2027-01-02 00:39:24.5069', 408, true);
INSERT INTO public.twinbox_schema_history VALUES (63, NULL, 'roles', 'SQL', 'R__roles.sql', -1844954461, 'twinbox', '2027-01-02 00:39:25.0158', 145, true);
INSERT INTO public.twinbox_schema_history VALUES (64, '56', 'sets of settings and advice', 'SQL', 'V56__sets_of_settings_and_advice.sql', -1984012018, 'twinbox', '2027-01-04 05:20:34.252769', 61, true);
INSERT INTO public.twinbox_schema_history VALUES (65, '57', 'faults and retirement', 'SQL', 'V57__faults_and_retirement.sql', 1602718826, 'twinbox', '2027-01-04 05:20:34.447488', 108, true);
INSERT INTO public.twinbox_schema_history VALUES (66, '58', 'requests', 'SQL', 'V58__requests.sql', 1375598981, 'twinbox', '2027-01-04 05:20:34.619091', 45, true);
INSERT INTO public.twinbox_schema_history VALUES (67, '59', 'refusals', 'SQL', 'V59__refusals.sql', 692321609, 'twinbox', '2027-01-04 05:20:34.687293', 13, true);
INSERT INTO public.twinbox_schema_history VALUES (68, '60', 'empty totals by hand', 'SQL', 'V60__empty_totals_by_hand.sql', -2027013449, 'twinbox', '2027-01-04 05:20:34.71735', 15, true);
INSERT INTO public.twinbox_schema_history VALUES (69, '61', 'removed queries', 'SQL', 'V61__removed_queries.sql', -1538478903, 'twinbox', '2027-01-04 05:20:34.757', 22, true);
INSERT INTO public.twinbox_schema_history VALUES (70, NULL, 'roles', 'SQL', 'R__roles.sql', -1173905409, 'twinbox', '2027-01-04 05:20:34.801632', 25, true);
INSERT INTO public.twinbox_schema_history VALUES (71, '62', 'safe repairs', 'SQL', 'V62__safe_repairs.sql', 1228436939, 'twinbox', '2027-01-04 22:19:43.963085', 47, true);
INSERT INTO public.twinbox_schema_history VALUES (72, NULL, 'roles', 'SQL', 'R__roles.sql', 1456626751, 'twinbox', '2027-01-04 22:19:44.038232', 27, true);
INSERT INTO public.twinbox_schema_history VALUES (73, '63', 'drop unused functions', 'SQL', 'V63__drop_unused_functions.sql', 943847442, 'twinbox', '2027-01-08 14:48:08.019013', 36, true);
INSERT INTO public.twinbox_schema_history VALUES (74, '64', 'vanished hosts', 'SQL', 'V64__vanished_hosts.sql', -86685022, 'twinbox', '2027-01-08 14:48:08.073838', 8, true);
INSERT INTO public.twinbox_schema_history VALUES (75, '65', 'deployed totals', 'SQL', 'V65__deployed_totals.sql', 630207343, 'twinbox', '2027-01-08 14:48:08.111143', 19, true);
INSERT INTO public.twinbox_schema_history VALUES (76, '66', 'safe without a setting', 'SQL', 'V66__safe_without_a_setting.sql', -1489815770, 'twinbox', '2027-01-08 14:48:08.166099', 24, true);
INSERT INTO public.twinbox_schema_history VALUES (77, '67', 'repairs name their events', 'SQL', 'V67__repairs_name_their_events.sql', 1088812491, 'twinbox', '2027-01-08 14:48:08.216347', 27, true);
INSERT INTO public.twinbox_schema_history VALUES (78, '68', 'unknown keys with commas', 'SQL', 'V68__unknown_keys_with_commas.sql', 1149834383, 'twinbox', '2027-01-08 14:48:08.260781', 12, true);
INSERT INTO public.twinbox_schema_history VALUES (79, '69', 'limits and cost', 'SQL', 'V69__limits_and_cost.sql', -252889271, 'twinbox', '2027-01-08 14:48:08.291546', 24, true);
INSERT INTO public.twinbox_schema_history VALUES (80, '70', 'advice and links', 'SQL', 'V70__advice_and_links.sql', -713015870, 'twinbox', '2027-01-08 14:48:08.326422', 8, true);
INSERT INTO public.twinbox_schema_history VALUES (81, '71', 'mark doubt once', 'SQL', 'V71__mark_doubt_once.sql', 437100232, 'twinbox', '2027-01-08 14:48:08.342074', 7, true);
INSERT INTO public.twinbox_schema_history VALUES (82, NULL, 'roles', 'SQL', 'R__roles.sql', 67084341, 'twinbox', '2027-01-08 14:48:08.371728', 20, true);
INSERT INTO public.twinbox_schema_history VALUES (83, '72', 'drop unused views', 'SQL', 'V72__drop_unused_views.sql', 1160708727, 'twinbox', '2027-01-10 06:28:17.790099', 19, true);
INSERT INTO public.twinbox_schema_history VALUES (84, '73', 'proof and amounts', 'SQL', 'V73__proof_and_amounts.sql', 1523394701, 'twinbox', '2027-01-10 06:28:17.908441', 53, true);
INSERT INTO public.twinbox_schema_history VALUES (85, '74', 'repairs as shown', 'SQL', 'V74__repairs_as_shown.sql', 1338398218, 'twinbox', '2027-01-10 06:28:18.007994', 41, true);
INSERT INTO public.twinbox_schema_history VALUES (86, '75', 'lost attempts and names', 'SQL', 'V75__lost_attempts_and_names.sql', -190948052, 'twinbox', '2027-01-10 06:28:18.068962', 10, true);
INSERT INTO public.twinbox_schema_history VALUES (87, '76', 'short pause names', 'SQL', 'V76__short_pause_names.sql', 801539010, 'twinbox', '2027-01-10 06:28:18.088821', 5, true);
INSERT INTO public.twinbox_schema_history VALUES (88, '77', 'webhooks', 'SQL', 'V77__webhooks.sql', 1548368107, 'twinbox', '2027-01-10 06:28:18.132122', 47, true);
INSERT INTO public.twinbox_schema_history VALUES (89, '78', 'cheaper calls', 'SQL', 'V78__cheaper_calls.sql', 2043361162, 'twinbox', '2027-01-10 06:28:18.190341', 5, true);
INSERT INTO public.twinbox_schema_history VALUES (90, '79', 'group marks', 'SQL', 'V79__group_marks.sql', -1141498035, 'twinbox', '2027-01-10 06:28:18.205359', 10, true);
INSERT INTO public.twinbox_schema_history VALUES (91, '80', 'rejected at', 'SQL', 'V80__rejected_at.sql', -1890782525, 'twinbox', '2027-01-10 06:28:18.230104', 16, true);
INSERT INTO public.twinbox_schema_history VALUES (92, NULL, 'roles', 'SQL', 'R__roles.sql', 1967265469, 'twinbox', '2027-01-10 06:28:18.265374', 35, true);


--
-- Data for Name: twinbox_tick; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Name: ledger_entry_entry_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.ledger_entry_entry_id_seq', 4, true);


--
-- Name: pubsub_outbox_scheduled_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.pubsub_outbox_scheduled_seq_seq', 12, true);


--
-- Name: pubsub_outbox_seq_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.pubsub_outbox_seq_seq', 99, true);


--
-- Name: reconcile_result_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.reconcile_result_id_seq', 1, false);


--
-- Name: transactional_inbox_dead_letter_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.transactional_inbox_dead_letter_id_seq', 129, true);


--
-- Name: twinbox_audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.twinbox_audit_id_seq', 53, true);


--
-- Name: customer_balance customer_balance_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.customer_balance
    ADD CONSTRAINT customer_balance_pkey PRIMARY KEY (customer_id);


--
-- Name: ledger_entry ledger_entry_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ledger_entry
    ADD CONSTRAINT ledger_entry_pkey PRIMARY KEY (entry_id);


--
-- Name: produce_allowance produce_allowance_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.produce_allowance
    ADD CONSTRAINT produce_allowance_pkey PRIMARY KEY (topic_name, source);


--
-- Name: produce_changed produce_changed_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.produce_changed
    ADD CONSTRAINT produce_changed_pkey PRIMARY KEY (id);


--
-- Name: produce_preview produce_preview_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.produce_preview
    ADD CONSTRAINT produce_preview_pkey PRIMARY KEY (id);


--
-- Name: produce_reject produce_reject_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.produce_reject
    ADD CONSTRAINT produce_reject_pkey PRIMARY KEY (id);


--
-- Name: produce_run produce_run_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.produce_run
    ADD CONSTRAINT produce_run_pkey PRIMARY KEY (run_id);


--
-- Name: produce_table produce_table_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.produce_table
    ADD CONSTRAINT produce_table_pkey PRIMARY KEY (topic_name, source, table_name);


--
-- Name: produce_watermark produce_watermark_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.produce_watermark
    ADD CONSTRAINT produce_watermark_pkey PRIMARY KEY (topic_name, source, backfill);


--
-- Name: pubsub_outbox_done pubsub_outbox_done_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_outbox_done
    ADD CONSTRAINT pubsub_outbox_done_pkey PRIMARY KEY (id);


--
-- Name: pubsub_outbox pubsub_outbox_id_unique; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_outbox
    ADD CONSTRAINT pubsub_outbox_id_unique UNIQUE (id);


--
-- Name: pubsub_outbox pubsub_outbox_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_outbox
    ADD CONSTRAINT pubsub_outbox_pkey PRIMARY KEY (seq);


--
-- Name: pubsub_outbox_queue pubsub_outbox_queue_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_outbox_queue
    ADD CONSTRAINT pubsub_outbox_queue_pkey PRIMARY KEY (seq);


--
-- Name: pubsub_outbox_scheduled pubsub_outbox_scheduled_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_outbox_scheduled
    ADD CONSTRAINT pubsub_outbox_scheduled_pkey PRIMARY KEY (id);


--
-- Name: pubsub_outbox_source pubsub_outbox_source_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_outbox_source
    ADD CONSTRAINT pubsub_outbox_source_pkey PRIMARY KEY (topic_name, hash);


--
-- Name: reconcile_pair reconcile_pair_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.reconcile_pair
    ADD CONSTRAINT reconcile_pair_pkey PRIMARY KEY (consumer, name);


--
-- Name: reconcile_result reconcile_result_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.reconcile_result
    ADD CONSTRAINT reconcile_result_pkey PRIMARY KEY (id);


--
-- Name: reconcile_unequal reconcile_unequal_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.reconcile_unequal
    ADD CONSTRAINT reconcile_unequal_pkey PRIMARY KEY (consumer, name, group_hash);


--
-- Name: transactional_inbox_call transactional_inbox_call_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.transactional_inbox_call
    ADD CONSTRAINT transactional_inbox_call_pkey PRIMARY KEY (consumer, idempotency_key);


--
-- Name: transactional_inbox_consumer transactional_inbox_consumer_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.transactional_inbox_consumer
    ADD CONSTRAINT transactional_inbox_consumer_pkey PRIMARY KEY (consumer);


--
-- Name: transactional_inbox_dead_letter transactional_inbox_dead_letter_once; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.transactional_inbox_dead_letter
    ADD CONSTRAINT transactional_inbox_dead_letter_once UNIQUE (consumer, dead_letter_key);


--
-- Name: transactional_inbox_dead_letter transactional_inbox_dead_letter_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.transactional_inbox_dead_letter
    ADD CONSTRAINT transactional_inbox_dead_letter_pkey PRIMARY KEY (id);


--
-- Name: transactional_inbox_failure transactional_inbox_failure_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.transactional_inbox_failure
    ADD CONSTRAINT transactional_inbox_failure_pkey PRIMARY KEY (consumer, idempotency_key);


--
-- Name: transactional_inbox transactional_inbox_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.transactional_inbox
    ADD CONSTRAINT transactional_inbox_pkey PRIMARY KEY (consumer, idempotency_key);


--
-- Name: twinbox_audit twinbox_audit_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_audit
    ADD CONSTRAINT twinbox_audit_pkey PRIMARY KEY (id);


--
-- Name: twinbox_database twinbox_database_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_database
    ADD CONSTRAINT twinbox_database_pkey PRIMARY KEY (id);


--
-- Name: twinbox_dry_run twinbox_dry_run_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_dry_run
    ADD CONSTRAINT twinbox_dry_run_pkey PRIMARY KEY (command);


--
-- Name: twinbox_erased twinbox_erased_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_erased
    ADD CONSTRAINT twinbox_erased_pkey PRIMARY KEY (event, consumer, key);


--
-- Name: twinbox_name twinbox_name_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_name
    ADD CONSTRAINT twinbox_name_pkey PRIMARY KEY (setting, used_by, value);


--
-- Name: twinbox_pause twinbox_pause_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_pause
    ADD CONSTRAINT twinbox_pause_pkey PRIMARY KEY (part, name);


--
-- Name: twinbox_process twinbox_process_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_process
    ADD CONSTRAINT twinbox_process_pkey PRIMARY KEY (id);


--
-- Name: twinbox_receive_status twinbox_receive_status_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_receive_status
    ADD CONSTRAINT twinbox_receive_status_pkey PRIMARY KEY (topic_name);


--
-- Name: twinbox_request twinbox_request_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_request
    ADD CONSTRAINT twinbox_request_pkey PRIMARY KEY (audit_id, name);


--
-- Name: twinbox_restore twinbox_restore_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_restore
    ADD CONSTRAINT twinbox_restore_pkey PRIMARY KEY (doubt_until, backup);


--
-- Name: twinbox_retention twinbox_retention_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_retention
    ADD CONSTRAINT twinbox_retention_pkey PRIMARY KEY (topic_name, consumer);


--
-- Name: twinbox_retirement twinbox_retirement_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_retirement
    ADD CONSTRAINT twinbox_retirement_pkey PRIMARY KEY (part, name);


--
-- Name: twinbox_schema_history twinbox_schema_history_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_schema_history
    ADD CONSTRAINT twinbox_schema_history_pk PRIMARY KEY (installed_rank);


--
-- Name: twinbox_tick twinbox_tick_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.twinbox_tick
    ADD CONSTRAINT twinbox_tick_pkey PRIMARY KEY (job, name, source, schedule);


--
-- Name: produce_changed_open; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX produce_changed_open ON public.produce_changed USING btree (topic_name) WHERE (accepted_hash IS DISTINCT FROM payload_hash);


--
-- Name: produce_reject_by_event; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX produce_reject_by_event ON public.produce_reject USING btree (public.outbox_event_id(topic_name, source, event_key));


--
-- Name: produce_run_by_start; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX produce_run_by_start ON public.produce_run USING btree (topic_name, source, started_at);


--
-- Name: pubsub_outbox_by_age; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_by_age ON public.pubsub_outbox USING btree (created_at);


--
-- Name: pubsub_outbox_by_event_key; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_by_event_key ON public.pubsub_outbox USING btree ("left"(event_key, 100) COLLATE "C") WHERE (event_key IS NOT NULL);


--
-- Name: pubsub_outbox_by_ordering_key; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_by_ordering_key ON public.pubsub_outbox USING btree (ordering_key) WHERE (ordering_key IS NOT NULL);


--
-- Name: pubsub_outbox_by_topic; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_by_topic ON public.pubsub_outbox USING btree (topic_name, created_at);


--
-- Name: pubsub_outbox_done_by_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_done_by_time ON public.pubsub_outbox_done USING brin (done_at) WITH (pages_per_range='32', autosummarize='on');


--
-- Name: pubsub_outbox_queue_by_key; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_queue_by_key ON public.pubsub_outbox_queue USING btree (topic_name, ordering_key, seq) WHERE (ordering_key IS NOT NULL);


--
-- Name: pubsub_outbox_queue_by_key_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_queue_by_key_time ON public.pubsub_outbox_queue USING btree (topic_name, due_at) WHERE ((ordering_key IS NOT NULL) AND (due_at < 'infinity'::timestamp with time zone));


--
-- Name: pubsub_outbox_queue_by_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_queue_by_time ON public.pubsub_outbox_queue USING btree (topic_name, due_at) WHERE (ordering_key IS NULL);


--
-- Name: pubsub_outbox_scheduled_by_event_key; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_scheduled_by_event_key ON public.pubsub_outbox_scheduled USING btree ("left"(event_key, 100) COLLATE "C") WHERE (event_key IS NOT NULL);


--
-- Name: pubsub_outbox_scheduled_by_key; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_scheduled_by_key ON public.pubsub_outbox_scheduled USING btree (ordering_key, due_at, seq) WHERE (ordering_key IS NOT NULL);


--
-- Name: pubsub_outbox_scheduled_by_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_outbox_scheduled_by_time ON public.pubsub_outbox_scheduled USING btree (topic_name, due_at, seq);


--
-- Name: reconcile_result_balanced; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX reconcile_result_balanced ON public.reconcile_result USING btree (consumer, name, checked_at) WHERE (result = 'balanced'::text);


--
-- Name: reconcile_result_by_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX reconcile_result_by_time ON public.reconcile_result USING btree (consumer, name, checked_at);


--
-- Name: reconcile_result_confirmed; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX reconcile_result_confirmed ON public.reconcile_result USING btree (consumer, name, checked_at) WHERE (scheduled AND ((result = 'balanced'::text) OR is_excused OR (accepted_at IS NOT NULL)));


--
-- Name: reconcile_result_open; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX reconcile_result_open ON public.reconcile_result USING btree (consumer, name) WHERE may_be_open;


--
-- Name: transactional_inbox_by_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX transactional_inbox_by_time ON public.transactional_inbox USING brin (created_at) WITH (pages_per_range='32', autosummarize='on');


--
-- Name: transactional_inbox_dead_letter_discarded; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX transactional_inbox_dead_letter_discarded ON public.transactional_inbox_dead_letter USING btree (consumer, discarded_at) WHERE ((discarded_at IS NOT NULL) AND (erased_at IS NULL));


--
-- Name: transactional_inbox_dead_letter_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX transactional_inbox_dead_letter_due ON public.transactional_inbox_dead_letter USING btree (consumer, (
CASE
    WHEN replay THEN '-infinity'::timestamp with time zone
    ELSE due_at
END)) WHERE (discarded_at IS NULL);


--
-- Name: transactional_inbox_dead_letter_order; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX transactional_inbox_dead_letter_order ON public.transactional_inbox_dead_letter USING btree (consumer, ordering_key, id) WHERE ((ordering_key IS NOT NULL) AND (discarded_at IS NULL));


--
-- Name: transactional_inbox_dead_letter_replay; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX transactional_inbox_dead_letter_replay ON public.transactional_inbox_dead_letter USING btree (consumer, id) WHERE replay;


--
-- Name: twinbox_audit_by_reason; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX twinbox_audit_by_reason ON public.twinbox_audit USING hash (reason);


--
-- Name: twinbox_audit_by_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX twinbox_audit_by_time ON public.twinbox_audit USING btree (at);


--
-- Name: twinbox_erased_by_key; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX twinbox_erased_by_key ON public.twinbox_erased USING btree (consumer, key);


--
-- Name: twinbox_request_open; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX twinbox_request_open ON public.twinbox_request USING btree (expires_at) WHERE (outcome IS NULL);


--
-- Name: twinbox_schema_history_s_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX twinbox_schema_history_s_idx ON public.twinbox_schema_history USING btree (success);


--
-- Name: produce_changed produce_changed_again; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER produce_changed_again BEFORE UPDATE ON public.produce_changed FOR EACH ROW WHEN ((old.payload_hash <> new.payload_hash)) EXECUTE FUNCTION public.produce_changed_again();


--
-- Name: pubsub_outbox pubsub_outbox_empty_queue; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER pubsub_outbox_empty_queue AFTER TRUNCATE ON public.pubsub_outbox FOR EACH STATEMENT EXECUTE FUNCTION public.pubsub_outbox_empty_queue();

ALTER TABLE public.pubsub_outbox ENABLE ALWAYS TRIGGER pubsub_outbox_empty_queue;


--
-- Name: pubsub_outbox pubsub_outbox_enqueue; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER pubsub_outbox_enqueue AFTER INSERT ON public.pubsub_outbox REFERENCING NEW TABLE AS inserted FOR EACH STATEMENT EXECUTE FUNCTION public.pubsub_outbox_enqueue();


--
-- Name: pubsub_outbox pubsub_outbox_enqueue_in_replica_role; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER pubsub_outbox_enqueue_in_replica_role AFTER INSERT ON public.pubsub_outbox REFERENCING NEW TABLE AS inserted FOR EACH STATEMENT WHEN ((current_setting('twinbox.emitting'::text, true) = 'on'::text)) EXECUTE FUNCTION public.pubsub_outbox_enqueue();

ALTER TABLE public.pubsub_outbox ENABLE REPLICA TRIGGER pubsub_outbox_enqueue_in_replica_role;


--
-- Name: pubsub_outbox pubsub_outbox_keep_queued; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER pubsub_outbox_keep_queued AFTER DELETE ON public.pubsub_outbox REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION public.pubsub_outbox_keep_queued();


--
-- Name: transactional_inbox_call transactional_inbox_call_forget_lookups; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER transactional_inbox_call_forget_lookups BEFORE UPDATE ON public.transactional_inbox_call FOR EACH ROW WHEN (((new.lookups IS NOT NULL) OR (new.kept_rows IS NOT NULL))) EXECUTE FUNCTION public.call_forget_lookups();


--
-- Name: transactional_inbox_dead_letter transactional_inbox_dead_letter_note_failure; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER transactional_inbox_dead_letter_note_failure BEFORE INSERT OR UPDATE OF reason ON public.transactional_inbox_dead_letter FOR EACH ROW EXECUTE FUNCTION public.inbox_note_failure();


--
-- Name: transactional_inbox_dead_letter transactional_inbox_dead_letter_pass_on_doubt; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER transactional_inbox_dead_letter_pass_on_doubt AFTER DELETE ON public.transactional_inbox_dead_letter FOR EACH ROW EXECUTE FUNCTION public.inbox_pass_on_doubt();


--
-- Name: transactional_inbox_dead_letter transactional_inbox_dead_letter_wake_next; Type: TRIGGER; Schema: public; Owner: -
--

CREATE CONSTRAINT TRIGGER transactional_inbox_dead_letter_wake_next AFTER DELETE OR UPDATE OF discarded_at ON public.transactional_inbox_dead_letter DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN (((old.ordering_key IS NOT NULL) AND (current_setting('twinbox.took_next_of'::text, true) IS DISTINCT FROM (old.id)::text))) EXECUTE FUNCTION public.inbox_wake_next();


--
-- Name: twinbox_audit twinbox_audit_describe; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER twinbox_audit_describe BEFORE INSERT ON public.twinbox_audit FOR EACH ROW EXECUTE FUNCTION public.twinbox_audit_describe();


--
-- PostgreSQL database dump complete
--


