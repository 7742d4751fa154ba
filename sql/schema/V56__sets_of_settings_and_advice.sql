-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW call_rule RESET (security_barrier)');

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
  -- Lock the calls and their messages, so that their state cannot change during the repair. Lock the calls first, because the consumer does so too,
  -- and the opposite order could deadlock.
  PERFORM FROM transactional_inbox_dead_letter AS l,
    LATERAL (SELECT FROM transactional_inbox_call WHERE consumer = l.consumer AND idempotency_key = l.idempotency_key FOR UPDATE) AS c
  WHERE id = ANY (ids);
  PERFORM FROM transactional_inbox_dead_letter WHERE id = ANY (ids) FOR NO KEY UPDATE;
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

COMMENT ON FUNCTION call_decide(text,bigint[],text,text[]) IS
  'Repairs the calls of the given stored messages, retries the messages, and returns their number. Skips calls for which the view call_rule forbids the repair. "change" names the repair, such as ''answer'' or ''repeat''. "responses" has the response to store for each id. The repair ''resend'' uses it as a filter instead, on the text of the stored response. The repair ''same-account'' fails if the calls were made with different settings.';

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
      USING HINT = 'An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. produce_changed lists this event.';
  END IF;
END
$$;

CREATE OR REPLACE FUNCTION outbox_keys_from(topic text, beginning text, whole_word boolean, max_events bigint)
RETURNS SETOF uuid
LANGUAGE sql
STABLE
ROWS 10
SET enable_seqscan TO off
AS $$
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
$$;

CREATE OR REPLACE FUNCTION outbox_report_reuse(
  event_id uuid, topic text, its_source text, its_key text, its_payload bytea, due_at timestamptz, is_later boolean, is_in_doubt boolean)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  IF (is_later OR EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event_id AND was_scheduled)) AND is_in_doubt IS NOT TRUE AND NOT twinbox_is_held('') THEN
    INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash, refused_due_at)
    SELECT event_id, topic, its_source, its_key, known_hash, substr(sha256(its_payload || timestamptz_send(due_at)), 1, 16), due_at
    FROM produce_known(event_id)
    ON CONFLICT ON CONSTRAINT produce_changed_pkey
    DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = due_at, last_seen_at = now(), times_seen = changed.times_seen + 1;
    RAISE WARNING 'Event % has already been cancelled or emitted, so using its event_key again has no effect.', event_id
      USING HINT = 'If the event should still come, use a new event_key, for example with a revision number. If the first was emitted, the new one is booked and charged in addition. produce_changed lists this event.';
  ELSE
    PERFORM outbox_compare_payload(event_id, topic, its_source, its_key, its_payload);
  END IF;
END
$$;

CREATE OR REPLACE FUNCTION outbox_schedule(
  topic        text,
  payload      bytea,
  attributes   jsonb DEFAULT '{}',
  ordering_key text DEFAULT NULL,
  event_key    text DEFAULT NULL,
  source       text DEFAULT 'service',
  due_at       timestamptz DEFAULT NULL)
RETURNS uuid
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  -- During a dry run of a handler (the command `rehearse`), the setting twinbox.rehearsal changes the event id. Otherwise, the dry run would not
  -- show events that have already been scheduled, because they would count as duplicates.
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key || coalesce(current_setting('twinbox.rehearsal', true), ''));
  doubt    CONSTANT jsonb := coalesce(nullif(current_setting('twinbox.doubt', true), ''), '{}');
  refusal  CONSTANT text := CASE
    WHEN coalesce(btrim(event_key), '') = '' THEN 'A scheduled event needs an event_key, such as ''INV-7/reminder-1''.'
    WHEN isfinite(due_at) IS NOT TRUE THEN 'A scheduled event needs a time, such as due_at => now() + interval ''3 days''.'
    WHEN due_at > now() + interval '100 years' THEN 'due_at is more than 100 years away. Were milliseconds taken for seconds?'
    WHEN event_id IS NULL OR btrim(source) = '' THEN 'The topic and the source must not be NULL or blank.'
    ELSE 'Pub/Sub would reject this event: ' || outbox_refusal(topic, payload, outbox_attributes(attributes), ordering_key)
  END;
  first_due_at timestamptz;
BEGIN
  IF refusal IS NOT NULL THEN
    RAISE EXCEPTION '%', refusal USING ERRCODE = 'check_violation';
  ELSIF due_at < '2000-01-01Z' THEN
    RAISE WARNING 'Event % is due at once, because its due_at is %.', event_id, due_at
      USING HINT = 'Check whether the time comes from a field that is not set. Convert Unix seconds with to_timestamp(seconds).';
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
  IF abs(extract(EPOCH FROM due_at - first_due_at)) > 86400 AND doubt = '{}' AND NOT twinbox_is_held('') THEN
    RAISE WARNING 'Event % is already scheduled for %, and keeps that time.', event_id, first_due_at
      USING HINT = 'To move an event, call outbox_cancel. Only if that returns true, schedule it under a new event_key. Otherwise, the new event is booked and charged in addition.';
  END IF;
  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, due_at,
                              is_later => first_due_at IS NULL AND due_at > clock_timestamp(), is_in_doubt => doubt <> '{}');
  RETURN event_id;
END
$$;

CREATE OR REPLACE FUNCTION produce_changed_summary()
RETURNS TABLE (topic_name text, source text, count bigint, last_seen_at timestamptz, advice text)
LANGUAGE sql
STABLE
AS $$
  WITH open AS NOT MATERIALIZED (
    SELECT * FROM produce_changed WHERE accepted_hash IS DISTINCT FROM payload_hash
  )
  SELECT topic_name, source, count(*), max(last_seen_at),
         format('Not emitted, because the event_key already exists with another payload%s: %s%s. An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then run accept-changed.',
                CASE WHEN count(refused_due_at) > 0 THEN ', or was scheduled again after its event had been cancelled or emitted' END,
                array_to_string(ARRAY(SELECT left(event_key, 100) FROM open WHERE topic_name = o.topic_name AND source = o.source
                                      ORDER BY last_seen_at DESC, event_key LIMIT 5), ', '),
                CASE WHEN count(*) > 5 THEN format(' and %s more, which changed-rows lists', count(*) - 5) END)
  FROM open AS o
  GROUP BY topic_name, source
$$;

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
   'The calls of these messages may have been made with other settings. Every change since a call was first made counts, not only the latest: a call may have been waiting since a move to another account. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account. If the call was made, run call-answer with its response. Run call-never-made only if the old service has acted on no request of the call, and will not.',
   'dead letter whose call may have been made with other settings. Only if the account is still the same as when the call was first made, run call-same-account. Otherwise, look in the old account, then run call-answer or call-never-made'),
  ('settings, partly', 'call-answer, call-same-account',
   'A request of each call has succeeded with other settings. Every change since a call was first made counts, not only the latest: a call may have been waiting since a move to another account. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account, make the missing requests by hand, and run call-answer.',
   'a request of its call has succeeded with other settings. Only if the account is still the same as when the call was first made, run call-same-account. Otherwise, look in the old account, make the missing requests by hand, and run call-answer'),
  ('in doubt', 'call-answer',
   'The calls of these messages may have been made before a restore. call-settle settles them from the service''s records.',
   'dead letter whose call may have been made before a restore. Run doubts, which says how to settle it with call-settle')
) AS advice (kind, repairs, advice, next_step) USING (kind);
