-- As in V12, but events that produce has checked are not checked again. R__roles.sql sets its final search path.
CREATE OR REPLACE FUNCTION pubsub_outbox_enqueue()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  refusal   text;
  has_nulls boolean;
BEGIN
  -- Should an invalid event get past this, Pub/Sub rejects it, and it ends as a dead event.
  IF current_setting('twinbox.checked', true) IS DISTINCT FROM 'on' THEN
    SELECT min(outbox_refusal(topic_name, payload, outbox_attributes(attributes), ordering_key)),
           bool_or(attributes <> outbox_attributes(attributes))
    INTO refusal, has_nulls
    FROM inserted;
  END IF;
  IF refusal IS NOT NULL THEN
    RAISE EXCEPTION 'Pub/Sub would reject this event: %', refusal USING ERRCODE = 'check_violation';
  END IF;
  IF has_nulls THEN
    -- Not a join. After many events at once, its plan would read the whole table for each single one.
    UPDATE pubsub_outbox
    SET attributes = outbox_attributes(attributes)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted WHERE attributes <> outbox_attributes(attributes)));
  END IF;
  IF current_setting('twinbox.trace', true) <> '' THEN
    -- Unless the event has a trace of its own, or would then exceed Pub/Sub's limits.
    UPDATE pubsub_outbox
    SET attributes = attributes || CAST(current_setting('twinbox.trace') AS jsonb)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted))
      AND attributes ->> 'traceparent' IS NULL
      AND outbox_refusal(topic_name, payload, attributes || CAST(current_setting('twinbox.trace') AS jsonb), ordering_key) IS NULL;
  END IF;
  INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key)
  SELECT seq, topic_name, ordering_key
  FROM inserted;
  RETURN NULL;
END
$$;
