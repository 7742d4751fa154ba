-- Records what a report of reconcile needs, the amounts for twinbox.produce.max-amount, and a hash of each published event's attributes.

-- pubsub_outbox_done comes last, because services wait for as long as it is locked.
SELECT twinbox_lock_with_retries(
  'ALTER VIEW reconcile_open RESET (security_barrier); LOCK reconcile_result, produce_allowance, produce_run, pubsub_outbox_done');

ALTER TABLE reconcile_result
  ADD COLUMN period jsonb,
  ADD COLUMN differing_amounts bigint,
  ADD COLUMN left_out jsonb NOT NULL DEFAULT '[]',
  ADD COLUMN stuck_since timestamptz,
  ADD COLUMN is_advisory boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN reconcile_result.period IS 'What the totals have covered, which is more than since and until if they do not filter by them. NULL if 0.12.0 or earlier has recorded the result.';
COMMENT ON COLUMN reconcile_result.differing_amounts IS 'How many amounts differ. A group has one for each column.';
COMMENT ON COLUMN reconcile_result.left_out IS 'The first amounts of the groups that were left out. They have the form of examples, and are removed with them.';
COMMENT ON COLUMN reconcile_result.stuck_since IS 'Set if a group was left out for the third night in a row. It is the time of the first night.';
COMMENT ON COLUMN reconcile_result.is_advisory IS 'True for a run by hand, where there are nightly or requested runs. It can raise an alarm, but ends none.';

CREATE TABLE reconcile_unequal (
  consumer   text COLLATE "C" NOT NULL,
  name       text COLLATE "C" NOT NULL,
  group_hash bigint NOT NULL,
  since      timestamptz NOT NULL DEFAULT now(),
  CONSTRAINT reconcile_unequal_pkey PRIMARY KEY (consumer, name, group_hash)
);
COMMENT ON TABLE reconcile_unequal IS 'The groups of a pair of totals that no nightly run has found equal since the given time.';

ALTER TABLE produce_allowance ADD COLUMN amount numeric;
COMMENT ON COLUMN produce_allowance.amount IS 'What their amounts may add up to, despite twinbox.produce.max-amount.';

ALTER TABLE produce_run ADD COLUMN amount numeric;
COMMENT ON COLUMN produce_run.amount IS 'For a backfill with twinbox.produce.max-amount: the sum of the absolute amounts of the new events that the run has found.';

ALTER TABLE pubsub_outbox_done ADD COLUMN attributes_hash bigint;
COMMENT ON COLUMN pubsub_outbox_done.attributes_hash IS 'See outbox_attributes_hash. NULL if the event was cancelled or erased, or if 0.12.0 or earlier has stored the row.';

DROP FUNCTION outbox_compare_payload(uuid, text, text, text, bytea);
DROP FUNCTION outbox_report_reuse(uuid, text, text, text, bytea, timestamptz, boolean, boolean);

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW reconcile_open RESET (security_barrier)');

CREATE OR REPLACE FUNCTION outbox_attributes_hash(attributes jsonb)
RETURNS bigint
LANGUAGE sql
IMMUTABLE
PARALLEL SAFE
RETURN CASE WHEN jsonb_typeof(attributes) = 'object' THEN jsonb_hash_extended(
  jsonb_strip_nulls(attributes) - ARRAY['traceparent', 'tracestate', 'baggage', 'outbox_doubt', 'outbox_doubt_ends', 'outbox_created_at'], 0) ELSE 0 END;

COMMENT ON FUNCTION outbox_attributes_hash(jsonb) IS
  'Returns a hash of the attributes that belong to an event''s content. Those of traces and of Twinbox may differ when it is emitted again.';

CREATE OR REPLACE FUNCTION outbox_compare_content(event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb)
RETURNS void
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
       produce_content_hash(substr(sha256(its_payload), 1, 16), outbox_attributes_hash(its_attributes), produce_known_attributes(event_id)) AS content
  WHERE known.hash <> content
  ON CONFLICT ON CONSTRAINT produce_changed_pkey
  DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = NULL, last_seen_at = now(), times_seen = changed.times_seen + 1;
  IF FOUND THEN
    RAISE WARNING 'Event % already exists with another payload or other attributes. The new ones are not emitted.', event_id
      USING HINT = 'An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. produce_changed lists this event.';
  END IF;
END
$$;

COMMENT ON FUNCTION outbox_compare_content(uuid,text,text,text,bytea,jsonb) IS
  'Warns, and adds a row to produce_changed, if an existing event is emitted again with another payload or other attributes. Neither is published.';

