-- A renamed topic would publish its rows again under new ids, so produce recognises it by its query or its source.
-- In twinbox_name, the setting query.sql lists the topics that may use a query. used_by is a hash of the query.

CREATE FUNCTION produce_recall_names(its_topic text, its_source text, query_hash text)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH own AS (
    SELECT FROM produce_watermark WHERE topic_name = its_topic AND source = its_source
  )
  INSERT INTO twinbox_name
  SELECT 'twinbox.source', its_topic, its_source FROM own
  UNION
  SELECT 'query.sql', query_hash, topic_name
  FROM produce_watermark
  WHERE source = its_source
    AND query_hash <> ''
  ON CONFLICT DO NOTHING
$$;

COMMENT ON FUNCTION produce_recall_names(text, text, text) IS
  'Runs before twinbox_use_names. A topic that has read its source before stays accepted, and a query counts as used by all topics that have read that source.';

CREATE FUNCTION twinbox_copies(its_consumer text, new_topic text)
RETURNS SETOF uuid
-- Not in SQL, because it calls functions of V28.
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
BEGIN
  RETURN QUERY
  WITH sent AS NOT MATERIALIZED (
    SELECT id, topic_name, source, payload_hash FROM pubsub_outbox JOIN pubsub_outbox_queue USING (seq, topic_name)
    UNION ALL
    SELECT id, topic_name, source, payload_hash FROM pubsub_outbox_done WHERE message_id IS NOT NULL
  ),
  name AS (
    SELECT setting, value FROM twinbox_name WHERE used_by = its_consumer
  ),
  copy AS (
    SELECT id
    FROM sent
    WHERE topic_name = new_topic
      AND source IN (SELECT source FROM produce_watermark)
      AND payload_hash IN (
        SELECT payload_hash FROM sent WHERE topic_name IN (SELECT value FROM name WHERE setting = 'topic.name' AND value <> new_topic))
      -- A key from the payload stays the same.
      AND NOT EXISTS (SELECT FROM name WHERE setting = 'twinbox.consume.key' AND value ~ '^payload[^,]*(,payload[^,]*)*$')
  )
  SELECT DISTINCT event
  FROM inbox_messages_of(its_consumer, inbox_key_parts(its_consumer), ARRAY(TABLE copy))
  WHERE NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key);
END
$$;

COMMENT ON FUNCTION twinbox_copies(text, text) IS
  'The events from BigQuery that a topic has with the same payload as another topic of the consumer, and that the consumer would take for new ones.';

-- As in V18, but for the copies. R__roles.sql sets its final search path.
CREATE OR REPLACE FUNCTION twinbox_accept_name(its_setting text, its_user text, its_value text, reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  copies   bigint := (SELECT count(*) FROM twinbox_copies(its_user, its_value) WHERE its_setting = 'topic.name');
  accepted text[];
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
  RETURN twinbox_audit_add('accept_name', reason, accepted);
END
$$;
