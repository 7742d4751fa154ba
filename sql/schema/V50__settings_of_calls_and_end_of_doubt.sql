-- A call's version includes its settings, and the doubt after a restore ends (docs/adr/0011-restores.md, docs/adr/0017-settings-of-calls.md).

SELECT twinbox_lock_with_retries('LOCK call_rule, transactional_inbox_call, transactional_inbox_dead_letter, transactional_inbox_consumer, twinbox_audit IN ACCESS EXCLUSIVE MODE');

ALTER TABLE transactional_inbox_call ADD settings_version text, ADD settings_changed boolean NOT NULL DEFAULT false;
ALTER TABLE transactional_inbox_consumer ADD settings_salt uuid NOT NULL DEFAULT gen_random_uuid(), ADD settings_version text, ADD settings_changed_at timestamptz;
ALTER TABLE transactional_inbox_dead_letter ADD call_was_found boolean NOT NULL DEFAULT false;
ALTER TABLE twinbox_audit ADD operation text;

COMMENT ON COLUMN transactional_inbox_call.settings_version IS 'A salted hash of the settings with which the open calls were made, or NULL if that was not recorded.';
COMMENT ON COLUMN transactional_inbox_call.settings_changed IS 'Whether the last attempt sent nothing only because it had other settings.';
COMMENT ON COLUMN transactional_inbox_consumer.settings_version IS 'The hash of the settings that its call reads, in the process that was seen last.';
COMMENT ON COLUMN transactional_inbox_dead_letter.call_was_found IS 'Whether an operator has settled its call as made. It is kept here because the call is deleted before inbox_pass_on_doubt runs.';
COMMENT ON COLUMN twinbox_audit.operation IS 'Which repair it was, for the three that share the action call_never_made.';

