-- The route set receive.

CREATE TABLE twinbox_receive_status (
  topic_name     text COLLATE "C" NOT NULL,
  source         text NOT NULL,
  secrets        text[] NOT NULL,
  seen_at        timestamptz NOT NULL DEFAULT now(),
  accepted_at    timestamptz,
  refused        jsonb NOT NULL DEFAULT '{}',
  refused_at     timestamptz,
  refusing_since timestamptz,
  unusable       bigint NOT NULL DEFAULT 0,
  CONSTRAINT twinbox_receive_status_pkey PRIMARY KEY (topic_name)
);

COMMENT ON TABLE twinbox_receive_status IS 'What the processes that receive a topic''s webhooks have reported.';
COMMENT ON COLUMN twinbox_receive_status.secrets IS 'Short hashes of the secrets in use.';
COMMENT ON COLUMN twinbox_receive_status.refused IS 'How many requests have been refused, for each reason.';
COMMENT ON COLUMN twinbox_receive_status.refusing_since IS 'Since when every request with the header of a signature has been refused.';
COMMENT ON COLUMN twinbox_receive_status.unusable IS 'Signed requests that could not become events, and that no operator has accepted yet.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW twinbox_part RESET (security_barrier)');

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
       produce_content_hash(coalesce(substr(sha256(its_payload), 1, 16), known.hash), outbox_attributes_hash(its_attributes),
                            produce_known_attributes(event_id)) AS content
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
  'Warns, and adds a row to produce_changed, if an existing event is emitted again with another payload or other attributes. Neither is published. If the payload is NULL, only the attributes are compared.';

CREATE OR REPLACE FUNCTION outbox_receive(topic text, source text, event_key text, payload bytea, attributes jsonb)
RETURNS uuid
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key);
BEGIN
  INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes)
  SELECT event_id, topic, source, event_key, payload, attributes
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
  IF NOT FOUND THEN
    PERFORM outbox_compare_content(event_id, topic, source, event_key, NULL, attributes);
  END IF;
  RETURN event_id;
END
$$;

COMMENT ON FUNCTION outbox_receive(text,text,text,bytea,jsonb) IS
  'Emits a webhook''s event like outbox_put, and returns its id. A sender may change the body when it repeats a request, so only other attributes make a repeat a changed row.';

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

COMMENT ON FUNCTION twinbox_receive_accept(text,text) IS
  'Ends the alarms about a topic''s refused webhooks. The counts stay.';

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

COMMENT ON FUNCTION twinbox_receive_recall_sources(text) IS
  'Before a topic receives its first webhook, records the sources with which services have emitted its events. One may be an earlier receiver, whose events would look new under another source.';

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

COMMENT ON FUNCTION twinbox_receive_report(text,text,text[],jsonb) IS
  'Records that a topic''s receiver is running, and adds what it has counted since its last report, such as {"accepted": 9, "no key": 1}.';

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

COMMENT ON FUNCTION twinbox_receive_start(text,text,text[]) IS
  'Returns another topic whose running receiver has one of these secrets. If there is none, records that this topic''s receiver has started.';

