-- A pause is a row, so it holds for all processes and through restarts. Each process confirms it in a row of its own.

CREATE TABLE twinbox_pause (
  part      text NOT NULL CONSTRAINT twinbox_pause_part CHECK (part IN ('consume', 'dispatch', 'produce')),
  name      text NOT NULL,
  id        uuid NOT NULL DEFAULT gen_random_uuid(),
  paused_at timestamptz NOT NULL DEFAULT now(),
  who       text NOT NULL DEFAULT concat_ws('/', session_user, nullif(current_setting('application_name'), '')),
  reason    text NOT NULL,
  CONSTRAINT twinbox_pause_pkey PRIMARY KEY (part, name)
);

COMMENT ON TABLE twinbox_pause IS 'What is paused. The name is that of the consumer for consume, and that of the topic for dispatch and produce.';

CREATE TABLE twinbox_process (
  id        uuid CONSTRAINT twinbox_process_pkey PRIMARY KEY,
  part      text NOT NULL,
  name      text NOT NULL,
  process   text NOT NULL,
  seen_at   timestamptz NOT NULL DEFAULT now(),
  confirmed uuid
);

COMMENT ON TABLE twinbox_process IS 'The processes that can be paused. Each renews its row every 5 seconds, and begins no work if it has not for 15.';
COMMENT ON COLUMN twinbox_process.confirmed IS 'The pause for which the process has finished all its work.';

ALTER TABLE transactional_inbox_consumer ADD new_seen_at timestamptz, ADD old_seen_at timestamptz;

COMMENT ON COLUMN transactional_inbox_consumer.new_seen_at IS 'As seen_at, but only processes that can be paused set it.';
COMMENT ON COLUMN transactional_inbox_consumer.old_seen_at IS 'When a process of 0.5.0 or earlier, which ignores a pause, was last seen.';

CREATE FUNCTION inbox_note_old_process()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  new.old_seen_at := new.seen_at;
  RETURN new;
END
$$;

CREATE TRIGGER transactional_inbox_consumer_note_old_process
BEFORE INSERT OR UPDATE ON transactional_inbox_consumer
FOR EACH ROW
WHEN (new.new_seen_at IS DISTINCT FROM new.seen_at)
EXECUTE FUNCTION inbox_note_old_process();

UPDATE transactional_inbox_consumer SET old_seen_at = seen_at;

CREATE VIEW twinbox_pause_status AS
SELECT part, name, paused_at, who, reason,
       (SELECT count(*) FROM twinbox_process AS r WHERE r.confirmed = p.id AND seen_at > now() - interval '1 minute') AS confirmed,
       (SELECT string_agg(process, ', ' ORDER BY process)
        FROM (SELECT process || CASE WHEN seen_at < now() - interval '15 seconds' THEN ' (does not respond)' ELSE '' END
              FROM twinbox_process AS r
              WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id AND seen_at > now() - interval '1 minute'
              UNION ALL
              SELECT 'a process of 0.5.0 or earlier, which cannot be paused'
              FROM transactional_inbox_consumer
              WHERE p.part = 'consume' AND consumer = p.name AND old_seen_at > now() - interval '1 minute') AS running (process)) AS still_running
FROM twinbox_pause AS p;

COMMENT ON VIEW twinbox_pause_status IS
  'Each pause, with how many processes have confirmed it, and those that have not. One that has been silent for a minute counts as ended.';

CREATE FUNCTION twinbox_pause_name(part text, name text, topic text, consumer text)
RETURNS text
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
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
    RAISE EXCEPTION '% belongs to a topic. Run this in the topic''s folder, without a name', part USING ERRCODE = 'invalid_parameter_value';
  ELSIF part = 'consume' AND NOT coalesce(name, own, '') = ANY (known) THEN
    RAISE EXCEPTION '%. Run this in the consumer''s folder, or add --name with one of these: %',
      coalesce(name || ' is not known as a consumer of this topic', 'No consumer is selected'), coalesce(nullif(array_to_string(known, ', '), ''), 'none')
      USING ERRCODE = 'invalid_parameter_value';
  END IF;
  RETURN coalesce(name, own);
END
$$;

COMMENT ON FUNCTION twinbox_pause_name(text, text, text, text) IS
  'Returns the name that an operator means. A misspelled one is an error, because it would pause nothing.';

CREATE FUNCTION twinbox_pause(its_part text, its_name text, why text)
RETURNS SETOF twinbox_pause_status
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  INSERT INTO twinbox_pause (part, name, reason)
  VALUES (its_part, its_name, coalesce(btrim(why), ''))
  ON CONFLICT ON CONSTRAINT twinbox_pause_pkey DO NOTHING;
  PERFORM twinbox_audit_add('pause', why, CASE WHEN FOUND THEN ARRAY[its_part || ' ' || its_name] END);
  RETURN QUERY SELECT * FROM twinbox_pause_status WHERE (part, name) = (its_part, its_name);
END
$$;

COMMENT ON FUNCTION twinbox_pause(text, text, text) IS 'Pauses consume for a consumer, or dispatch or produce for a topic. An earlier pause stays as it is.';

CREATE FUNCTION twinbox_resume(its_part text, its_name text, why text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH resumed AS (
    DELETE FROM twinbox_pause WHERE (part, name) = (its_part, its_name) RETURNING part || ' ' || name AS id
  )
  SELECT twinbox_audit_add('resume', why, array_agg(id))
  FROM resumed
$$;

COMMENT ON FUNCTION twinbox_resume(text, text, text) IS 'Ends a pause. Returns 0 if there was none.';

CREATE FUNCTION twinbox_hold_pause(consumer text)
RETURNS SETOF twinbox_pause_status
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  SELECT FROM twinbox_pause WHERE (part, name) = ('consume', consumer) FOR SHARE;
  SELECT * FROM twinbox_pause_status WHERE (part, name) = ('consume', consumer);
$$;

COMMENT ON FUNCTION twinbox_hold_pause(text) IS 'Returns the consumer''s pause, and makes twinbox_resume wait until this transaction has ended.';

-- As in V20, but for pauses, whose id is the part and the name.
CREATE OR REPLACE FUNCTION twinbox_audit_describe()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  IF new.action IN ('inbox_replay', 'inbox_discard', 'call_answer', 'call_repeat', 'call_never_made') THEN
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
