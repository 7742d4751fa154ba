-- A repair selects only what the operator meant, names it in the audit trail, and gives a new idempotency key once for each reason.

SELECT twinbox_lock_with_retries('LOCK twinbox_audit IN ACCESS EXCLUSIVE MODE');

ALTER TABLE twinbox_audit ADD events text[], ADD consumers text[];

COMMENT ON COLUMN twinbox_audit.events IS 'For each stored message in ids, the id of its event. If the outbox is elsewhere, its message key.';
COMMENT ON COLUMN twinbox_audit.consumers IS 'For each stored message in ids, its consumer.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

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

COMMENT ON FUNCTION call_lock(bigint[]) IS
  'Locks stored messages and their calls, so that their state cannot change during a repair. The calls come first, because the consumer locks them first too, and the opposite order could deadlock.';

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

COMMENT ON FUNCTION call_undecided(text[],bigint[],text) IS
  'Returns the ids, with NULL for each message about which one of the actions has already decided for this reason, and warns of those. A decision about a group also covers the messages that have joined it since, because nobody has looked them up.';

CREATE OR REPLACE FUNCTION outbox_drop_scheduled(ids uuid[], reason text)
RETURNS SETOF text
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

CREATE OR REPLACE FUNCTION produce_allow(its_topic text, its_source text, its_events bigint, reason text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  earlier twinbox_audit;
BEGIN
  IF '' IN (its_topic, its_source) THEN
    RAISE EXCEPTION 'No topic with a query is selected. Add --topic=NAME, or run this in the topic''s folder.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF its_events < 0 THEN
    RAISE EXCEPTION 'The number of events must not be negative.' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  SELECT * INTO earlier
  FROM twinbox_audit AS a
  WHERE action = 'produce_allow' AND a.reason = btrim(produce_allow.reason) AND its_events > 0
    AND substring(ids[1] FROM '^[1-9][0-9]* events of (.*)') = format('%s from %s', its_topic, its_source)
  ORDER BY id;
  IF FOUND THEN
    RAISE WARNING 'Skipped, because repair % (produce-allow, by % at %) has already allowed % for this reason. To decide a second time, give another --reason.',
      earlier.id, earlier.who, date_trunc('second', earlier.at), earlier.ids[1];
    RETURN 0;
  END IF;
  INSERT INTO produce_allowance VALUES (its_topic, its_source, its_events)
  ON CONFLICT ON CONSTRAINT produce_allowance_pkey DO UPDATE SET events = excluded.events;
  PERFORM twinbox_audit_add('produce_allow', reason, ARRAY[format('%s events of %s from %s', its_events, its_topic, its_source)]);
  RETURN its_events;
END
$$;

COMMENT ON FUNCTION produce_allow(text,text,bigint,text) IS
  'Lets the next run of a source emit the given number of new events, even if that exceeds twinbox.produce.max-events. Each reason allows one run, so that a repeated command lets no rows through that nobody has seen.';

CREATE OR REPLACE FUNCTION produce_clear_rejects(topic text, source text, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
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

CREATE OR REPLACE FUNCTION twinbox_audit_describe()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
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
$$;

CREATE OR REPLACE FUNCTION twinbox_audit_stored(action text, ids text[])
RETURNS text[]
LANGUAGE sql
IMMUTABLE
RETURN CASE WHEN action IN ('inbox_replay', 'inbox_discard', 'call_answer', 'call_repeat', 'call_never_made', 'call_same_account') THEN ids
            WHEN action = 'inbox_assign_key' THEN ids[1 : 1] ELSE '{}' END;

COMMENT ON FUNCTION twinbox_audit_stored(text,text[]) IS
  'Returns those ids of an entry in the audit trail that are ids of stored messages. They come first, and the others may be numeric keys.';

CREATE OR REPLACE FUNCTION twinbox_choices(topic text, source text, its_consumer text, key_parts text, id text, read_payloads boolean)
RETURNS text
LANGUAGE sql
STABLE
AS $$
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
$$;

CREATE OR REPLACE FUNCTION twinbox_failure_has(part text, id text, key text, ordering_key text, error text, wanted text)
RETURNS boolean
LANGUAGE sql
STABLE
AS $$
  SELECT wanted IN ('stored:' || id, key)
         OR strpos(lower(concat_ws(' ', error COLLATE "default", ordering_key COLLATE "default", CASE WHEN twinbox_uuid(key) IS NULL THEN key COLLATE "default" END,
                                   (twinbox_event_name(twinbox_uuid(id), CASE part WHEN 'inbox' THEN CAST(id AS bigint) END)).event_key)), lower(wanted)) > 0
$$;

COMMENT ON FUNCTION twinbox_failure_has(text,text,text,text,text,text) IS
  'Returns whether a row of twinbox_failure has the wanted id, or contains the wanted text in its error or in one of its keys.';

CREATE OR REPLACE FUNCTION twinbox_ids(topic text, source text, its_consumer text, key_parts text, ids text)
RETURNS text[]
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH line AS (
    SELECT * FROM regexp_split_to_table(ids, '\r?\n') WITH ORDINALITY AS lines (line, n)
  ),
  -- A key may be a line, the whole text, or up to three neighbours in a line with commas.
  candidate (text) AS (
    SELECT line FROM line UNION SELECT ids UNION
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
  )
  SELECT ARRAY(SELECT line FROM line JOIN whole ON key = line ORDER BY n)
         || ARRAY(SELECT twinbox_split(string_agg(line, E'\n' ORDER BY n)) FROM line WHERE line NOT IN (SELECT key FROM whole))
  WHERE NOT EXISTS (
    SELECT FROM whole
    WHERE CASE WHEN EXISTS (SELECT FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY(SELECT twinbox_split(key))) WHERE is_known)
               THEN twinbox_refuse(format('The id %L is ambiguous, so nothing was done. It is a key%s, but it can also be read as a list of other ids. '
                                          'Give each id a line or an argument of its own, without spaces or quotes around it.', key, ' (write ' || id || ' for it)')) = 0 END)
$$;

COMMENT ON FUNCTION twinbox_ids(text,text,text,text,text) IS
  'Splits an operator''s list of ids, but keeps a line whole if it is a known key. Fails if a key would be split into ids that select something else.';

CREATE OR REPLACE FUNCTION twinbox_key_of(given text)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce((twinbox_event_name(event, NULL)).event_key, (SELECT event_key FROM produce_changed WHERE id = event), given)
  FROM twinbox_uuid(given) AS event
$$;

COMMENT ON FUNCTION twinbox_key_of(text) IS
  'Returns the event key for an id in the audit trail. Returns the id itself if it is no event''s id, or if the key is no longer stored.';

CREATE OR REPLACE FUNCTION twinbox_pause(its_part text, its_name text, why text)
RETURNS SETOF twinbox_pause_status
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  is_new boolean;
BEGIN
  INSERT INTO twinbox_pause (part, name, reason)
  VALUES (its_part, its_name, coalesce(btrim(why), ''))
  ON CONFLICT ON CONSTRAINT twinbox_pause_pkey DO NOTHING;
  is_new := FOUND;
  IF NOT is_new THEN
    RAISE WARNING '%', (SELECT format('%s has been paused since %s, by %s: %s', name, date_trunc('second', paused_at), who, reason)
                        FROM twinbox_pause WHERE (part, name) = (its_part, its_name));
    -- Add a second reason, so that whoever resumes sees both.
    UPDATE twinbox_pause AS p
    SET reason = format('%s; also by %s: %s', reason, concat_ws('/', session_user, nullif(current_setting('application_name'), '')), btrim(why))
    WHERE (part, name) = (its_part, its_name)
      AND NOT EXISTS (SELECT FROM twinbox_audit AS a
                      WHERE action = 'pause' AND ids = ARRAY[its_part || ' ' || its_name] AND at >= paused_at AND a.reason = btrim(why));
    is_new := FOUND;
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

CREATE OR REPLACE FUNCTION twinbox_readings(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean DEFAULT false)
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean, is_ambiguous boolean)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
-- Avoid nested loops and table scans, because PostgreSQL cannot estimate the number of ids, and its statistics may date from empty tables.
SET enable_nestloop TO off
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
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

