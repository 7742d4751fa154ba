-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW call_rule RESET (security_barrier)');

COMMENT ON FUNCTION call_answer(bigint,text,text) IS
  'Stores the response that an operator has found at the external service, so that the stored message is applied without another call.';

COMMENT ON FUNCTION call_answer_all(bigint[],text,text) IS
  'Stores one response for the calls of several stored messages, replacing any they had, and retries the messages. This is allowed only for calls that Twinbox never repeats (repeat-call=0s), such as sending a mail. Other calls, such as payments, each need their own response.';

COMMENT ON FUNCTION call_begin(text,text,text,boolean,text,boolean,interval) IS
  'Records the start of an attempt to make a message''s call, and returns what is known about earlier attempts. Returns no row if no call is due, because the message is already applied, discarded, stored for a retry, or waiting behind an earlier message.';

COMMENT ON FUNCTION call_decide(text,bigint[],text,text[]) IS
  'Repairs the calls of the given stored messages, retries the messages, and returns their number. Skips calls for which the view call_rule forbids the repair. "change" names the repair, such as ''answer'' or ''repeat''. "responses" has the response to store for each id. The repair ''resend'' uses it as a filter instead, on the text of the stored response.';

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

COMMENT ON FUNCTION call_doubt(text,text[],interval,boolean) IS
  'Turns the given stored messages into dead letters if their external calls may have been made before a restore. Marks those calls as in doubt, and returns the number of messages. If "anew" is true, as in the command `restore`, it also covers old messages, and ignores what operators decided after earlier restores.';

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

COMMENT ON FUNCTION call_doubt_advice(text) IS
  'Returns the advice that tells an operator which calls to export from the external service for the command call-settle.';

COMMENT ON FUNCTION call_doubt_reason(text) IS
  'Returns the error to store with a message whose call is in doubt, or NULL for any other call. Do not reword these errors, because replays select messages by them (see ErrorProtocolTest).';

COMMENT ON FUNCTION call_doubt_start(text) IS
  'A restore erases the records of recent external calls. Returns the earliest time at which the consumer may have made such a call, even if its message has not been redelivered yet.';

COMMENT ON FUNCTION call_files_changed(text,text,text) IS
  'Returns whether a call''s templates, helper routes or jars have changed since an earlier attempt that may have succeeded. Without such an attempt, saves their hash for the next comparison. Must run after call_begin, in the same transaction.';

COMMENT ON FUNCTION call_forget_lookups() IS
  'A trigger that deletes a call''s stored lookup results once the call is known not to have been made, so that the next attempt reads current data.';

COMMENT ON FUNCTION call_is_in_flight(timestamp with time zone[],timestamp with time zone,timestamp with time zone) IS
  'Returns whether a call to an external service may be in progress. An unfinished attempt is assumed to be over after ten minutes.';

COMMENT ON FUNCTION call_prevent(text,text) IS
  'Keeps a message''s call from beginning until the transaction ends, so that the message can be discarded or erased. Returns false if the call is already in flight.';

COMMENT ON FUNCTION call_repeat(bigint[],boolean,text) IS
  'Retries calls that the external service has refused, with a new idempotency key. With never_made, it instead retries calls that an operator has confirmed never took effect. Calls that have partly succeeded are skipped.';

COMMENT ON FUNCTION call_settings_advice(text) IS
  'Returns a warning for an operator who exports calls from the external service after a restore. It says that the consumer may have switched accounts, so the export must cover both. Returns NULL if the consumer''s settings have not changed since its earliest call in doubt.';

COMMENT ON FUNCTION call_settings_changed(text,text,text,boolean) IS
  'Returns whether a call''s settings, such as its URL, may have changed since an earlier attempt that may have succeeded. Also records the result. Pass is_repeatable as false if something else already blocks the retry. Must run after call_begin, in the same transaction.';

COMMENT ON FUNCTION call_settle(bigint[],boolean,text) IS
  'Retries messages after a restore, once an operator has confirmed that their external calls were never made. The calls keep their idempotency keys. If "waive" is true, now or in an earlier repair, the messages are applied without making the calls.';

COMMENT ON FUNCTION call_start_over(bigint[],text) IS
  'Restarts calls whose outcome is unknown, with a new idempotency key. All their requests are sent again, even those that have succeeded.';

COMMENT ON FUNCTION call_state(transactional_inbox_dead_letter,transactional_inbox_call) IS
  'Returns the state of a stored message''s call to an external service, such as ''in flight''. The view call_rule lists all states.';

COMMENT ON FUNCTION inbox_assign_key(bigint,text,text) IS
  'Sets the message key of a dead letter that arrived without one, so that it can be replayed. Run it again to correct a mistyped key. Does nothing if the key is already in the inbox.';

COMMENT ON FUNCTION inbox_discard(bigint[],text) IS
  'Discards stored messages, so that they are never applied and no longer hold back later messages of their ordering key. Skips a message whose call is in flight.';

COMMENT ON FUNCTION inbox_doubt_copies(text,text[],boolean) IS
  'After an outbox restore, turns stored messages without an event_key into dead letters. Their events may be emitted again with new ids, and would then be applied twice. Pass are_fresh as true for messages just received from Pub/Sub, and false when a restore checks all stored messages.';

