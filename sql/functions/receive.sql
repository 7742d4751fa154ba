-- The functions of the route set receive. Edit them here, and generate a migration as CONTRIBUTING.md describes. Twinbox runs only the migrations.
-- sql/schema/R__roles.sql sets who may call each function, and its final search path.

-- ==== twinbox_receive_accept
-- Ends the alarms about a topic's refused webhooks. The counts stay.

CREATE OR REPLACE FUNCTION twinbox_receive_accept(topic text, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH accepted AS (
    UPDATE twinbox_receive_status SET unusable = 0, refusing_since = NULL
    WHERE topic_name = topic AND (unusable > 0 OR refusing_since IS NOT NULL)
    RETURNING topic_name
  )
  SELECT twinbox_audit_add('accept_refused', reason, array_agg('webhooks of ' || topic_name))
  FROM accepted
$$;

-- ==== twinbox_receive_recall_sources
-- Before a topic receives its first webhook, records the sources with which services have emitted its events. One may be an earlier receiver,
-- whose events would look new under another source.

CREATE OR REPLACE FUNCTION twinbox_receive_recall_sources(topic text)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  INSERT INTO twinbox_name
  SELECT 'twinbox.receive.source', topic, source
  FROM ((SELECT source FROM pubsub_outbox WHERE topic_name = topic ORDER BY created_at DESC LIMIT 100000)
        UNION SELECT source FROM pubsub_outbox_source WHERE topic_name = topic) AS used
  WHERE NOT EXISTS (SELECT FROM twinbox_name WHERE (setting, used_by) = ('twinbox.receive.source', topic))
    AND source NOT IN (SELECT source FROM produce_watermark WHERE topic_name = topic)
    -- A longer one would not fit into the index.
    AND octet_length(source) <= 1000
  ON CONFLICT DO NOTHING
$$;

-- ==== twinbox_receive_report
-- Records that a topic's receiver is running, and adds what it has counted since its last report, such as {"accepted": 9, "no key": 1}.

CREATE OR REPLACE FUNCTION twinbox_receive_report(topic text, its_source text, its_secrets text[], counts jsonb)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  INSERT INTO twinbox_receive_status (topic_name, source, secrets) VALUES (topic, its_source, its_secrets) ON CONFLICT DO NOTHING;
  UPDATE twinbox_receive_status
  SET source = its_source,
      secrets = its_secrets,
      seen_at = now(),
      accepted_at = CASE WHEN counts -> 'accepted' IS NULL THEN accepted_at ELSE now() END,
      refused = (SELECT coalesce(jsonb_object_agg(key, coalesce(CAST(refused ->> key AS bigint), 0) + coalesce(CAST(counts ->> key AS bigint), 0)), '{}')
                 FROM jsonb_object_keys(refused || (counts - 'accepted')) AS key),
      refused_at = CASE WHEN counts - 'accepted' = '{}' THEN refused_at ELSE now() END,
      refusing_since = CASE WHEN counts -> 'accepted' IS NULL THEN coalesce(refusing_since, CASE WHEN counts - 'no signature' <> '{}' THEN now() END) END,
      unusable = unusable + (SELECT coalesce(sum(CAST(value AS bigint)), 0) FROM jsonb_each_text(counts) WHERE key IN ('no key', 'no attribute', 'unusable value'))
  WHERE topic_name = topic
$$;

-- ==== twinbox_receive_start
-- Returns another topic whose running receiver has one of these secrets. If there is none, records that this topic's receiver has started.

CREATE OR REPLACE FUNCTION twinbox_receive_start(topic text, its_source text, its_secrets text[])
RETURNS text
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  other text;
BEGIN
  -- Of two receivers that start together, the second must see the first.
  PERFORM pg_advisory_xact_lock(hashtext('twinbox_receive_start'));
  other := min(topic_name) FROM twinbox_receive_status WHERE topic_name <> topic AND secrets && its_secrets AND seen_at > now() - interval '1 minute';
  IF other IS NULL THEN
    PERFORM twinbox_receive_report(topic, its_source, its_secrets, '{}');
  END IF;
  RETURN other;
END
$$;
