-- Drops the functions and triggers that served only the scripts and processes of 0.10.0 and earlier.

SELECT twinbox_lock_with_retries(
  'ALTER VIEW twinbox_pause_status RESET (security_barrier); LOCK transactional_inbox_consumer, transactional_inbox_dead_letter');

DROP TRIGGER transactional_inbox_consumer_note_old_process ON transactional_inbox_consumer;
DROP TRIGGER transactional_inbox_dead_letter_read_old_error ON transactional_inbox_dead_letter;

COMMENT ON COLUMN transactional_inbox_consumer.new_seen_at IS 'Unused. It has to stay while 0.11.0 may run, which writes it.';
COMMENT ON COLUMN transactional_inbox_consumer.old_seen_at IS 'Unused. Drop it together with new_seen_at.';

DO $$
DECLARE
  dependents text;
BEGIN
  DROP FUNCTION
    call_settle(bigint[], boolean, text),
    inbox_assign_key(bigint, text, text, text),
    inbox_dead(text, text, interval, int),
    inbox_discard_ids(bigint[], text, text),
    inbox_find(text, text, text, text),
    inbox_key_is_free(text, text),
    inbox_note_old_process(),
    inbox_read_old_error(),
    inbox_replay(text, text, text, interval, int, text),
    inbox_replay_ids(bigint[], text, text),
    inbox_restore_calls(text, timestamptz, boolean, interval, text),
    outbox_dead(text, text, interval, int),
    outbox_discard(text, text, text, interval, int, text),
    outbox_discard_ids(uuid[], text, text),
    outbox_id_of(text, text, text),
    outbox_put_accept_maps(),
    outbox_replay(text, text, text, interval, int, int, timestamptz, text),
    outbox_replay_ids(uuid[], text, int, text),
    outbox_republish(text, timestamptz, timestamptz, text, int, int, timestamptz, text),
    outbox_republish_ids(uuid[], text, int, text),
    produce_watermark_set(text, text, text, text, text, text),
    twinbox_erase(text, text, text[], text),
    twinbox_repairs(text, text, text, boolean, boolean, boolean);
EXCEPTION WHEN dependent_objects_still_exist THEN
  -- PostgreSQL names the objects only in the error's detail, which Twinbox does not log.
  GET STACKED DIAGNOSTICS dependents = PG_EXCEPTION_DETAIL;
  RAISE EXCEPTION 'This version removes SQL functions that your own database objects use: %. Change these objects to use a view or a function of docs/sql.md, or drop them. Then migrate again.',
    replace(dependents, E'\n', '; ')
    USING ERRCODE = 'dependent_objects_still_exist';
END
$$;

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW twinbox_pause_status RESET (security_barrier)');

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

CREATE OR REPLACE VIEW twinbox_pause_status AS
SELECT part, name, paused_at, who, reason,
       (SELECT count(*) FROM twinbox_process AS r WHERE r.confirmed = p.id AND seen_at > now() - interval '1 minute') AS confirmed,
       (SELECT string_agg(process, ', ' ORDER BY process)
        FROM (SELECT process || CASE WHEN seen_at < now() - interval '15 seconds' THEN ' (does not respond)' ELSE '' END
              FROM twinbox_process AS r
              WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id AND seen_at > now() - interval '1 minute') AS running (process)) AS still_running,
       (SELECT count(*) FROM twinbox_process AS r
        WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id
          AND seen_at > now() - interval '1 minute' AND seen_at < now() - interval '15 seconds') AS not_responding
FROM twinbox_pause AS p;
