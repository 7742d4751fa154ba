-- Faults stay open until they are repaired or accepted, and consumers and queries can be retired. Earlier versions ignore the new columns.
SELECT twinbox_lock_with_retries('LOCK reconcile_result, produce_reject, transactional_inbox_consumer, twinbox_process');

ALTER TABLE reconcile_result
  ADD COLUMN findings text[],
  ADD COLUMN first_lost_at timestamptz,
  ADD COLUMN is_excused boolean,
  ADD COLUMN may_be_open boolean NOT NULL DEFAULT true;
COMMENT ON COLUMN reconcile_result.findings IS 'Hashes of what is wrong, by which a later run recognises what an operator has accepted.';
COMMENT ON COLUMN reconcile_result.first_lost_at IS 'When the oldest lost event was published.';
COMMENT ON COLUMN reconcile_result.is_excused IS 'Whether the lack of a verdict is no reason for an alarm, for example because nothing was due yet. NULL if 0.9.0 or earlier has recorded the result.';
COMMENT ON COLUMN reconcile_result.may_be_open IS 'False once the result is known not to be in reconcile_open, so that the view need not read it again.';

UPDATE reconcile_result SET may_be_open = false WHERE id NOT IN (SELECT id FROM reconcile_open);

CREATE INDEX reconcile_result_open ON reconcile_result (consumer, name) WHERE may_be_open;
CREATE INDEX reconcile_result_balanced ON reconcile_result (consumer, name, checked_at) WHERE result = 'balanced';
CREATE INDEX reconcile_result_confirmed ON reconcile_result (consumer, name, checked_at)
  WHERE scheduled AND (result = 'balanced' OR is_excused OR accepted_at IS NOT NULL);

ALTER TABLE produce_reject ADD COLUMN watermark timestamptz;

ALTER TABLE transactional_inbox_consumer ADD COLUMN receives_all boolean NOT NULL DEFAULT true;
COMMENT ON COLUMN transactional_inbox_consumer.receives_all IS 'Whether it should receive every event that this outbox publishes for its topic.';

ALTER TABLE twinbox_process ADD COLUMN stopped_routes text[] NOT NULL DEFAULT '{}', ADD COLUMN stopped_at timestamptz;
COMMENT ON COLUMN twinbox_process.stopped_routes IS 'The routes that somebody has stopped or suspended through JMX.';

CREATE TABLE twinbox_retirement (
  part       text NOT NULL,
  name       text COLLATE "C" NOT NULL,
  retired_at timestamptz NOT NULL DEFAULT now(),
  retention  interval NOT NULL DEFAULT '31 days',
  CONSTRAINT twinbox_retirement_pkey PRIMARY KEY (part, name)
);
COMMENT ON TABLE twinbox_retirement IS 'When a consumer or a query was last retired. The view twinbox_part says whether it has returned since.';
COMMENT ON COLUMN twinbox_retirement.retention IS 'How long the consumer''s discarded messages are kept.';

-- Operators of earlier versions removed a consumer from the overview by deleting its row from twinbox_retention.
INSERT INTO twinbox_retirement (part, name)
SELECT 'consume', consumer
FROM transactional_inbox_consumer
WHERE seen_at < (SELECT active_at FROM twinbox_database) - interval '1 day' AND consumer NOT IN (SELECT consumer FROM twinbox_retention)
  AND consumer NOT IN (SELECT consumer FROM transactional_inbox_dead_letter WHERE discarded_at IS NULL);

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW reconcile_open RESET (security_barrier)');

CREATE OR REPLACE FUNCTION inbox_not_received(topic text, consumers text[])
RETURNS TABLE (consumer text, events bigint, since timestamptz)
LANGUAGE sql
STABLE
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

COMMENT ON FUNCTION inbox_not_received(text,text[]) IS
  'Estimates each consumer''s backlog, which the database does not know, by checking which of the topic''s newest 1,000 events have arrived. It looks back two nights, after which `reconcile` has reported what is lost.';