UPDATE transactional_inbox_dead_letter
SET call_was_found = true
WHERE (consumer, idempotency_key) IN (SELECT consumer, idempotency_key FROM transactional_inbox_call WHERE doubt <> 'settled' AND answer IS NOT NULL);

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
   'They have had no attempt. Their error says what to check. Replay those that should take effect, by their ids, and discard the others.',
   'dead letter that a restore has left to you. Its error says what to check. Then replay it with --ids, or run inbox-discard'),
  ('refused', 'inbox-replay, call-repeat, inbox-discard',
   'No call of theirs has taken effect. Fix the cause and replay them. If the service repeats its error for the old idempotency key, use a new one.',
   'dead letter whose call has had no effect. Run inbox-replay, call-repeat or inbox-discard'),
  ('carried out', 'inbox-replay, call-answer',
   'Their calls took effect, and their responses are stored. Fix the handler and replay them, which makes no second call. If the handler cannot use the response, apply them with another one. Discarding them would not undo the calls.',
   'dead letter whose call took effect, so look at the service before you discard it. Run inbox-replay or, if the handler cannot use the answer, call-answer'),
  ('in flight', NULL, 'Their calls are in flight. Wait until they have ended.', 'its call is in flight. Try again when it has ended'),
  ('unknown', 'call-answer, call-never-made, inbox-replay',
   'Their calls may have taken effect. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service. If it has done what was asked, apply the message with its response. Call again with a new key only if it has carried out no request of the call, and will not.',
   'dead letter whose call may have taken effect. Look at the service, then run call-answer or call-never-made. But if you can fix its error, run inbox-replay, which uses the same keys'),
  ('unknown once', 'call-answer, call-never-made',
   'Their calls may have taken effect, and are never repeated by themselves. Look at the service. Apply the messages with a response if it has done what was asked, or if a missing effect is better than a second one. Call again only if it has carried out no request of the call.',
   'dead letter whose call may have taken effect. Look at the service, then run call-answer or call-never-made'),
  ('partly done', 'inbox-replay, call-answer',
   'A request of each call has succeeded. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service, make the missing requests by hand, and apply the message with a response.',
   'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer. But if you can fix its error, run inbox-replay, which uses the same keys'),
  ('partly done once', 'call-answer',
   'A request of each call has succeeded, and must not be sent twice. Look at the service, make the missing requests by hand, and apply the messages with a response.',
   'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer'),
  ('settings', 'call-answer, call-never-made, call-same-account',
   'Their calls may have been made with other settings. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account. If the call was made, run call-answer with its response. Run call-never-made only if the old service has acted on no request of the call, and will not.',
   'dead letter whose call may have been made with other settings. Only if the account is still the same, run call-same-account. Otherwise, look in the old account, then run call-answer or call-never-made'),
  ('settings, partly', 'call-answer, call-same-account',
   'A request of each call has succeeded with other settings. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account, make the missing requests by hand, and run call-answer.',
   'a request of its call has succeeded with other settings. Only if the account is still the same, run call-same-account. Otherwise, look in the old account, make the missing requests by hand, and run call-answer'),
  ('in doubt', 'call-answer',
   'Their calls may have been made before a restore. call-settle settles them from the service''s records.',
   'dead letter whose call may have been made before a restore. Run doubts, which says how to settle it with call-settle')
) AS advice (kind, repairs, advice, next_step) USING (kind);

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION call_decide(change text, ids bigint[], reason text, responses text[] DEFAULT NULL)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
-- The statistics may be from a time when the tables were empty.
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
BEGIN
  -- While these are locked, no call begins, and none is put in doubt. An attempt also locks the call before the message.
  PERFORM FROM transactional_inbox_dead_letter AS l,
    LATERAL (SELECT FROM transactional_inbox_call WHERE consumer = l.consumer AND idempotency_key = l.idempotency_key FOR UPDATE) AS c
  WHERE id = ANY (ids);
  PERFORM FROM transactional_inbox_dead_letter WHERE id = ANY (ids) FOR NO KEY UPDATE;
  FOR one IN
    SELECT DISTINCT ON (id) id, m.consumer, key, is_in_doubt, response
    FROM unnest(ids, responses) AS given (id, response)
    JOIN inbox_call AS m USING (id)
    LEFT JOIN LATERAL (SELECT * FROM transactional_inbox_call WHERE consumer = m.consumer AND idempotency_key = m.key OFFSET 0) AS c ON true
    WHERE allows && ARRAY[change, split_part(change, ':', 1)]
      -- A payment needs its own response. And a response that is not the refusal may be a success.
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
      -- The call stays open, so its age and the version of its files still count.
      UPDATE transactional_inbox_call
      SET settings_version = (SELECT settings_version FROM transactional_inbox_consumer WHERE consumer = one.consumer),
          settings_changed = false
      WHERE consumer = one.consumer AND idempotency_key = one.key;
    ELSIF one.is_in_doubt THEN
      -- The call stays open, so it is repeated only while the service knows its key.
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