CREATE OR REPLACE FUNCTION outbox_discard(ids uuid[], reason text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SET plan_cache_mode TO force_custom_plan
SECURITY DEFINER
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

CREATE OR REPLACE FUNCTION outbox_move_due(topic text)
RETURNS boolean
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
SET lock_timeout TO '50ms'
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
SET enable_sort TO off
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

CREATE OR REPLACE FUNCTION outbox_put(
  topic        text,
  payload      bytea,
  attributes   jsonb DEFAULT '{}',
  ordering_key text DEFAULT NULL,
  event_key    text DEFAULT NULL,
  source       text DEFAULT 'service')
RETURNS uuid
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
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

CREATE OR REPLACE FUNCTION outbox_report_reuse(
  event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb, due_at timestamptz, is_later boolean, is_in_doubt boolean)
RETURNS void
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

COMMENT ON FUNCTION outbox_report_reuse(uuid,text,text,text,bytea,jsonb,timestamp with time zone,boolean,boolean) IS
  'Warns that a new event is ignored because its event key has already been used. Exact duplicates from a retry or a database restore are expected, and cause no warning.';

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

CREATE OR REPLACE FUNCTION produce_allow(its_topic text, its_source text, its_events bigint, its_amount numeric, reason text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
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

COMMENT ON FUNCTION produce_allow(text,text,bigint,numeric,text) IS
  'Lets the next run of a source exceed twinbox.produce.max-events up to the given number, and twinbox.produce.max-amount up to the given amount. Each reason allows one run, so that a repeated command lets no rows through that nobody has seen.';

CREATE OR REPLACE FUNCTION produce_allow(its_topic text, its_source text, its_events bigint, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT produce_allow(its_topic, its_source, its_events, NULL, reason)
$$;

COMMENT ON FUNCTION produce_allow(text,text,bigint,text) IS
  'Allows a number of events, and no amount.';

CREATE OR REPLACE FUNCTION produce_changed_summary()
RETURNS TABLE (topic_name text, source text, count bigint, last_seen_at timestamptz, advice text)
LANGUAGE sql
STABLE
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

CREATE OR REPLACE FUNCTION produce_content_hash(payload_hash bytea, attributes_hash bigint, known_attributes bigint)
RETURNS bytea
LANGUAGE sql
IMMUTABLE
PARALLEL SAFE
RETURN CASE WHEN attributes_hash <> known_attributes THEN payload_hash || int8send(attributes_hash) ELSE payload_hash END;

COMMENT ON FUNCTION produce_content_hash(bytea,bigint,bigint) IS
  'Returns the hash of a row''s payload, extended if its attributes are not those of its event. A row has changed if this is not the event''s hash.';

CREATE OR REPLACE FUNCTION produce_known_attributes(event uuid)
RETURNS bigint
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  RETURN coalesce((SELECT attributes_hash FROM pubsub_outbox_done WHERE id = event),
                  (SELECT outbox_attributes_hash(attributes) FROM pubsub_outbox WHERE id = event),
                  (SELECT outbox_attributes_hash(attributes) FROM pubsub_outbox_scheduled WHERE id = event));
END
$$;

COMMENT ON FUNCTION produce_known_attributes(uuid) IS
  'Returns the hash of the attributes with which an event was first emitted or scheduled, or NULL if they are unknown.';

CREATE OR REPLACE FUNCTION reconcile_describe(amounts jsonb)
RETURNS text
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT string_agg(concat_ws(' ',
           (SELECT string_agg(coalesce(value, 'NULL'), ' ') FROM jsonb_each_text(nullif(a -> 'group', 'null'))), a ->> 'column',
           CASE WHEN CAST(expected AS numeric) = CAST(a ->> 'postgres' AS numeric) THEN a ->> 'postgres'
                ELSE format('%s %s, %s in PostgreSQL', coalesce(expected, 'none'), CASE WHEN a -> 'expected' IS NULL THEN 'in BigQuery' ELSE 'expected' END,
                            coalesce(a ->> 'postgres', 'none')) END), '; ' ORDER BY n)
  FROM jsonb_array_elements(amounts) WITH ORDINALITY AS amount (a, n), coalesce(a ->> 'bigquery', a ->> 'expected') AS expected
$$;

COMMENT ON FUNCTION reconcile_describe(jsonb) IS
  'Formats a JSON array of compared amounts from the table reconcile_result as one line.';

CREATE OR REPLACE FUNCTION reconcile_describe_first(amounts jsonb)
RETURNS text
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT reconcile_describe(jsonb_path_query_array(amounts, '$[0 to 4]')) || CASE WHEN jsonb_array_length(amounts) > 5 THEN '; and more' ELSE '' END
$$;

COMMENT ON FUNCTION reconcile_describe_first(jsonb) IS
  'Formats the first five of a result''s differences as one line, and says if there are more.';

CREATE OR REPLACE FUNCTION reconcile_record(comparison jsonb)
RETURNS void
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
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

CREATE OR REPLACE FUNCTION reconcile_remember(r reconcile_result, hashes bigint[])
RETURNS void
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

COMMENT ON FUNCTION reconcile_remember(reconcile_result,bigint[]) IS
  'Remembers which groups a comparison has not found equal, so that a later one notices a group that stays left out.';

CREATE OR REPLACE FUNCTION reconcile_report(its_id bigint)
RETURNS json
LANGUAGE sql
STABLE
STRICT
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

COMMENT ON FUNCTION reconcile_report(bigint) IS
  'Returns a row of reconcile_result as the data of its report. Amounts are strings, because many JSON parsers would round a number.';

CREATE OR REPLACE FUNCTION reconcile_status()
RETURNS TABLE (consumer text, name text, state text, verdict bigint, latest bigint, balanced_at timestamptz, unconfirmed_since timestamptz)
LANGUAGE sql
STABLE
SECURITY DEFINER
SET search_path FROM CURRENT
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

CREATE OR REPLACE VIEW reconcile_open AS
SELECT id, consumer, name, checked_at, since, first_lost_at
FROM reconcile_result AS d
WHERE may_be_open AND accepted_at IS NULL AND (result = 'different' OR result = 'failed' AND findings IS NOT NULL)
  AND NOT EXISTS (SELECT FROM reconcile_result
                  WHERE consumer = d.consumer AND name = d.name AND checked_at > d.checked_at AND NOT is_advisory
                    AND (result = 'balanced' OR result = d.result AND accepted_at IS NOT NULL
                         -- If the totals are empty despite events, only a nightly run counts, because it raises an alarm of its own.
                         OR CASE name WHEN '' THEN is_excused ELSE result = 'nothing compared' AND (is_excused OR scheduled AND NOT is_excused) END)
                    AND unsettled = 0 AND since <= greatest(d.since, origin)
                    -- A stored result without is_excused has not looked for all faults of events, so it does not resolve them.
                    AND CASE name WHEN '' THEN is_excused IS NOT NULL ELSE until >= d.until END
                  OFFSET 0);