CREATE OR REPLACE FUNCTION reconcile_accept(its_consumer text, its_name text, why text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH accepted AS (
    UPDATE reconcile_result
    SET accepted_at = now()
    WHERE id IN (SELECT id FROM reconcile_open WHERE consumer = its_consumer AND name = its_name)
       OR id IN (SELECT latest FROM reconcile_status() WHERE consumer = its_consumer AND name = its_name) AND findings IS NOT NULL AND accepted_at IS NULL
    RETURNING format('%s/%s from %s until %s', consumer, name, since, until) AS difference
  )
  SELECT twinbox_audit_add('reconcile_accept', why, array_agg(difference))
  FROM accepted
$$;

COMMENT ON FUNCTION reconcile_accept(text,text,text) IS
  'Records that an operator accepts what `reconcile` has found in a pair of totals or, with an empty name, in a folder''s events. Nothing is corrected.';

CREATE OR REPLACE FUNCTION reconcile_expect(its_consumer text, names text[], nightly boolean)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  INSERT INTO reconcile_pair AS p (consumer, name, scheduled_since, removed_at)
  SELECT its_consumer, name, CASE WHEN nightly AND bool_or(is_there) THEN now() END, CASE WHEN NOT bool_or(is_there) THEN now() END
  FROM (SELECT unnest(CASE WHEN nightly AND names = '{}' THEN '{""}' ELSE names END), true
        UNION SELECT name, false FROM reconcile_pair WHERE consumer = its_consumer
        UNION SELECT name, false FROM reconcile_result WHERE consumer = its_consumer) AS known (name, is_there)
  GROUP BY name
  ORDER BY name
  ON CONFLICT ON CONSTRAINT reconcile_pair_pkey
  DO UPDATE SET scheduled_since = CASE WHEN excluded.scheduled_since IS NOT NULL
                                       THEN coalesce(CASE WHEN p.removed_at IS NULL THEN p.scheduled_since END, now()) END,
                -- The empty name stands for the folder's events, which a nightly run also checks if there are totals.
                removed_at = CASE WHEN p.name = '' AND nightly AND names <> '{}' THEN p.removed_at ELSE excluded.removed_at END
$$;

CREATE OR REPLACE FUNCTION reconcile_is_accepted(its_consumer text, its_name text, its_findings text[])
RETURNS boolean
LANGUAGE sql
STABLE
STRICT
AS $$
  SELECT its_findings <@ ARRAY(SELECT DISTINCT unnest(findings) FROM reconcile_result WHERE consumer = its_consumer AND name = its_name AND accepted_at IS NOT NULL)
$$;

COMMENT ON FUNCTION reconcile_is_accepted(text,text,text[]) IS
  'Returns whether an operator has accepted all of these findings.';

CREATE OR REPLACE FUNCTION reconcile_not_received(its_topic text, its_consumer text, key_parts text, since timestamptz, until timestamptz)
RETURNS SETOF uuid
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT id
  FROM (SELECT id, inbox_message_key(key_parts, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', id) AS json), d.message_id)
        FROM pubsub_outbox_done AS d
        JOIN pubsub_outbox AS o USING (id)
        WHERE d.topic_name = its_topic AND d.message_id IS NOT NULL AND d.done_at >= since AND d.done_at < until
        OFFSET 0) AS event (id, key)
  WHERE key IS NOT NULL AND NOT inbox_knows(its_consumer, key)
$$;

COMMENT ON FUNCTION reconcile_not_received(text,text,text,timestamp with time zone,timestamp with time zone) IS
  'Returns the published events that a consumer with a custom message key has not received. It cannot tell for events whose payload was deleted.';

CREATE OR REPLACE FUNCTION reconcile_record(comparison jsonb)
RETURNS void
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, unsettled,
     findings, first_lost_at, is_excused, accepted_at)
  SELECT topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, coalesce(unsettled, 0),
         findings, first_lost_at, is_excused, CASE WHEN reconcile_is_accepted(consumer, name, findings) THEN now() END
  FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison);

  UPDATE reconcile_result
  SET may_be_open = false
  WHERE may_be_open AND consumer = comparison ->> 'consumer' AND id NOT IN (SELECT id FROM reconcile_open);
$$;

COMMENT ON FUNCTION reconcile_record(jsonb) IS
  'Adds a row to reconcile_result. The row counts as accepted if an operator has accepted the same findings before.';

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
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result WHERE consumer = p.consumer AND name = p.name AND (scheduled OR result IN ('balanced', 'different') OR name = '')
                     ORDER BY checked_at DESC LIMIT 1) AS counted ON true
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result WHERE consumer = p.consumer AND name = p.name AND result = 'balanced'
                     ORDER BY checked_at DESC LIMIT 1) AS balanced ON true
  CROSS JOIN LATERAL (SELECT max(checked_at) FROM reconcile_result
                      WHERE consumer = p.consumer AND name = p.name AND scheduled AND (result = 'balanced' OR is_excused OR accepted_at IS NOT NULL)) AS confirmed (at)
  LEFT JOIN (SELECT DISTINCT ON (consumer, name) * FROM reconcile_open ORDER BY consumer, name, checked_at DESC) AS open ON (open.consumer, open.name) = (p.consumer, p.name)
  CROSS JOIN LATERAL (SELECT CASE WHEN p.scheduled_since IS NOT NULL THEN greatest(p.scheduled_since, confirmed.at) END) AS unconfirmed (since)
  WHERE p.removed_at IS NULL OR latest.checked_at > p.removed_at OR p.name = '' AND open.id IS NOT NULL
$$;