COMMENT ON FUNCTION twinbox_readings(text,text,text,text,text[],boolean) IS
  'Returns every message or event that an id typed by an operator could mean. For example, 7 could be a stored message''s id, a message key or an event key. One match can have several rows, so use is_ambiguous to tell whether an id has several meanings. If its_consumer is NULL, only events are searched. With read_payloads, the topic''s payloads are searched for message keys too. An event key is tried in all of the topic''s sources, unless a source is given. The setting twinbox.any_source overrides that.';

CREATE OR REPLACE FUNCTION twinbox_spell_keys(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[], keys text[])
RETURNS TABLE (id text, spelled text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH listed AS (
    SELECT DISTINCT id, given, event, topic_name AS topic
    FROM unnest(ids, keys) AS listed (id, event_key),
         coalesce(twinbox_uuid(id), (SELECT inbox_event_id(attributes) FROM transactional_inbox_dead_letter AS l
                                     WHERE l.id = CAST(substring(listed.id FROM '^[0-9]{1,18}$') AS bigint))) AS event,
         outbox_origin(event), unnest(ARRAY[event_key, 'event:' || event_key]) AS given
    WHERE topic_name IS NOT NULL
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
  SELECT DISTINCT ON (id) id, CASE
    WHEN works THEN given
    WHEN EXISTS (SELECT FROM pubsub_outbox WHERE event_key IS NOT NULL AND left(event_key, 100) COLLATE "C" = CAST(event AS text)) THEN upper(CAST(event AS text))
    ELSE CAST(event AS text) END
  FROM tried
  ORDER BY id, works DESC, length(given)
$$;

CREATE OR REPLACE FUNCTION twinbox_split(ids text)
RETURNS SETOF text
LANGUAGE sql
IMMUTABLE
STRICT
AS $$
  SELECT unnest(coalesce(array_agg(id ORDER BY n, m), ARRAY[ids]))
  FROM (VALUES ('[\s\u00a0\u202f;''"\u2018-\u201d(){}]', '(?:[0-9a-f-]{36}|group-[0-9a-f]+|(?:stored|event|key):[0-9a-f-]+)')) AS pattern (gap, own),
       regexp_split_to_table(btrim(ids, E' \t\r'), '\s*[,\n]\s*') WITH ORDINALITY AS pieces (piece, n),
       unnest(CASE WHEN piece ~* format('^%1$s*(?:%2$s(?:%1$s+%2$s)*|[0-9a-f-]*)%1$s*$', gap, own) THEN regexp_split_to_array(piece, gap) ELSE ARRAY[piece] END)
         WITH ORDINALITY AS parts (id, m)
  WHERE id <> ''
$$;

COMMENT ON FUNCTION twinbox_split(text) IS
  'Splits a list of ids at commas and line breaks. Ids that Twinbox has made may also be separated by spaces or semicolons, and numbers may have quotes or brackets. If there are no ids, as in ",", it returns the text itself, because callers treat an empty result as "select everything".';

CREATE OR REPLACE FUNCTION twinbox_versions(action text, ids text[])
RETURNS text[]
LANGUAGE sql
SET search_path FROM CURRENT
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  SELECT call_lock(ARRAY(SELECT CAST(substring(unnest(ids) FROM '^stored:([0-9]{1,18})$') AS bigint)));
  SELECT FROM twinbox_pause WHERE action = 'resume' AND part || ' ' || name = ANY (ids) FOR UPDATE;
  SELECT FROM produce_changed WHERE action = 'accept_changed' AND id = ANY (ARRAY(SELECT twinbox_uuid(unnest(ids)))) ORDER BY id FOR UPDATE;
  SELECT array_agg(left(md5(concat(CASE
    WHEN action = 'resume' THEN (SELECT concat(id, reason) FROM twinbox_pause WHERE part || ' ' || name = given)
    WHEN action = 'accept_changed' THEN (SELECT CAST(payload_hash AS text) FROM produce_changed WHERE id = twinbox_uuid(given))
    WHEN action = 'erase' THEN (SELECT string_agg(CAST(ROW(key_number, open_calls, answer) AS text), '' ORDER BY consumer) FROM transactional_inbox_call
                                WHERE consumer = ANY (ARRAY(SELECT consumer FROM transactional_inbox_consumer)) AND idempotency_key = given)
    WHEN action LIKE 'outbox%' THEN (SELECT replace(state, 'waiting', 'due') FROM pubsub_outbox_status WHERE id = twinbox_uuid(given))
    ELSE (SELECT CAST(ROW(l.idempotency_key, l.discarded_at, l.replay, l.error_kind, CASE l.due_at WHEN 'infinity' THEN l.last_dead_at END,
                          call_state(l, c), c.key_number, c.open_calls, c.answer) AS text)
          FROM transactional_inbox_dead_letter AS l
          LEFT JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
          WHERE l.id = CAST(substring(given FROM '^stored:([0-9]{1,18})$') AS bigint))
  END)), 12) ORDER BY n)
  FROM unnest(ids) WITH ORDINALITY AS list (given, n)
$$;

COMMENT ON FUNCTION twinbox_versions(text,text[]) IS
  'Locks what a repair would change, and returns a hash of each part''s state. The console commits only the parts whose hash is that of the dry run. An automatic retry that fails in the same way, and has no effect, leaves the hash as it is.';

CREATE OR REPLACE FUNCTION inbox_find(topic text, source text, its_consumer text, key_parts text, ids text)
RETURNS TABLE (id bigint, name text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH named AS (
    SELECT given, stored FROM twinbox_resolve(topic, source, its_consumer, key_parts, twinbox_ids(topic, source, its_consumer, key_parts, ids))
    UNION
    SELECT given, f.place
    FROM twinbox_split(ids) AS given
    JOIN twinbox_failure AS f ON f.group_id = given
    WHERE strpos(ids, 'group-') > 0 AND part = 'inbox' AND its_consumer IN (f.name, '')
  )
  SELECT DISTINCT stored, coalesce(CAST(stored AS text), given)
  FROM (SELECT *, count(stored) OVER (PARTITION BY given) AS found FROM named) AS each
  WHERE stored IS NOT NULL OR found = 0
$$;

CREATE OR REPLACE FUNCTION outbox_find(topic text, source text, ids text)
RETURNS TABLE (id uuid, name text)
LANGUAGE sql
STABLE
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  WITH named AS (
    SELECT given, event FROM twinbox_resolve(topic, source, NULL, 'attributes.outbox_id', twinbox_ids(topic, source, NULL, 'attributes.outbox_id', ids))
    UNION
    SELECT given, CAST(f.id AS uuid)
    FROM twinbox_split(ids) AS given
    JOIN twinbox_failure AS f ON f.group_id = given
    WHERE strpos(ids, 'group-') > 0 AND part = 'outbox' AND topic IN (f.name, '')
  )
  SELECT DISTINCT event, coalesce(CAST(event AS text), given)
  FROM (SELECT *, count(event) OVER (PARTITION BY given) AS found FROM named) AS each
  WHERE event IS NOT NULL OR found = 0
$$;