CREATE OR REPLACE FUNCTION twinbox_versions(action text, ids text[])
RETURNS text[]
LANGUAGE sql
SET search_path FROM CURRENT
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  SELECT call_lock(ARRAY(SELECT CAST(substring(unnest(ids) FROM '^stored:([0-9]{1,18})$') AS bigint)));
  SELECT FROM twinbox_pause WHERE action = 'resume' AND part || ' ' || name = ANY (ids) FOR UPDATE;
  SELECT FROM produce_changed WHERE action = 'accept_changed' AND id = ANY (ARRAY(SELECT twinbox_uuid(unnest(ids)))) ORDER BY id FOR UPDATE;
  SELECT FROM twinbox_receive_status WHERE action = 'accept_refused' AND 'webhooks of ' || topic_name = ANY (ids) FOR UPDATE;
  SELECT array_agg(left(md5(concat(CASE
    WHEN action = 'accept_refused' THEN (SELECT concat(unusable, ' ', extract(EPOCH FROM refusing_since)) FROM twinbox_receive_status WHERE 'webhooks of ' || topic_name = given)
    WHEN action = 'resume' THEN (SELECT concat(id, reason) FROM twinbox_pause WHERE part || ' ' || name = given)
    WHEN action IN ('produce_allow', 'produce_set_watermark') THEN (SELECT CAST(max(id) AS text) FROM twinbox_audit AS a WHERE a.action = twinbox_versions.action)
    WHEN action = 'accept_changed' THEN (SELECT CAST(payload_hash AS text) FROM produce_changed WHERE id = twinbox_uuid(given))
    WHEN action = 'produce_clear_rejects' THEN (SELECT string_agg(concat(id, reason), '' ORDER BY id) FROM produce_reject
                                                WHERE twinbox_uuid(given) IN (id, outbox_event_id(topic_name, source, event_key)))
    WHEN action = 'erase' THEN (SELECT string_agg(CAST(ROW(key_number, open_calls > 0, answer) AS text), '' ORDER BY consumer) FROM transactional_inbox_call
                                WHERE consumer = ANY (ARRAY(SELECT consumer FROM transactional_inbox_consumer)) AND idempotency_key = given)
    WHEN action LIKE 'outbox%' THEN (SELECT replace(state, 'waiting', 'due') FROM pubsub_outbox_status WHERE id = twinbox_uuid(given))
    ELSE (SELECT CAST(ROW(l.idempotency_key, l.discarded_at, l.replay, l.error_kind, CASE l.due_at WHEN 'infinity' THEN l.last_dead_at END,
                          call_state(l, c), c.key_number, c.answer, CASE action WHEN 'call_never_made' THEN c.open_calls END) AS text)
          FROM transactional_inbox_dead_letter AS l
          LEFT JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
          WHERE l.id = CAST(substring(given FROM '^stored:([0-9]{1,18})$') AS bigint))
  END)), 12) ORDER BY n)
  FROM unnest(ids) WITH ORDINALITY AS list (given, n)
$$;

CREATE OR REPLACE VIEW twinbox_part AS
SELECT part, name, seen_at, is_retired, is_silent AND NOT is_retired AS is_missing
FROM (SELECT 'consume', consumer, greatest(seen_at, (SELECT max(seen_at) FROM twinbox_process WHERE part = 'consume' AND name = consumer)),
             (seen_at > now() - interval '1 minute') IS NOT TRUE, consumer IN (SELECT consumer FROM twinbox_retention)
      FROM (SELECT used_by FROM twinbox_name WHERE setting = 'topic.name' UNION SELECT consumer FROM twinbox_retention) AS known (consumer)
      LEFT JOIN transactional_inbox_consumer USING (consumer)
      WHERE consumer <> ''
      UNION ALL
      SELECT 'produce', topic || '/' || source, greatest(max(seen_at), (SELECT max(started_at) FROM produce_run WHERE (topic_name, source) = (topic, known.source))),
             -- Only a maintain process reports a query every minute. A row from before is_watched existed counts if the query has a nightly reconcile.
             (max(seen_at) < now() - interval '5 minutes') IS TRUE
               AND (bool_or(is_watched) OR EXISTS (SELECT FROM reconcile_pair WHERE consumer = topic || '/' || source AND scheduled_since IS NOT NULL)), false
      FROM (SELECT name, source, seen_at, is_watched FROM twinbox_tick WHERE job = 'produce'
            UNION ALL SELECT topic_name, source, NULL, false FROM produce_watermark) AS known (topic, source, seen_at, is_watched)
      GROUP BY topic, source
      UNION ALL
      SELECT 'receive', topic_name || '/' || source, seen_at, seen_at < now() - interval '5 minutes', false
      FROM twinbox_receive_status) AS known (part, name, seen_at, is_silent, is_maintained)
LEFT JOIN twinbox_retirement USING (part, name)
CROSS JOIN coalesce(retired_at >= coalesce(seen_at, retired_at) AND NOT is_maintained, false) AS is_retired;

COMMENT ON VIEW twinbox_part IS
  'Lists the consumers, queries and receivers that this database knows, and when each last showed a sign of life. The name of a query or a receiver is TOPIC/SOURCE. Any sign of life ends a retirement.';