COMMENT ON FUNCTION reconcile_status() IS
  'Returns the state of each comparison of totals that `reconcile` makes, such as ''different'' or ''overdue''. "verdict" is the id of the newest result that is unresolved. If there is none, it is the id of the newest result whose totals matched.';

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
  ELSIF new.action IN ('pause', 'resume', 'retire', 'stop_route', 'start_route') THEN
    new.name := substring(new.ids[1] FROM ' (.*)');
  ELSE
    new.name := coalesce((SELECT topic_name FROM pubsub_outbox WHERE id = twinbox_uuid(new.ids[1])),
                         (SELECT topic_name FROM pubsub_outbox_done WHERE id = twinbox_uuid(new.ids[1])));
  END IF;
  RETURN new;
END
$$;

CREATE OR REPLACE FUNCTION twinbox_report_routes(its_process uuid, stopped text[], login text)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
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

COMMENT ON FUNCTION twinbox_report_routes(uuid,text[],text) IS
  'Records which routes of a process somebody has stopped through JMX, and adds each change to the audit trail.';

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
      THEN 'it has stored messages. Deploy it again until it has applied them, or give them up with inbox-discard. The command failures lists those that have failed'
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

COMMENT ON FUNCTION twinbox_retire(text,text) IS
  'Stops watching a consumer, or a query named TOPIC/SOURCE, until it runs again. Inbox keys, names and watermarks stay, so a return repeats nothing.';

CREATE OR REPLACE VIEW reconcile_open AS
SELECT id, consumer, name, checked_at, since, first_lost_at
FROM reconcile_result AS d
WHERE may_be_open AND accepted_at IS NULL AND (result = 'different' OR result = 'failed' AND findings IS NOT NULL)
  AND NOT EXISTS (SELECT FROM reconcile_result
                  WHERE consumer = d.consumer AND name = d.name AND checked_at > d.checked_at
                    AND (result = 'balanced' OR result = d.result AND accepted_at IS NOT NULL OR CASE name WHEN '' THEN is_excused ELSE result = 'nothing compared' AND is_excused IS NOT NULL END)
                    AND unsettled = 0 AND since <= greatest(d.since, origin)
                    -- Earlier versions do not know all faults of events, so their results do not resolve them.
                    AND CASE name WHEN '' THEN is_excused IS NOT NULL ELSE until >= d.until END
                  OFFSET 0);

COMMENT ON VIEW reconcile_open IS
  'The unresolved differences in totals that `reconcile` has found and, under the empty name, the events that need a repair. They are resolved once an operator accepts them, or a later run covers their time range and finds nothing else than what was accepted.';

CREATE OR REPLACE VIEW twinbox_part AS
SELECT part, name, seen_at, is_retired, is_silent AND NOT is_retired AS is_missing
FROM (SELECT 'consume', consumer, greatest(seen_at, (SELECT max(seen_at) FROM twinbox_process WHERE part = 'consume' AND name = consumer)),
             (seen_at > now() - interval '1 minute') IS NOT TRUE, consumer IN (SELECT consumer FROM twinbox_retention)
      FROM (SELECT used_by FROM twinbox_name WHERE setting = 'topic.name' UNION SELECT consumer FROM twinbox_retention) AS known (consumer)
      LEFT JOIN transactional_inbox_consumer USING (consumer)
      WHERE consumer <> ''
      UNION ALL
      SELECT 'produce', topic || '/' || source, greatest(max(seen_at), (SELECT max(started_at) FROM produce_run WHERE (topic_name, source) = (topic, known.source))),
             -- The maintain process that expects a query's nightly reconcile also reports its schedule every minute.
             (max(seen_at) < now() - interval '5 minutes') IS TRUE
               AND EXISTS (SELECT FROM reconcile_pair WHERE consumer = topic || '/' || source AND scheduled_since IS NOT NULL), false
      FROM (SELECT name, source, seen_at FROM twinbox_tick WHERE job = 'produce'
            UNION ALL SELECT topic_name, source, NULL FROM produce_watermark) AS known (topic, source, seen_at)
      GROUP BY topic, source) AS known (part, name, seen_at, is_silent, is_maintained)
LEFT JOIN twinbox_retirement USING (part, name)
CROSS JOIN coalesce(retired_at >= coalesce(seen_at, retired_at) AND NOT is_maintained, false) AS is_retired;

COMMENT ON VIEW twinbox_part IS
  'Lists the consumers and the queries that this database knows, and when each last showed a sign of life. A query''s name is TOPIC/SOURCE. Any sign of life ends a retirement.';

CREATE OR REPLACE FUNCTION reconcile_is_quiet()
RETURNS boolean
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT NOT EXISTS (TABLE twinbox_pause) AND NOT EXISTS (
    SELECT
    FROM (SELECT DISTINCT value FROM twinbox_name WHERE setting = 'topic.name') AS topic (name),
         twinbox_consumers(topic.name, '', NULL) AS c,
         reconcile_unapplied(topic.name, c.consumer, coalesce(c.key_parts, 'attributes.outbox_id'))
    WHERE NOT stuck AND c.consumer NOT IN (SELECT name FROM twinbox_part WHERE part = 'consume' AND is_retired))
$$;
