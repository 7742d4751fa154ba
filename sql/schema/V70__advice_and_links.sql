-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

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
    SELECT DISTINCT topic_name, source, produce_first_unread(topic_name, source) AS unread, is_same_data
    FROM produce_watermark AS w,
         LATERAL (SELECT ARRAY(SELECT table_name FROM produce_table WHERE (topic_name, source) = (its_topic, its_source)),
                         ARRAY(SELECT table_name FROM produce_table WHERE (topic_name, source) = (w.topic_name, w.source))) AS tables (own, other),
         LATERAL (SELECT own && other AND (own <@ other OR own @> other)) AS query (is_same_data)
    -- Another topic counts only if it has had a consumer of this one, under any of the consumer's names.
    WHERE (topic_name = its_topic OR topic_name IN (
             SELECT value FROM twinbox_name WHERE setting = 'topic.name' AND used_by IN (
               TABLE consumer UNION SELECT other.value FROM twinbox_name AS own JOIN twinbox_name AS other USING (setting, used_by)
                                    WHERE setting = 'twinbox.consumer' AND own.value IN (TABLE consumer))))
      AND (topic_name, source) <> (its_topic, its_source)
      -- The rows of other tables may be equal by coincidence, so skip their query if it runs beside this one. With the same tables, that would
      -- look like a rename that was rolled back.
      AND (is_same_data OR NOT EXISTS (SELECT FROM produce_run WHERE (topic_name, source) = (w.topic_name, w.source)
                                         AND started_at >= (SELECT min(started_at) FROM produce_run WHERE (topic_name, source) = (its_topic, its_source))))
  )
  SELECT twinbox_refuse(format(
    'This run has rows that were already emitted to the topic %s with the source %s, and would be applied again. Set twinbox.produce.from=%s to begin where that query has stopped (docs/change-a-running-system.md#change-a-name). If this error remains, the query reads older rows too: for a DATE column, set the next midnight, and otherwise exclude the old rows in query.sql%s',
    topic_name, source, unread, CASE WHEN NOT is_same_data THEN '. Only if that name is still in use beside this one, repeat the run after its next run'
                                     ELSE '. Only if both queries are meant to emit these rows, add a field to the payload that tells their events apart' END)) IS NULL
  FROM earlier
  WHERE EXISTS (SELECT FROM unnest(topics, event_keys, hashes, watermarks) AS row (topic, key, hash, watermark),
                            produce_known(outbox_event_id(coalesce(nullif(topic, its_topic), topic_name), source, key))
                -- The keys of another source may match by coincidence, and a newer row with another payload may be a correction.
                WHERE known_hash = hash OR known_hash IS NOT NULL AND source = its_source AND (watermark < CAST(unread AS timestamptz)) IS NOT FALSE)
  ORDER BY unread DESC
$$;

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
    RAISE EXCEPTION 'produce has emitted events again under the name %, and % would apply % of them a second time', its_value, its_user, copies
      USING HINT = 'Erase these copies first: see docs/change-a-running-system.md#change-a-name.';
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
                            '`overview --topic=%s` counts them. See docs/change-a-running-system.md#rename-a-topic-that-has-unpublished-events.', old_name);
    END IF;
  ELSIF accepted IS NOT NULL AND its_setting = 'twinbox.consumer' THEN
    -- Link topics that have unpublished events to the consumer's new name. The check for renamed topics above finds them by consumer name, so it
    -- would otherwise miss a topic that is renamed together with its consumer.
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