COMMENT ON FUNCTION inbox_doubt_ends(timestamp with time zone,json) IS
  'Returns the cutoff for treating follow-up events as possible duplicates after a restore. A message that is due later does not pass its "in doubt" mark on to them. Without a cutoff, a chain of events such as monthly renewals would stay in doubt forever.';

COMMENT ON FUNCTION inbox_doubt_since(text,json,timestamp with time zone) IS
  'Returns the earliest time at which a message may have been handled before a database restore, or NULL if no restore affects the message.';

COMMENT ON FUNCTION inbox_doubt_until(text) IS
  'Returns when the latest database restore ended. Events from before then may be duplicates, because the restore may have erased their inbox rows. Returns NULL if there was no restore, or if the consumer is too new to have received such events.';

COMMENT ON FUNCTION inbox_erase_discarded(text,interval) IS
  'Erases a batch of discarded messages whose retention period is over.';

COMMENT ON FUNCTION inbox_erase_message(text,text) IS
  'Erases one consumer''s copy of a message, and prevents it from being applied if Pub/Sub delivers it again.';

COMMENT ON FUNCTION inbox_event_id(json) IS
  'Returns the event id in a stored message''s attribute outbox_id, or NULL if there is none.';

COMMENT ON FUNCTION inbox_find(text,text,text,text) IS
  'An overload for Twinbox 0.5.0, which does not pass the setting twinbox.consume.key. Reads that setting from the database.';

COMMENT ON FUNCTION inbox_find(text,text,text,text,text) IS
  'Finds a consumer''s stored messages from a comma-separated list of ids, which may include ids of groups of failures. A numeric row id also finds another consumer''s message. Entries without a match are returned with a NULL id.';

COMMENT ON FUNCTION inbox_has_applied(text,timestamp with time zone) IS
  'Returns whether a consumer had applied any message before the given time. Ignores inbox entries for discarded or erased messages.';

COMMENT ON FUNCTION inbox_has_random_id(json) IS
  'Returns whether a stored message''s event has no event_key, so that it gets another id if it is emitted again.';

COMMENT ON FUNCTION inbox_is_postponed(timestamp with time zone) IS
  'Returns whether a stored message''s retry is scheduled further ahead than any backoff allows, which means that the clock was wrong.';

COMMENT ON FUNCTION inbox_key_is_free(text,text) IS
  'Returns whether a message key is absent from the inbox, and reserves the key until the transaction ends. Waits for any transaction that is applying a message with the key.';

COMMENT ON FUNCTION inbox_key_parts(text) IS
  'Returns a consumer''s recorded setting twinbox.consume.key, or the default if none or several are recorded.';

COMMENT ON FUNCTION inbox_knows(text,text) IS
  'Returns whether a consumer has received a message.';

COMMENT ON FUNCTION inbox_message_key(text,bytea,json,text) IS
  'Computes a message''s message key, or returns NULL if it has none. The parameter "parts" is the setting twinbox.consume.key without spaces.';

COMMENT ON FUNCTION inbox_messages_of(text,text,uuid[]) IS
  'Returns each event''s message key and stored message for one consumer, with NULL for whatever is unknown.';

COMMENT ON FUNCTION inbox_next_attempt(integer) IS
  'Returns the time of a failed message''s next attempt. The delay is randomised, and grows fourfold with each failure, up to about 5 minutes.';

CREATE OR REPLACE FUNCTION inbox_next_step(state text, call_state text, replay boolean, key text)
RETURNS text
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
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

COMMENT ON FUNCTION inbox_next_step(text,text,boolean,text) IS
  'Returns a text that tells an operator what happens next to a stored message, or how to repair it.';

COMMENT ON FUNCTION inbox_pass_on_doubt() IS
  'A trigger that marks the events that a handler emits as possible duplicates, if the handler may already have emitted them before a restore. It fires when a stored message is deleted, just before its handler runs. pubsub_outbox_enqueue reads the mark from the variable twinbox.doubt.';

COMMENT ON FUNCTION inbox_read_old_error() IS
  'A trigger that derives waited_at, final_error and partly_done from a stored error''s text, because pods of 0.6.0 and earlier do not set these columns. Do not reword the phrases (see ErrorProtocolTest).';

COMMENT ON FUNCTION inbox_remove_content(bigint[]) IS
  'Removes the payloads, attributes, ordering keys, responses and errors of stored messages, and returns the number of messages.';

COMMENT ON FUNCTION inbox_replay_kind(text,boolean) IS
  'Returns whether a replay selects its messages by an error that a restore has written, by id, or in another way. The view call_rule uses this to decide whether messages that the restore has blocked may be replayed. Do not reword the pattern''s phrases (see ErrorProtocolTest).';

COMMENT ON FUNCTION inbox_restore(text,jsonb,text) IS
  'Saves events from the outbox as stored messages of a consumer, except those that the consumer has already applied or stored.';

COMMENT ON FUNCTION inbox_restore_calls(text,timestamp with time zone,boolean,interval,text) IS
  'Kept for earlier versions of Twinbox, which use it instead of call_doubt. After a restore, turns stored messages without a saved response into dead letters, because a retry could repeat their external calls.';

COMMENT ON FUNCTION inbox_spell(text,text,text,text,text[]) IS
  'Adds the prefix "stored:" to each id of a stored message that could be mistaken for a message key or an event key.';

