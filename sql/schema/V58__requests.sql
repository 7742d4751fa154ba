-- Requests for a run of produce or reconcile. Earlier versions neither make nor take them.

ALTER TABLE twinbox_process ADD COLUMN jobs jsonb;

COMMENT ON COLUMN twinbox_process.jobs IS 'The jobs that a service runs on request. Only one row of each instance has them.';

CREATE TABLE twinbox_request (
  audit_id   bigint NOT NULL,
  job        text COLLATE "C" NOT NULL,
  name       text COLLATE "C" NOT NULL,
  expires_at timestamptz NOT NULL DEFAULT now() + interval '10 minutes',
  run_id     uuid,
  outcome    text,
  summary    text,
  CONSTRAINT twinbox_request_pkey PRIMARY KEY (audit_id, name)
);

CREATE INDEX twinbox_request_open ON twinbox_request (expires_at) WHERE outcome IS NULL;

COMMENT ON TABLE twinbox_request IS 'A requested run for a consumer, or for a query (TOPIC/SOURCE). It takes the lease in twinbox_tick.';
COMMENT ON COLUMN twinbox_request.expires_at IS 'When a waiting request lapses, or when the run that has taken it counts as interrupted.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION twinbox_allow_emit(grantee text)
RETURNS void
LANGUAGE plpgsql
SET search_path FROM CURRENT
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

COMMENT ON FUNCTION twinbox_allow_emit(text) IS
  'Lets a database user emit, schedule and cancel events without the role twinbox_emit. Call it as the owner of Twinbox''s tables.';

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
  ELSIF new.action IN ('pause', 'resume', 'retire', 'request_run', 'stop_route', 'start_route') THEN
    new.name := substring(new.ids[1] FROM ' (.*)');
  ELSE
    new.name := coalesce((SELECT topic_name FROM pubsub_outbox WHERE id = twinbox_uuid(new.ids[1])),
                         (SELECT topic_name FROM pubsub_outbox_done WHERE id = twinbox_uuid(new.ids[1])));
  END IF;
  RETURN new;
END
$$;

CREATE OR REPLACE FUNCTION twinbox_pause(its_part text, its_name text, why text)
RETURNS SETOF twinbox_pause_status
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  INSERT INTO twinbox_pause (part, name, reason)
  VALUES (its_part, its_name, coalesce(btrim(why), ''))
  ON CONFLICT ON CONSTRAINT twinbox_pause_pkey DO NOTHING;
  PERFORM twinbox_audit_add('pause', why, CASE WHEN FOUND THEN ARRAY[its_part || ' ' || its_name] END);
  -- Cancel waiting requests, because nobody expects a query to run when the pause ends.
  UPDATE twinbox_request
  SET outcome = 'cancelled', summary = 'A pause began before the run, so nothing was run.'
  WHERE CASE its_part WHEN 'produce' THEN starts_with(name, its_name || '/') WHEN 'consume' THEN name = its_name END
    AND run_id IS NULL AND outcome IS NULL AND expires_at > now();
  RETURN QUERY SELECT * FROM twinbox_pause_status WHERE (part, name) = (its_part, its_name);
END
$$;

CREATE OR REPLACE FUNCTION twinbox_request_run(its_job text, its_name text, reason text)
RETURNS text
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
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
               format('Start twinbox serve of version 0.10.0 or newer, and check its --without. Without serve, use the command %s.', its_job));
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

COMMENT ON FUNCTION twinbox_request_run(text,text,text) IS
  'Asks a running service to run produce or reconcile for a topic, a consumer or a query (TOPIC/SOURCE). Returns the names that it will run for.';

CREATE OR REPLACE VIEW twinbox_served AS
SELECT DISTINCT served.job, served.topic, served.name
FROM twinbox_process
CROSS JOIN jsonb_to_recordset(jobs) AS served (job text, topic text, name text)
WHERE seen_at > now() - interval '30 seconds';

COMMENT ON VIEW twinbox_served IS
  'Lists the jobs that a running service would run on request. A job''s name is that of a consumer, or TOPIC/SOURCE for a query.';