CREATE OR REPLACE FUNCTION call_doubt(its_consumer text, keys text[], its_repeat_call interval, anew boolean)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  -- Then inbox-history may have waived any of its calls since the backup.
  WITH new_consumer AS MATERIALIZED (
    SELECT
    FROM twinbox_restore
    WHERE doubt_until = inbox_doubt_until(its_consumer)
      AND NOT inbox_has_applied(its_consumer, CASE WHEN anew THEN 'infinity' ELSE doubt_until END)
      AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND anew AND attempts > 0)
  ),
  message AS MATERIALIZED (
    SELECT l.id, key, since, it.route_version, it.files_version,
           CASE
             WHEN inbox_has_random_id(l.attributes) AND inbox_time(l.attributes, 'outbox_doubt') IS NOT NULL THEN 'unclear'
             WHEN EXISTS (TABLE new_consumer) OR l.published_at < it.began_at THEN 'unclear'
             -- A dead letter may have been repeated with a new key. Another route may have sent another key, and other settings may have chosen another account.
             WHEN l.due_at = 'infinity' OR least(since, c.called_at) <= greatest(now() - its_repeat_call, it.call_changed_at, it.settings_changed_at) THEN 'old'
             ELSE 'recent'
           END AS doubt
    FROM unnest(keys) AS key
    CROSS JOIN LATERAL (SELECT * FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key OFFSET 0) AS l
    LEFT JOIN LATERAL (SELECT * FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = key OFFSET 0) AS c ON true
    LEFT JOIN transactional_inbox_consumer AS it ON it.consumer = its_consumer
    CROSS JOIN LATERAL (SELECT coalesce(inbox_doubt_since(its_consumer, l.attributes, at), CASE WHEN anew THEN at END)
                        FROM coalesce(l.published_at, l.last_dead_at) AS at OFFSET 0) AS doubt (since)
    WHERE since IS NOT NULL
      AND (c.doubt IS NULL OR anew AND c.doubt = 'settled')
      AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key OFFSET 0)
      -- 0.3.0 keeps a response among the attributes.
      AND c.answer IS NULL AND strpos(CAST(l.attributes AS text), '"CamelTwinboxAnswer"') = 0
      -- An operator has to decide about this dead letter first. Its call is put in doubt if it is replayed.
      AND (l.due_at = 'infinity' AND l.attempts + l.failures = 0 AND c.consumer IS NULL) IS NOT TRUE
  ),
  doubted AS (
    INSERT INTO transactional_inbox_call AS c (consumer, idempotency_key, called_at, doubt, at_most_once, route_version, files_version)
    SELECT its_consumer, key, since, doubt, its_repeat_call = '0', route_version, files_version
    FROM message
    ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey
    DO UPDATE SET doubt = excluded.doubt,
                  called_at = least(c.called_at, excluded.called_at),
                  open_calls = c.open_calls + 1,
                  -- A refused call may have been made with other settings after the backup.
                  settings_version = CASE WHEN c.open_calls > 0 THEN c.settings_version END,
                  -- What was in flight at the time of the backup has ended.
                  running = CASE WHEN anew THEN '{}' ELSE c.running END,
                  at_most_once = c.at_most_once OR excluded.at_most_once
  ),
  dead AS (
    UPDATE transactional_inbox_dead_letter AS l
    SET due_at = 'infinity',
        replay = false,
        last_dead_at = now(),
        reason = call_doubt_reason(message.doubt) || CASE WHEN l.attempts + l.failures > 0 THEN '. Before that: ' || l.reason ELSE '' END
    FROM message
    WHERE l.id = message.id
  )
  SELECT count(*) FROM message
$$;

CREATE OR REPLACE FUNCTION call_settings_advice(its_consumer text)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT 'The settings of the call have changed. If you have switched to another service or account, the file needs the calls of both the old and the new one.'
  FROM transactional_inbox_consumer
  WHERE consumer = its_consumer AND settings_changed_at + interval '2 minutes' >= call_doubt_start(its_consumer)
$$;

COMMENT ON FUNCTION call_settings_advice(text) IS
  'Asks for the export of each account if the consumer''s settings have changed since its first call in doubt, or is NULL.';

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

COMMENT ON FUNCTION call_settings_changed(text,text,text,boolean) IS
  'Follows call_begin in its transaction. Returns whether an earlier attempt that is still open may have had other settings, and otherwise records those of this attempt. is_repeatable says that nothing else keeps the call from being repeated.';