COMMENT ON FUNCTION inbox_store_history(text,jsonb,text) IS
  'Gives a consumer a topic''s past events, as stored messages. Also records which events must be applied without calling the external service. Messages that the consumer has already received or tried to apply stay unchanged.';

COMMENT ON FUNCTION inbox_take(text,integer,integer) IS
  'Claims the stored messages that are due or marked for replay. Also returns the later messages with the same ordering keys. A claim holds no lock. It counts an attempt and postpones the message by a minute or two, so a message that keeps crashing its process eventually becomes a dead letter.';

COMMENT ON FUNCTION inbox_time(json,text) IS
  'Returns the timestamp in a stored message''s attribute, or NULL if the attribute is missing. An invalid timestamp counts as 1970.';

COMMENT ON FUNCTION inbox_wake_next() IS
  'A trigger that makes the next message of an ordering key due when the previous message has been applied or discarded.';

COMMENT ON FUNCTION outbox_add_doubt(jsonb,timestamp with time zone) IS
  'Marks an event as a possible duplicate (attribute outbox_doubt) if it was emitted after a backup was taken and before its restore ended.';

COMMENT ON FUNCTION outbox_attributes(jsonb) IS
  'Returns the attributes to publish, which leaves out those whose value is null.';

COMMENT ON FUNCTION outbox_cancel(text,text,text) IS
  'Cancels a scheduled event as part of the caller''s transaction. Returns true if the event is cancelled, now or earlier. For an unknown event key, it returns false, and does not prevent a later event with that key.';

CREATE OR REPLACE FUNCTION outbox_compare_payload(event_id uuid, topic text, its_source text, its_key text, its_payload bytea)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash)
  SELECT event_id, topic, its_source, its_key, known.hash, substr(sha256(its_payload), 1, 16)
  FROM (SELECT payload_hash AS hash FROM pubsub_outbox WHERE id = event_id
        UNION ALL
        SELECT payload_hash FROM pubsub_outbox_done WHERE id = event_id
        UNION ALL
        SELECT substr(sha256(payload), 1, 16) FROM pubsub_outbox_scheduled WHERE id = event_id
        LIMIT 1) AS known
  WHERE known.hash <> substr(sha256(its_payload), 1, 16)
  ON CONFLICT ON CONSTRAINT produce_changed_pkey
  DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = NULL, last_seen_at = now(), times_seen = changed.times_seen + 1;
  IF FOUND THEN
    RAISE WARNING 'Event % already exists with another payload. The new payload is not emitted.', event_id
      USING HINT = 'To emit a correction, use a new event_key. produce_changed lists this event.';
  END IF;
END
$$;

COMMENT ON FUNCTION outbox_compare_payload(uuid,text,text,text,bytea) IS
  'Warns, and adds a row to produce_changed, if an existing event is emitted again with a different payload. The new payload is not published.';

COMMENT ON FUNCTION outbox_count_unpublished(text) IS
  'Counts the events of a topic that are scheduled, waiting to be published, or dead.';

COMMENT ON FUNCTION outbox_discard(uuid[],text) IS
  'Discards unpublished events, including dead and scheduled ones. Emitting a discarded event again does not publish it.';

COMMENT ON FUNCTION outbox_doubt(timestamp with time zone) IS
  'Builds the attribute outbox_doubt, which marks an event as a possible duplicate. Its value is the earliest time at which the original may have been published. Returns an empty object if that time is NULL.';

COMMENT ON FUNCTION outbox_drop_scheduled(uuid[],text) IS
  'Deletes scheduled events, records them as discarded, and returns their ids. Waits for any dispatcher that is moving one into the outbox.';

COMMENT ON FUNCTION outbox_erase_event(uuid) IS
  'Erases an event''s content from the outbox for twinbox_erase, and keeps its id so that the event cannot be emitted again.';

COMMENT ON FUNCTION outbox_event_id(text,text,text) IS
  'Computes an event''s id from its topic, source and event key, so that the same event always gets the same id.';

COMMENT ON FUNCTION outbox_events_of(text,text,text,text[],boolean) IS
  'Finds events by their custom message keys (twinbox.consume.key). That requires reading all of the topic''s payloads. If read_payloads is false, it finds only erased events, whose keys are stored.';

COMMENT ON FUNCTION outbox_find(text,text,text) IS
  'Finds events by a comma-separated list of ids, event keys or failure group ids. An entry that matches nothing is returned with a NULL id.';

COMMENT ON FUNCTION outbox_id_of(text,text,text) IS
  'Returns an event''s id, given either the id or the event key. Returns NULL for an event key that the outbox does not know.';

COMMENT ON FUNCTION outbox_is_postponed(timestamp with time zone) IS
  'Returns whether an event''s next attempt is further ahead than the longest retry delay, which suggests that the clock was wrong.';

COMMENT ON FUNCTION outbox_keys_from(text,text,boolean,bigint) IS
  'Finds the events whose event key starts with the given text. A NULL topic means all topics. With whole_word, INV-77 finds INV-77/reminder, but not INV-770. If more than max_events match, those whose keys sort first may be left out.';

COMMENT ON FUNCTION outbox_message_key(text,uuid) IS
  'Computes the message key that a consumer would give an event. Returns NULL if the event lacks the key, or its payload has been deleted.';

COMMENT ON FUNCTION outbox_move_due(text) IS
  'Moves a batch of a topic''s due scheduled events into the outbox, and returns whether there may be more. Skips an event that another transaction has locked, and the later events of its ordering key.';

