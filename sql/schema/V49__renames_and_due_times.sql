-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION outbox_count_unpublished(topic text)
RETURNS bigint
LANGUAGE sql
STABLE
AS $$
  SELECT (SELECT count(*) FROM pubsub_outbox_scheduled WHERE topic_name = topic) + (SELECT count(*) FROM pubsub_outbox_queue WHERE topic_name = topic)
$$;

COMMENT ON FUNCTION outbox_count_unpublished(text) IS
  'Counts the events of a topic that are scheduled, queued or dead.';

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
  -- rehearse, which never commits, sets this to see events that the handler has scheduled before.
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key || coalesce(current_setting('twinbox.rehearsal', true), ''));
  doubt    CONSTANT jsonb := coalesce(nullif(current_setting('twinbox.doubt', true), ''), '{}');
  refusal  CONSTANT text := CASE
    WHEN coalesce(btrim(event_key), '') = '' THEN 'A scheduled event needs an event_key, such as ''INV-7/reminder-1''.'
    WHEN isfinite(due_at) IS NOT TRUE THEN 'A scheduled event needs a time, such as due_at => now() + interval ''3 days''.'
    WHEN due_at > now() + interval '100 years' THEN 'due_at is more than 100 years away. Were milliseconds taken for seconds?'
    WHEN event_id IS NULL OR btrim(source) = '' THEN 'The topic and the source must not be NULL or blank.'
    ELSE 'Pub/Sub would reject this event: ' || outbox_refusal(topic, payload, outbox_attributes(attributes), ordering_key)
  END;
BEGIN
  IF refusal IS NOT NULL THEN
    RAISE EXCEPTION '%', refusal USING ERRCODE = 'check_violation';
  ELSIF due_at < '2000-01-01Z' THEN
    RAISE WARNING 'Event % is due at once, because its due_at is %.', event_id, due_at
      USING HINT = 'Check whether the time comes from a field that is not set. Convert Unix seconds with to_timestamp(seconds).';
  END IF;
  -- Reading pubsub_outbox would make serializable transactions fail each other, so outbox_move_due looks there.
  INSERT INTO pubsub_outbox_scheduled (id, topic_name, source, event_key, payload, attributes, ordering_key, due_at)
  SELECT event_id, topic, source, event_key, payload, outbox_attributes(attributes) || doubt, ordering_key, due_at
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_scheduled_pkey DO NOTHING;
  IF NOT FOUND THEN
    PERFORM outbox_compare_payload(event_id, topic, source, event_key, payload);
  END IF;
  RETURN event_id;
END
$$;

CREATE OR REPLACE FUNCTION produce_try_names(its_topic text, its_source text, query_hash text, its_tables text[])
RETURNS TABLE (setting text, used_by text, value text, known text)
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  PERFORM FROM produce_similar_topics(its_topic, its_source, query_hash, its_tables);
  RETURN QUERY SELECT * FROM twinbox_use_names('{twinbox.source,query.sql}', ARRAY[its_topic, query_hash], ARRAY[its_source, its_topic]);
  RAISE SQLSTATE 'TWUND';
EXCEPTION WHEN SQLSTATE 'TWUND' THEN
END
$$;

COMMENT ON FUNCTION produce_try_names(text,text,text,text[]) IS
  'Returns the names with which produce would refuse to start. It is for preview, so it undoes what a start records.';

CREATE OR REPLACE FUNCTION twinbox_accept_name(its_setting text, its_user text, its_value text, reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  copies   bigint := (SELECT count(*) FROM twinbox_copies(its_user, its_value) WHERE its_setting = 'topic.name');
  accepted text[];
  old_name text;
BEGIN
  IF copies > 0 THEN
    RAISE EXCEPTION 'produce has queued events again under the name %, and % would apply % of them a second time', its_value, its_user, copies
      USING HINT = 'Erase these copies first: see docs/add-a-topic.md#change-a-name.';
  END IF;
  INSERT INTO twinbox_name
  SELECT its_setting, its_user, its_value
  WHERE EXISTS (SELECT FROM twinbox_name WHERE setting = its_setting AND used_by = its_user)
  ON CONFLICT DO NOTHING
  RETURNING ARRAY[format('%s=%s for %s', setting, value, used_by)] INTO accepted;
  IF accepted IS NOT NULL AND its_setting = 'topic.name' THEN
    SELECT value INTO old_name
    FROM twinbox_name
    WHERE setting = its_setting AND used_by = its_user AND value <> its_value AND outbox_count_unpublished(value) > 0;
    IF FOUND THEN
      RAISE EXCEPTION 'The topic % still has scheduled or unpublished events (%), which % would never get under the name %',
        old_name, outbox_count_unpublished(old_name), its_user, its_value
        USING HINT = format('Keep the old name until they are published, or emit them under the new name and discard the old ones. '
                            '`overview --topic=%s` counts them. See docs/add-a-topic.md#rename-a-topic-that-has-unpublished-events.', old_name);
    END IF;
  ELSIF accepted IS NOT NULL AND its_setting = 'twinbox.consumer' THEN
    -- A renamed consumer inherits such a topic. Otherwise, renaming both at once would get past the refusal above.
    INSERT INTO twinbox_name
    SELECT setting, its_value, value
    FROM twinbox_name
    WHERE setting = 'topic.name'
      AND used_by IN (SELECT value FROM twinbox_name WHERE setting = its_setting AND used_by = its_user)
      AND outbox_count_unpublished(value) > 0
    ON CONFLICT DO NOTHING;
  END IF;
  RETURN twinbox_audit_add('accept_name', reason, accepted);
END
$$;