CREATE OR REPLACE FUNCTION call_state(l transactional_inbox_dead_letter, c transactional_inbox_call)
RETURNS text
LANGUAGE sql
STABLE
RETURN CASE
  -- 0.3.0 keeps a response among the attributes, where every attempt finds it.
  WHEN strpos(CAST(l.attributes AS text), '"CamelTwinboxAnswer"') > 0 THEN 'carried out, in use'
  WHEN c.consumer IS NULL THEN CASE WHEN l.due_at = 'infinity' AND l.attempts = 0 THEN 'none, untried' ELSE 'none' END
  WHEN call_is_in_flight(c.running, c.last_called_at, l.last_dead_at) THEN CASE WHEN c.answer IS NULL THEN 'in flight' ELSE 'carried out, in use' END
  WHEN c.answer IS NOT NULL THEN CASE WHEN c.partly_done THEN 'carried out, several requests' ELSE 'carried out' END
  WHEN c.doubt <> 'settled' THEN 'unknown, in doubt' || CASE
    WHEN c.doubt = 'recent' AND c.partly_done THEN ', recent, partly done'
    WHEN c.partly_done THEN ', partly done'
    -- An operator may have given a failing call a new key since the backup.
    WHEN c.doubt = 'recent' AND l.attempts + l.failures > 0 THEN ', recent, was failing'
    WHEN c.doubt = 'recent' THEN ', recent'
    WHEN c.doubt = 'unclear' AND NOT c.waived THEN ', unclear'
    ELSE ''
  END
  WHEN c.open_calls = 0 THEN 'not carried out'
  ELSE 'unknown' || CASE WHEN c.partly_done THEN ', partly done' ELSE '' END || CASE WHEN c.at_most_once THEN ', at most once' WHEN c.settings_changed THEN ', settings changed' ELSE '' END
END;

-- After a restore, a chain of events needs as long as the lost time to get as far as it was. The 35 days allow for due times that follow the calendar.
CREATE OR REPLACE FUNCTION inbox_doubt_ends(since timestamptz, attributes json)
RETURNS timestamptz
LANGUAGE sql
STABLE
AS $$
  SELECT greatest(greatest(since, max(doubt_until + (doubt_until - greatest(backup, 'epoch')))) + interval '35 days', inbox_time(attributes, 'outbox_doubt_ends'))
  FROM twinbox_restore
$$;

COMMENT ON FUNCTION inbox_doubt_ends(timestamp with time zone,json) IS
  'The last due time at which a message that has been in doubt since the given time still puts its follow-up events in doubt.';

CREATE OR REPLACE FUNCTION inbox_pass_on_doubt()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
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

COMMENT ON FUNCTION inbox_pass_on_doubt() IS
  'Has pubsub_outbox_enqueue put in doubt what the handler of a message in doubt emits. Such a message is always stored, and its row is deleted just before its handler runs. The doubt stops at a message that fell due after inbox_doubt_ends.';

CREATE OR REPLACE FUNCTION twinbox_audit_describe()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  IF new.action IN ('inbox_replay', 'inbox_discard', 'call_answer', 'call_repeat', 'call_never_made', 'call_same_account') THEN
    SELECT string_agg(DISTINCT consumer, ', '), array_remove(array_agg(idempotency_key), NULL) INTO new.name, new.keys
    FROM transactional_inbox_dead_letter
    WHERE id = ANY (ARRAY(SELECT CAST(given AS bigint) FROM unnest(new.ids) AS given WHERE given ~ '^[0-9]{1,18}$'));
  ELSIF new.action IN ('pause', 'resume') THEN
    new.name := substring(new.ids[1] FROM ' (.*)');
  ELSE
    new.name := coalesce((SELECT topic_name FROM pubsub_outbox WHERE id = twinbox_uuid(new.ids[1])),
                         (SELECT topic_name FROM pubsub_outbox_done WHERE id = twinbox_uuid(new.ids[1])));
  END IF;
  RETURN new;
END
$$;

CREATE OR REPLACE FUNCTION call_doubt_advice(its_consumer text)
RETURNS text
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT format('Export the calls that the service has carried out since %s to a CSV file with their idempotency keys and responses.',
                outbox_doubt(date_trunc('hour', least(min(start), min(created_at)) - interval '5 minutes')) ->> 'outbox_doubt')
         || coalesce(' ' || call_settings_advice(its_consumer), '')
  FROM call_doubt_start(its_consumer) AS start
  -- An earlier call proves that the export reaches back far enough. Not every message makes one, so this covers ten.
  LEFT JOIN LATERAL (SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer AND created_at < start
                     ORDER BY created_at DESC LIMIT 10) AS earlier ON true
$$;