COMMENT ON FUNCTION outbox_new_id() IS
  'Generates a UUIDv7 as the id of an event without an event key. Ids that grow with time keep index inserts fast.';

COMMENT ON FUNCTION outbox_origin(uuid) IS
  'Returns the topic and source of an event, or NULL if this outbox has never had the event.';

COMMENT ON FUNCTION outbox_put(text,text,jsonb,text,text,text) IS
  'Emits an event with a text payload, which is published as UTF-8.';

COMMENT ON FUNCTION outbox_put_accept_maps() IS
  'Replaces some overloads of outbox_put, so that drivers can pass a map as attributes. Acts only once, and only after an administrator has run sql/upgrade/outbox-put-maps.sql.';

COMMENT ON FUNCTION outbox_refusal(text,bytea,jsonb,text) IS
  'Returns why Pub/Sub would reject an event, or NULL if the event is valid. The limits are those of cloud.google.com/pubsub/quotas.';

COMMENT ON FUNCTION outbox_replay(uuid[],text) IS
  'Queues the given events for publishing now, if they are dead or a wrong system clock has put their due time in the future.';

COMMENT ON FUNCTION outbox_report_reuse(uuid,text,text,text,bytea,timestamp with time zone,boolean,boolean) IS
  'Warns that a new event is ignored because its event key has already been used. Exact duplicates from a retry or a database restore are expected, and cause no warning.';

COMMENT ON FUNCTION outbox_republish(uuid[],text) IS
  'Republishes events that were already published or discarded, under the same id. Skips cancelled events, and those whose payload was deleted.';

COMMENT ON FUNCTION outbox_schedule(text,bytea,jsonb,text,text,text,timestamp with time zone) IS
  'Schedules an event to be emitted at due_at, and returns its id. Takes effect only if the caller''s transaction commits. If the same event_key is scheduled again, the first event is kept.';

