-- Lets commands find an event by its key, whatever its source, and lets a consumer's reconcile know of its query's unread rows.

SELECT twinbox_lock_with_retries('LOCK reconcile_result');

ALTER TABLE reconcile_result ADD COLUMN unread_since timestamptz;

COMMENT ON COLUMN reconcile_result.unread_since IS 'The oldest unread row that the nightly run of a query with a schedule has found, or infinity if there was none.';

CREATE TABLE pubsub_outbox_source (
  topic_name text COLLATE "C" NOT NULL,
  source     text NOT NULL,
  -- A whole source may not fit into an index.
  hash       text NOT NULL GENERATED ALWAYS AS (md5(source)) STORED,
  CONSTRAINT pubsub_outbox_source_pkey PRIMARY KEY (topic_name, hash)
);

COMMENT ON TABLE pubsub_outbox_source IS 'The sources of events whose keys are no longer stored. A row without a topic means that those of 0.10.0 and earlier are missing.';

DO $$
BEGIN
  IF pg_relation_size('pubsub_outbox') + pg_relation_size('pubsub_outbox_done') < 100e6 THEN
    INSERT INTO pubsub_outbox_source SELECT topic_name, source FROM pubsub_outbox UNION SELECT topic_name, source FROM pubsub_outbox_done;
  ELSE
    INSERT INTO pubsub_outbox_source VALUES ('', '');
    RAISE WARNING 'Commands accept the event keys of every source once you have run: %',
      'WITH gap AS (DELETE FROM pubsub_outbox_source WHERE source = '''') INSERT INTO pubsub_outbox_source '
      'SELECT topic_name, source FROM pubsub_outbox UNION SELECT topic_name, source FROM pubsub_outbox_done ON CONFLICT DO NOTHING';
  END IF;
END
$$;

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW call_rule RESET (security_barrier)');

CREATE OR REPLACE FUNCTION inbox_replay(ids bigint[], reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('replay:id', ids, reason) $$;

COMMENT ON FUNCTION inbox_replay(bigint[],text) IS
  'Asks a consumer to apply dead letters again. Skips those whose call is in doubt, and those without a key; see inbox_assign_key.';

CREATE OR REPLACE FUNCTION outbox_drop_scheduled(ids uuid[], reason text)
RETURNS SETOF text
LANGUAGE sql
AS $$
  WITH dropped AS (
    DELETE FROM pubsub_outbox_scheduled WHERE id IN (SELECT unnest(ids)) RETURNING *
  ),
  remembered AS (
    INSERT INTO pubsub_outbox_source SELECT DISTINCT topic_name, source FROM dropped ON CONFLICT DO NOTHING
  )
  INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason, was_scheduled)
  SELECT id, topic_name, source, substr(sha256(payload), 1, 16), coalesce(reason, ''), true
  FROM dropped
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = dropped.id)
  ON CONFLICT DO NOTHING
  RETURNING CAST(id AS text)
$$;

CREATE OR REPLACE FUNCTION pubsub_outbox_keep_queued()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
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

CREATE OR REPLACE FUNCTION produce_first_unread(its_topic text, its_source text)
RETURNS text
LANGUAGE sql
STABLE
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

COMMENT ON FUNCTION produce_first_unread(text,text) IS
  'Returns the timestamp at which a source''s unread rows begin, as a value for the setting twinbox.produce.from.';

-- It needs more evidence than produce_refuse_copies, because a second topic or source must be able to start with the old rows.
CREATE OR REPLACE FUNCTION produce_refuse_early_start(
  its_topic text, its_source text, topics text[], event_keys text[], hashes bytea[], watermarks timestamptz[])
RETURNS boolean
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH consumer AS (
    SELECT used_by AS name FROM twinbox_name WHERE setting = 'topic.name' AND value = its_topic
  ),
  earlier AS MATERIALIZED (
    SELECT topic_name, source, produce_first_unread(topic_name, source) AS unread
    FROM produce_watermark AS w
    -- Another topic counts only if it has had a consumer of this one, under any of the consumer's names.
    WHERE (topic_name = its_topic OR topic_name IN (
             SELECT value FROM twinbox_name WHERE setting = 'topic.name' AND used_by IN (
               TABLE consumer UNION SELECT other.value FROM twinbox_name AS own JOIN twinbox_name AS other USING (setting, used_by)
                                    WHERE setting = 'twinbox.consumer' AND own.value IN (TABLE consumer))))
      AND NOT EXISTS (SELECT FROM produce_run WHERE (topic_name, source) = (w.topic_name, w.source)
                        AND started_at >= (SELECT min(started_at) FROM produce_run WHERE (topic_name, source) = (its_topic, its_source)))
    GROUP BY topic_name, source
  )
  SELECT twinbox_refuse(format(
    'This run has rows that were already emitted to the topic %s with the source %s, and would be applied again. Set twinbox.produce.from=%s to begin where that query has stopped (docs/change-a-running-system.md#change-a-name). If this error remains, the query reads older rows too: for a DATE column, set the next midnight, and otherwise exclude the old rows in query.sql. Only if that name is still in use beside this one, repeat the run after its next run',
    topic_name, source, unread)) IS NULL
  FROM earlier
  WHERE EXISTS (SELECT FROM unnest(topics, event_keys, hashes, watermarks) AS row (topic, key, hash, watermark),
                            produce_known(outbox_event_id(coalesce(nullif(topic, its_topic), topic_name), source, key))
                -- The keys of another source may match by coincidence, and a newer row with another payload may be a correction.
                WHERE known_hash = hash OR known_hash IS NOT NULL AND source = its_source AND (watermark < CAST(unread AS timestamptz)) IS NOT FALSE)
  ORDER BY unread DESC
$$;

COMMENT ON FUNCTION produce_refuse_early_start(text,text,text[],text[],bytea[],timestamp with time zone[]) IS
  'Fails if a run would repeat rows because twinbox.produce.from is too early after a rename, and otherwise returns NULL.';

CREATE OR REPLACE FUNCTION reconcile_record(comparison jsonb)
RETURNS void
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, unsettled,
     findings, first_lost_at, unread_since, is_excused, accepted_at)
  SELECT topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, coalesce(unsettled, 0),
         findings, first_lost_at, unread_since, is_excused, CASE WHEN reconcile_is_accepted(consumer, name, findings) THEN now() END
  FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison);

  UPDATE reconcile_result
  SET may_be_open = false
  WHERE may_be_open AND consumer = comparison ->> 'consumer' AND id NOT IN (SELECT id FROM reconcile_open);
$$;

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
      WHEN kind = 'event' AND (of_kind > 1 OR of_all = 1 OR value <> id) THEN event
      -- An input that starts with a prefix such as "key" could also be a complete key. Suggest the prefix in upper case, which removes the
      -- ambiguity, because prefixes ignore case and keys do not.
      WHEN value <> id THEN upper(kind) || ':' || value
      ELSE kind || ':' || value
    END || ' for ' || CASE
      WHEN kind = 'event' THEN format('the event with the event key %s (%s)', value, concat_ws(', source ', event, (outbox_origin(CAST(event AS uuid))).source))
      WHEN kind = 'key' THEN concat('the message with the key ', value, ' (event ' || event || ')')
      WHEN NOT EXISTS (SELECT FROM transactional_inbox_dead_letter AS l WHERE l.id = CAST(value AS bigint)) THEN 'a stored message that is gone'
      ELSE format('the stored message of %s (%s)', consumer, concat_ws(', event ', coalesce('key ' || key, 'no key'), nullif(event, key)))
    END, ', or ' ORDER BY kind DESC, value, event) || '.'
  FROM choice
$$;

CREATE OR REPLACE FUNCTION twinbox_read_in_any_source(topic text, its_consumer text, key_parts text, ids text[])
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE sql
STABLE
AS $$
  WITH spelling AS MATERIALIZED (
    SELECT given, value FROM twinbox_spellings(ids) WHERE kind = 'event' AND given !~ '^group-[0-9a-f]{1,12}$'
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
$$;

COMMENT ON FUNCTION twinbox_read_in_any_source(text,text,text,text[]) IS
  'Finds a topic''s events by their event keys, whatever their source, and even if their keys are no longer stored.';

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
  further AS MATERIALIZED (
    SELECT *
    FROM twinbox_read_in_any_source(topic, its_consumer, key_parts, ARRAY(
      SELECT unnest(ids) WHERE coalesce(CAST(nullif(current_setting('twinbox.any_source', true), '') AS boolean), source = '', true)
      EXCEPT
      -- The row that erase leaves for an id that it did not find is no match.
      SELECT given FROM reading
      WHERE is_known AND (kind <> 'stored' AND (SELECT message_id = '' AND outbox_origin(event) IS NULL FROM transactional_inbox_dead_letter WHERE id = stored)) IS NOT TRUE))
  ),
  known AS (
    SELECT *
    FROM reading
    -- erase also accepts the custom message key of a message that has not arrived, so that remains a possible meaning.
    WHERE CASE WHEN given NOT IN (SELECT given FROM further) THEN is_known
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
  'Returns every message or event that an id typed by an operator could mean. For example, 7 could be a stored message''s id, a message key or an event key. One match can have several rows, so use is_ambiguous to tell whether an id has several meanings. If its_consumer is NULL, only events are searched. With read_payloads, the topic''s payloads are searched for message keys too. An id without a match is tried in the topic''s other sources, unless a source is given. The setting twinbox.any_source overrides that.';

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

CREATE OR REPLACE FUNCTION twinbox_retire(its_name text, why text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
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
  ),
  tried AS (
    SELECT id, event, given, count(DISTINCT n) = count(DISTINCT n) FILTER (WHERE selected = event OR key = outbox_message_key(key_parts, event)) AS works
    FROM listed JOIN command USING (topic) LEFT JOIN reading USING (n, given)
    GROUP BY id, event, given
  )
  SELECT DISTINCT ON (id) id, CASE WHEN works THEN given ELSE CAST(event AS text) END FROM tried ORDER BY id, works DESC, length(given)
$$;

COMMENT ON FUNCTION twinbox_spell_keys(text,text,text,text,text[],text[]) IS
  'Returns what a listing shows for each event key, so that every command selects the listed event: the key, the key with a prefix, or the event''s id. Each of the ids is that of an event or a stored message.';

CREATE OR REPLACE VIEW call_rule AS
SELECT caution, state, string_to_array(allows, ' ') AS allows, kind IN ('untried', 'in doubt') AS is_in_doubt, repairs, advice, next_step
FROM (VALUES
  (1,  'none',                                   NULL,               'replay'),
  (2,  'none, untried',                          'untried',          'replay:error replay:id'),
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
  (14, 'unknown, in doubt, recent',              'in doubt',         'answer share start-over never-made waive make-all make replay:error'),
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
   'The calls of these messages had no effect. If the service gave a reason, the operation payload shows it. Fix the cause and replay the messages. If the service repeats its error for the old idempotency key, use a new one.',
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