COMMENT ON FUNCTION outbox_schedule(text,bytea,json,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,bytea,text,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,json,json,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,json,jsonb,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,json,text,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,jsonb,json,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,jsonb,jsonb,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,jsonb,text,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,text,json,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,text,jsonb,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_schedule(text,text,text,text,text,text,timestamp with time zone) IS
  'Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller''s permissions.';

COMMENT ON FUNCTION outbox_scheduled_doubt(timestamp with time zone,timestamp with time zone) IS
  'Returns the attribute outbox_doubt ("possible duplicate") if a scheduled event may already have been emitted before a database restore. Otherwise returns an empty object. Every event scheduled between the backup and the end of the restore gets the attribute, because it may be a repeat of an event that the restore erased.';

COMMENT ON FUNCTION outbox_was_due_in_lost_time(timestamp with time zone,timestamp with time zone,jsonb) IS
  'Returns whether a scheduled event may have fallen due between a backup and its restore.';

CREATE OR REPLACE FUNCTION pubsub_outbox_keep_queued()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  IF EXISTS (SELECT FROM pubsub_outbox_queue WHERE seq = ANY (ARRAY(SELECT seq FROM deleted))) THEN
    RAISE EXCEPTION 'An event that is waiting to be published cannot be deleted. Run outbox-discard first.' USING ERRCODE = 'foreign_key_violation';
  END IF;
  RETURN NULL;
END
$$;

COMMENT ON FUNCTION produce_accept_changed(uuid[],text) IS
  'Marks changed rows as accepted by an operator, so that they are no longer reported. Their new payloads are not emitted.';

COMMENT ON FUNCTION produce_allow(text,text,bigint,text) IS
  'Lets the next run of a source emit the given number of new events, even if that exceeds twinbox.produce.max-events.';

COMMENT ON FUNCTION produce_billed_today(text,text) IS
  'Returns how many bytes BigQuery may have billed for the runs of a source since midnight UTC.';

COMMENT ON FUNCTION produce_changed_again() IS
  'A trigger that alerts operators again when the source row of an emitted event changes another time.';

CREATE OR REPLACE FUNCTION produce_changed_summary()
RETURNS TABLE (topic_name text, source text, count bigint, last_seen_at timestamptz, advice text)
LANGUAGE sql
STABLE
AS $$
  WITH open AS NOT MATERIALIZED (
    SELECT * FROM produce_changed WHERE accepted_hash IS DISTINCT FROM payload_hash
  )
  SELECT topic_name, source, count(*), max(last_seen_at),
         format('Not emitted, because the event_key already exists with another payload%s: %s%s. Emit corrections under a new event_key, then run accept-changed.',
                CASE WHEN count(refused_due_at) > 0 THEN ', or was scheduled again after its event had been cancelled or emitted' END,
                array_to_string(ARRAY(SELECT left(event_key, 100) FROM open WHERE topic_name = o.topic_name AND source = o.source
                                      ORDER BY last_seen_at DESC, event_key LIMIT 5), ', '),
                CASE WHEN count(*) > 5 THEN format(' and %s more, which changed-rows lists', count(*) - 5) END)
  FROM open AS o
  GROUP BY topic_name, source
$$;

COMMENT ON FUNCTION produce_changed_summary() IS
  'Summarises the source rows that changed after their event was emitted, except for changes that an operator has accepted.';

COMMENT ON FUNCTION produce_check_rows(text,text,text[],bytea[],text[],text[],text[],timestamp with time zone[]) IS
  'Validates a page of BigQuery rows, passed as one array for each column. Returns each row with its event id and, if it is invalid, the reason.';

COMMENT ON FUNCTION produce_clear_rejects(text,text,text) IS
  'Deletes the rejected rows of a source, and records their keys in the audit trail.';

COMMENT ON FUNCTION produce_invalid_json(text) IS
  'Returns why PostgreSQL cannot store a text as JSON, or NULL if it can. BigQuery accepts more, such as an escaped NUL, and one invalid row must not fail a whole page of rows.';

COMMENT ON FUNCTION produce_known(uuid) IS
  'Returns the hash of the payload with which an event was first emitted, or NULL for a new event.';

COMMENT ON FUNCTION produce_recall_names(text,text,text) IS
  'Copies the topic and source names of earlier runs into twinbox_name, so that a rename can be detected. The watermarks do not record a query, so assume that every topic with this source has run the given query.';

COMMENT ON FUNCTION produce_record_preview(uuid,text,text,bigint,bigint) IS
  'Records or updates the bytes that BigQuery has billed for a query of the command preview.';

COMMENT ON FUNCTION produce_record_tables(text,text,text[]) IS
  'Records which BigQuery tables a topic''s query reads, when produce starts.';

CREATE OR REPLACE FUNCTION produce_refuse_copies(its_topic text, its_source text, event_keys text[])
RETURNS boolean
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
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

COMMENT ON FUNCTION produce_refuse_copies(text,text,text[]) IS
  'Fails if one of the event keys was emitted under an earlier name of the topic or the source, and otherwise returns NULL.';

COMMENT ON FUNCTION produce_set_watermark(text,text,timestamp with time zone,text) IS
  'Sets the watermark from which the next run of a source reads. Events that have already been emitted are not emitted again.';

COMMENT ON FUNCTION produce_similar_topics(text,text,text,text[]) IS
  'Returns possible former names of a topic, to detect a rename. These are topics with the same query or source name that may read the same BigQuery tables. If there are none, registers the query for this topic. Call this function before twinbox_use_names.';

COMMENT ON FUNCTION produce_since(timestamp with time zone,timestamp with time zone,interval) IS
  'Returns the time from which a run reads: the watermark minus the lookback, but no earlier than the configured beginning.';

COMMENT ON FUNCTION produce_try_names(text,text,text,text[]) IS
  'Runs the check for renamed topics and sources without saving anything, and returns the renamed settings. The command `preview` uses it to predict whether `produce` would refuse to start.';

COMMENT ON FUNCTION reconcile_accept(text,text,text) IS
  'Records that an operator accepts the differences that `reconcile` found between source and ledger totals. No amount is corrected.';

COMMENT ON FUNCTION reconcile_arrival(text,text,uuid) IS
  'Returns the time at which a consumer with a custom message key (twinbox.consume.key) applied or last attempted an event. Returns NULL if the event has not arrived, and -infinity if its message key cannot be computed.';

COMMENT ON FUNCTION reconcile_describe(jsonb) IS
  'Formats a JSON array of compared amounts from the table reconcile_result as one line, showing at most five.';

COMMENT ON FUNCTION reconcile_expect(text,text[],boolean) IS
  'Records the names of the totals that `reconcile` compares for a consumer, and whether it does so every night.';

COMMENT ON FUNCTION reconcile_first_keys(text) IS
  'Returns the 1,000 oldest message keys in a consumer''s inbox.';

COMMENT ON FUNCTION reconcile_has_published(text,timestamp with time zone) IS
  'Returns whether a topic has published or discarded an event before the given time.';

COMMENT ON FUNCTION reconcile_is_quiet() IS
  'Returns whether nothing in this database is paused, and no event is on its way to any of its consumers.';

COMMENT ON FUNCTION reconcile_status() IS
  'Returns the state of each comparison of totals that `reconcile` makes, such as ''different'' or ''overdue''. "verdict" is the id of the newest result with an unresolved difference. If there is none, it is the id of the newest result whose totals matched.';

COMMENT ON FUNCTION reconcile_unapplied(text,text,text) IS
  'Returns the events that a consumer has not applied yet. "stuck" is true if an event has failed three times or is no longer retried. All other events with its ordering key are then stuck too.';

CREATE OR REPLACE FUNCTION twinbox_accept_name(its_setting text, its_user text, its_value text, reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  copies   bigint := (SELECT count(*) FROM twinbox_copies(its_user, its_value) WHERE its_setting = 'topic.name');
  accepted text[];
  old_name text;
BEGIN
  IF copies > 0 THEN
    RAISE EXCEPTION 'produce has emitted events again under the name %, and % would apply % of them a second time', its_value, its_user, copies
      USING HINT = 'Erase these copies first: see docs/add-a-topic.md#change-a-name.';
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
                            '`overview --topic=%s` counts them. See docs/add-a-topic.md#rename-a-topic-that-has-unpublished-events.', old_name);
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

COMMENT ON FUNCTION twinbox_accept_name(text,text,text,text) IS
  'Accepts a rename, by recording another allowed value for a setting such as topic.name or twinbox.consumer.';

COMMENT ON FUNCTION twinbox_audit_add(text,text,text[]) IS
  'Records a repair in the audit trail, and returns the number of ids. Every repair function calls twinbox_audit_add.';

COMMENT ON FUNCTION twinbox_begin_restore(timestamp with time zone,timestamp with time zone) IS
  'Records a restore, and marks events that may have been published since the backup as possible duplicates (attribute outbox_doubt). Returns the end of the period whose data was lost, which is "stopped" or, if that is NULL, the current time. Pass "stopped", the time at which the old database was last used, only if the inbox was restored without the outbox.';

COMMENT ON FUNCTION twinbox_check_database(text,uuid,text) IS
  'Puts the database on hold if it seems to have been restored or copied, and returns whether it is on hold. The parameter "finding" says which of the caller''s recent writes are missing (''lost work'', ''lost heartbeat'' or ''lost nothing''). Pass ''operator'' to force a hold.';

COMMENT ON FUNCTION twinbox_choices(text,text,text,text,text,boolean) IS
  'Returns a hint that lists the meanings of an ambiguous id, and shows how to write each unambiguously.';

COMMENT ON FUNCTION twinbox_consumers(text,text,text) IS
  'Lists a topic''s known consumers, plus the one given in the parameter "own". The column key_parts is each consumer''s setting twinbox.consume.key, or NULL if that is unknown.';

COMMENT ON FUNCTION twinbox_copies(text,text) IS
  'Returns the events that a consumer would apply twice if it switched to new_topic. These are BigQuery events whose payload also appears in a topic that the consumer has read before.';

COMMENT ON FUNCTION twinbox_end_hold(timestamp with time zone,text,text) IS
  'Ends the hold that stops work after a database restore, for one consumer or, if its_consumer is NULL, for the whole database. Releasing the last active consumer also releases the whole database. The parameter "began" must be the time when the hold began.';

COMMENT ON FUNCTION twinbox_erase(text,text,text,text,text[],text) IS
  'Removes the payload, attributes, ordering key, response and error text of events or stored messages from every table. Their ids are kept, so that an erased message is never applied afterwards.';

COMMENT ON FUNCTION twinbox_erase(text,text,text[],text) IS
  'An overload for Twinbox 0.5.0, which does not pass the setting twinbox.consume.key. The setting is read from the database instead.';

COMMENT ON FUNCTION twinbox_erase_one(text,text,text,uuid[],jsonb) IS
  'Does the work of twinbox_erase for a single id. Returns a summary for the operator, and the erased ids for the audit trail.';

COMMENT ON FUNCTION twinbox_erase_plan(text,text,text,text,text[]) IS
  'Returns the events, message keys and stored messages that twinbox_erase has to erase for the given ids.';

CREATE OR REPLACE FUNCTION twinbox_erase_result(its_consumer text, key_parts text, events uuid[], in_outbox boolean, received boolean, keys text[])
RETURNS text
LANGUAGE sql
STABLE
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

COMMENT ON FUNCTION twinbox_erase_result(text,text,uuid[],boolean,boolean,text[]) IS
  'Returns the text that tells an operator what twinbox_erase has erased, and what may be left.';

COMMENT ON FUNCTION twinbox_error_kind(text) IS
  'Hashes an error message without its ids and times, so that similar failures fall into one group. The patterns must match the wording of Twinbox''s errors (see ErrorProtocolTest).';

COMMENT ON FUNCTION twinbox_event_name(uuid,bigint) IS
  'Returns the event key and the attribute "type" of an event or a stored message. The type is NULL unless twinbox.shows_attributes is true.';

COMMENT ON FUNCTION twinbox_extend_doubt(timestamp with time zone,interval) IS
  'After a restore, new events count as possible duplicates up to the time "until". Moves that time to now plus the margin, and returns it.';

COMMENT ON FUNCTION twinbox_has_run(text,text) IS
  'Returns whether a consumer (side "inbox") or a topic (side "outbox") has run in this database. Looks for its rows, because every Twinbox database has both the inbox and the outbox tables, even if it uses only one side.';

COMMENT ON FUNCTION twinbox_hold_pause(text) IS
  'Returns the consumer''s pause status, and prevents anyone from resuming the consumer until this transaction ends.';

COMMENT ON FUNCTION twinbox_is_held(text) IS
  'Returns whether a consumer must wait because the database was restored. Also detects a restored dump that no process has noticed yet.';

COMMENT ON FUNCTION twinbox_lock_with_retries(text) IS
  'Takes locks for a migration in many short attempts, because a LOCK statement that waits blocks the queries of services behind it.';

COMMENT ON FUNCTION twinbox_pause_name(text,text,text,text) IS
  'Returns the name of the consumer or topic to pause or resume. Fails for an unknown name, because a misspelled name would pause nothing.';

COMMENT ON FUNCTION twinbox_progress(uuid,text,text,bigint) IS
  'Returns how far an event has progressed towards one consumer, with advice if it has failed. The event id, the message key and the id of the stored message may each be NULL.';

COMMENT ON FUNCTION twinbox_read_as_event(text,text,text,text,text[]) IS
  'Finds the events that an operator''s input may refer to. Each value is tried as an event id and as an event key.';

COMMENT ON FUNCTION twinbox_read_as_message(text,text,text,text[],boolean) IS
  'Looks up each id that an operator has typed, both as a message key and as the id of a stored message.';

COMMENT ON FUNCTION twinbox_readings(text,text,text,text,text[],boolean) IS
  'Returns every message or event that an id typed by an operator could mean. For example, 7 could be a stored message''s id, a message key or an event key. One match can have several rows, so use is_ambiguous to tell whether an id has several meanings. If its_consumer is NULL, only events are searched. With read_payloads, the topic''s payloads are searched for message keys too.';

COMMENT ON FUNCTION twinbox_refuse(text) IS
  'Raises an error with the given message, which a plain SQL statement cannot do.';

CREATE OR REPLACE FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean)
RETURNS TABLE (repairs text, advice text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT repairs, advice
  FROM (VALUES
    (1, state NOT IN ('dead', 'failing') OR state IS NULL, NULL, NULL),
    (2, part = 'outbox' AND state = 'dead', 'outbox-replay, outbox-discard', 'Pub/Sub has rejected these events too often. Fix the cause, and then replay the events.'),
    (3, part = 'outbox', 'outbox-discard', 'Pub/Sub has rejected these events. They are retried automatically.'),
    (4, NOT has_key, 'inbox-assign-key, inbox-discard', 'These messages arrived without a message key. Assign one and replay them, or discard those whose event is applied.'),
    (5, state = 'failing' AND call_state IN ('unknown', 'unknown, partly done'), 'inbox-replay, call-answer',
        'The calls of these messages may have been made. They are repeated with the same idempotency key, which is safe. If you find one at the service, you can apply its message with the response.'),
    (5, state = 'failing' AND call_state = 'not carried out', 'inbox-replay, call-repeat, inbox-discard',
        'None of the calls of these messages was made, and they are retried automatically. A replay retries them now, unless their host is paused. To end such a pause early, restart consume. If the service repeats an old error for the idempotency key, use a new one.'),
    (7, state = 'dead', 'inbox-replay, inbox-discard', 'These messages have failed too often. Fix the handler or its data, and then replay the messages.'),
    (8, true, 'inbox-replay, inbox-discard', 'These messages are retried automatically, with a growing backoff. A replay retries them now.')
    UNION ALL
    SELECT 6, advice IS NOT NULL, repairs, advice FROM call_rule WHERE call_rule.state = call_state
  ) AS rule (n, applies, repairs, advice)
  WHERE applies
  ORDER BY n
  LIMIT 1
$$;

COMMENT ON FUNCTION twinbox_repairs(text,text,text,boolean) IS
  'Returns the repairs that are safe for a failure, with the usual repair first, and advice on how to choose.';

COMMENT ON FUNCTION twinbox_repairs(text,text,text,boolean,boolean,boolean) IS
  'Returns the repairs that are safe for a failed event or message, given the state of its call to the external service.';

COMMENT ON FUNCTION twinbox_resolve(text,text,text,text,text[],boolean) IS
  'Looks up the event or message for each id that an operator has entered. Fails if an id matches unrelated events or messages.';

COMMENT ON FUNCTION twinbox_server() IS
  'Returns the PostgreSQL server''s system identifier and WAL timeline. Each is NULL if a managed service denies access to it.';

COMMENT ON FUNCTION twinbox_spellings(text[]) IS
  'Lists what each id typed by an operator could refer to, which is a stored message, a message key or an event. Also recognises a prefix that names the kind of id.';

COMMENT ON FUNCTION twinbox_split(text) IS
  'Splits a list of ids at commas and line breaks. If there are no ids, as in ",", it returns the text itself, because callers treat an empty result as "select everything".';

COMMENT ON FUNCTION twinbox_tables() IS
  'Returns the OIDs of the database and its inbox table. Restoring a dump changes them, which reveals the restore.';

COMMENT ON FUNCTION twinbox_text(bytea) IS
  'Returns a payload as text or, if it is not UTF-8, in hexadecimal.';

COMMENT ON FUNCTION twinbox_topics() IS
  'Returns the topics that have events, a query or a consumer in this database.';

COMMENT ON FUNCTION twinbox_use_names(text[],text[],text[]) IS
  'Detects a renamed topic, source or consumer. Returns the given names that differ from those in the database. If none differs, records the names.';

COMMENT ON FUNCTION twinbox_uuid(text) IS
  'Converts a text to a UUID, or returns NULL if the text is not a UUID.';

CREATE OR REPLACE VIEW call_rule AS
SELECT caution, state, string_to_array(allows, ' ') AS allows, kind IN ('untried', 'in doubt') AS is_in_doubt, repairs, advice, next_step
FROM (VALUES
  (1,  'none',                                   NULL,               'replay'),
  (2,  'none, untried',                          'untried',          'replay:error replay:sql replay:id'),
  (3,  'not carried out',                        'refused',          'replay answer repeat'),
  (4,  'carried out',                            'carried out',      'replay answer share resend'),
  (5,  'carried out, several requests',          'carried out',      'replay answer share'),
  (6,  'carried out, in use',                    'carried out',      'replay answer share'),
  (7,  'in flight',                              'in flight',        'replay answer'),
  (8,  'unknown',                                'unknown',          'replay answer start-over never-made'),
  (9,  'unknown, at most once',                  'unknown once',     'replay answer share start-over never-made'),
  (10, 'unknown, partly done',                   'partly done',      'replay answer start-over'),
  (11, 'unknown, partly done, at most once',     'partly done once', 'replay answer share start-over'),
  (12, 'unknown, settings changed',              'settings',         'replay answer start-over never-made same-account'),
  (13, 'unknown, partly done, settings changed', 'settings, partly', 'replay answer start-over same-account'),
  (14, 'unknown, in doubt, recent',              'in doubt',         'answer share start-over never-made waive make-all make replay:error replay:sql'),
  (15, 'unknown, in doubt, recent, was failing', 'in doubt',         'answer share start-over never-made waive make-all make replay:error'),
  (16, 'unknown, in doubt',                      'in doubt',         'answer share start-over never-made waive make-all make'),
  (17, 'unknown, in doubt, unclear',             'in doubt',         'answer share start-over never-made waive make-all'),
  (18, 'unknown, in doubt, recent, partly done', 'in doubt',         'answer share start-over replay:error'),
  (19, 'unknown, in doubt, partly done',         'in doubt',         'answer share start-over')
) AS rule (caution, state, kind, allows)
LEFT JOIN (VALUES
  ('untried', 'inbox-replay, inbox-discard',
   'These messages have not been attempted. Their error says what to check. Replay those that should be applied, by their ids, and discard the others.',
   'dead letter that a restore has left to you. Its error says what to check. Then replay it with --ids, or run inbox-discard'),
  ('refused', 'inbox-replay, call-repeat, inbox-discard',
   'None of the calls of these messages was made. Fix the cause and replay the messages. If the service repeats its error for the old idempotency key, use a new one.',
   'dead letter whose call was not made. Run inbox-replay, call-repeat or inbox-discard'),
  ('carried out', 'inbox-replay, call-answer',
   'The calls of these messages were made, and their responses are stored. Fix the handler and replay the messages, which makes no second call. If the handler cannot use the response, apply them with another one. Discarding them would not undo the calls.',
   'dead letter whose call was made, so look at the service before you discard it. Run inbox-replay or, if the handler cannot use the response, call-answer'),
  ('in flight', NULL, 'The calls of these messages are in flight. Wait until they have ended.', 'its call is in flight. Try again when it has ended'),
  ('unknown', 'call-answer, call-never-made, inbox-replay',
   'The calls of these messages may have been made. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service. If it has done what was asked, apply the message with its response. Call again with a new key only if the service has acted on no request of the call, and will not.',
   'dead letter whose call may have been made. Look at the service, then run call-answer or call-never-made. But if you can fix its error, run inbox-replay, which uses the same keys'),
  ('unknown once', 'call-answer, call-never-made',
   'The calls of these messages may have been made, and are never repeated automatically. Look at the service. Apply the messages with a response if it has done what was asked, or if a missing effect is better than a second one. Call again only if the service has acted on no request of the call.',
   'dead letter whose call may have been made. Look at the service, then run call-answer or call-never-made'),
  ('partly done', 'inbox-replay, call-answer',
   'A request of each call has succeeded. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service, make the missing requests by hand, and apply the message with a response.',
   'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer. But if you can fix its error, run inbox-replay, which uses the same keys'),
  ('partly done once', 'call-answer',
   'A request of each call has succeeded, and must not be sent twice. Look at the service, make the missing requests by hand, and apply the messages with a response.',
   'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer'),
  ('settings', 'call-answer, call-never-made, call-same-account',
   'The calls of these messages may have been made with other settings. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account. If the call was made, run call-answer with its response. Run call-never-made only if the old service has acted on no request of the call, and will not.',
   'dead letter whose call may have been made with other settings. Only if the account is still the same, run call-same-account. Otherwise, look in the old account, then run call-answer or call-never-made'),
  ('settings, partly', 'call-answer, call-same-account',
   'A request of each call has succeeded with other settings. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account, make the missing requests by hand, and run call-answer.',
   'a request of its call has succeeded with other settings. Only if the account is still the same, run call-same-account. Otherwise, look in the old account, make the missing requests by hand, and run call-answer'),
  ('in doubt', 'call-answer',
   'The calls of these messages may have been made before a restore. call-settle settles them from the service''s records.',
   'dead letter whose call may have been made before a restore. Run doubts, which says how to settle it with call-settle')
) AS advice (kind, repairs, advice, next_step) USING (kind);

COMMENT ON VIEW call_rule IS
  'Lists the allowed repairs and the advice for operators for each state of an external call. In the column "allows", "replay" also allows every variant of replay. For a group of calls in different states, operators see the advice with the highest "caution".';

COMMENT ON VIEW inbox_call IS
  'Lists the stored messages with the state of their external call, and the rule for that state from the view call_rule. Leaves out discarded messages and those without a message key.';

COMMENT ON VIEW inbox_dead IS
  'The dead letters, such as messages that have failed too often or arrived without a key. The column "replay" is true if a replay is pending.';

COMMENT ON VIEW reconcile_open IS
  'The unresolved differences in totals that `reconcile` has found. A difference is resolved once an operator accepts it, or a later run finds none.';

COMMENT ON VIEW twinbox_failure IS
  'Lists the events and messages that are failing or dead. The column "name" is their topic or consumer. Rows with the same group_id failed in the same way, so an operator can repair them together.';

COMMENT ON VIEW twinbox_hold IS
  'Has a row while the database is on hold. During a hold, consume and dispatch start no work, because they could repeat or skip events.';

COMMENT ON VIEW twinbox_pause_status IS
  'Lists each pause, with the number of processes that have confirmed it, and the names of those that have not. A process without a heartbeat for a minute counts as stopped.';
