-- The reconcile functions. Edit them here, and generate a migration as CONTRIBUTING.md describes. Twinbox runs only the migrations.
-- sql/schema/R__roles.sql sets who may call each function, and its final search path.

-- ==== reconcile_accept
-- Records that an operator accepts what `reconcile` has found in a pair of totals or, with an empty name, in a folder's events. Nothing is corrected.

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

-- ==== reconcile_arrival
-- Returns the time at which a consumer with a custom message key (twinbox.consume.key) applied or last attempted an event. Returns NULL if the
-- event has not arrived, and -infinity if its message key cannot be computed.

CREATE OR REPLACE FUNCTION reconcile_arrival(its_consumer text, key_parts text, event uuid)
RETURNS timestamptz
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT coalesce((SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key),
                  (SELECT last_dead_at FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key),
                  CASE WHEN key IS NULL THEN CAST('-infinity' AS timestamptz) END)
  FROM outbox_message_key(key_parts, event) AS key
$$;

-- ==== reconcile_describe
-- Formats a JSON array of compared amounts from the table reconcile_result as one line, showing at most five.

CREATE OR REPLACE FUNCTION reconcile_describe(amounts jsonb)
RETURNS text
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT string_agg(
    CASE WHEN n > 5 THEN '...' ELSE concat_ws(' ',
      (SELECT string_agg(coalesce(value, 'NULL'), ' ') FROM jsonb_each_text(nullif(a -> 'group', 'null'))), a ->> 'column',
      CASE WHEN CAST(expected AS numeric) = CAST(a ->> 'postgres' AS numeric) THEN a ->> 'postgres'
           ELSE format('%s %s, %s in PostgreSQL', coalesce(expected, 'none'), CASE WHEN a -> 'expected' IS NULL THEN 'in BigQuery' ELSE 'expected' END,
                       coalesce(a ->> 'postgres', 'none')) END)
    END, '; ' ORDER BY n)
  FROM jsonb_array_elements(amounts) WITH ORDINALITY AS amount (a, n), coalesce(a ->> 'bigquery', a ->> 'expected') AS expected
  WHERE n <= 6
$$;

-- ==== reconcile_expect
-- Records the names of the totals that `reconcile` compares for a consumer, and whether it does so every night. A name may be followed by a slash
-- and the hash of its deployed files.

CREATE OR REPLACE FUNCTION reconcile_expect(its_consumer text, names text[], nightly boolean)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  INSERT INTO reconcile_pair AS p (consumer, name, hash, scheduled_since, removed_at)
  SELECT its_consumer, name, nullif(max(split_part(pair, '/', 2)), ''),
         CASE WHEN nightly AND bool_or(is_there) THEN now() END, CASE WHEN NOT bool_or(is_there) THEN now() END
  FROM (SELECT unnest(CASE WHEN nightly AND names = '{}' THEN '{""}' ELSE names END), true
        UNION SELECT name, false FROM reconcile_pair WHERE consumer = its_consumer
        UNION SELECT name, false FROM reconcile_result WHERE consumer = its_consumer) AS known (pair, is_there),
       split_part(pair, '/', 1) AS name
  GROUP BY name
  ORDER BY name
  ON CONFLICT ON CONSTRAINT reconcile_pair_pkey
  DO UPDATE SET hash = excluded.hash,
                scheduled_since = CASE WHEN excluded.scheduled_since IS NOT NULL
                                       THEN coalesce(CASE WHEN p.removed_at IS NULL THEN p.scheduled_since END, now()) END,
                -- The empty name stands for the folder's events, which a nightly run also checks if there are totals.
                removed_at = CASE WHEN p.name = '' AND nightly AND names <> '{}' THEN p.removed_at ELSE excluded.removed_at END
$$;

-- ==== reconcile_first_keys
-- Returns the 1,000 oldest message keys in a consumer's inbox.

-- Sorting the whole inbox would be slow, and its index on created_at is unordered. So sort only the rows before a cut-off time, and try later
-- cut-offs until there are enough rows.
CREATE OR REPLACE FUNCTION reconcile_first_keys(its_consumer text)
RETURNS text[]
LANGUAGE plpgsql
STABLE
SET plan_cache_mode TO force_custom_plan
SET enable_seqscan TO off
AS $$
DECLARE
  times CONSTANT timestamptz[] := ARRAY(
    SELECT * FROM (SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer ORDER BY idempotency_key LIMIT 1000) AS sample ORDER BY 1);
  until timestamptz;
  keys  text[];
BEGIN
  FOREACH until IN ARRAY ARRAY[times[1], times[4], times[16], times[100], times[cardinality(times)]] LOOP
    keys := ARRAY(SELECT idempotency_key FROM transactional_inbox WHERE consumer = its_consumer AND created_at <= until ORDER BY created_at LIMIT 1000);
    EXIT WHEN cardinality(keys) = 1000;
  END LOOP;
  RETURN keys;
END
$$;

-- ==== reconcile_has_published
-- Returns whether a topic has published or discarded an event before the given time.

CREATE OR REPLACE FUNCTION reconcile_has_published(topic text, until timestamptz)
RETURNS boolean
LANGUAGE sql
STABLE
STRICT
-- Force an index scan, because a table scan would read every published event if none matches.
SET enable_seqscan TO off
AS $$ SELECT EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = topic AND done_at < until) $$;

-- ==== reconcile_is_accepted
-- Returns whether an operator has accepted all of these findings.

CREATE OR REPLACE FUNCTION reconcile_is_accepted(its_consumer text, its_name text, its_findings text[])
RETURNS boolean
LANGUAGE sql
STABLE
STRICT
AS $$
  SELECT its_findings <@ ARRAY(SELECT DISTINCT unnest(findings) FROM reconcile_result WHERE consumer = its_consumer AND name = its_name AND accepted_at IS NOT NULL)
$$;

-- ==== reconcile_is_quiet
-- Returns whether nothing in this database is paused, and no event is on its way to any of its consumers.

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

-- ==== reconcile_not_received
-- Returns the published events that a consumer with a custom message key has not received. It cannot tell for events whose payload was deleted.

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

-- ==== reconcile_record
-- Adds a row to reconcile_result. The row counts as accepted if an operator has accepted the same findings before. Totals whose hash is not that
-- of the deployed ones can only report a new difference. Any other result of theirs is stored as not final, so that it ends no alarm.

CREATE OR REPLACE FUNCTION reconcile_record(comparison jsonb)
RETURNS void
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, unsettled,
     findings, first_lost_at, unread_since, is_excused, accepted_at)
  SELECT topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, coalesce(unsettled, 0),
         findings, first_lost_at, unread_since, is_excused, CASE WHEN reconcile_is_accepted(consumer, name, findings) THEN now() END
  FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison || coalesce((
         SELECT jsonb_build_object('result', 'not final', 'scheduled', false, 'is_excused', false, 'findings', NULL,
                                   'reason', 'The totals of this run were not the deployed ones. If they should be, deploy them, and run reconcile again.')
         FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison) AS r
         JOIN reconcile_pair USING (consumer, name)
         WHERE hash <> comparison ->> 'hash' AND (result <> 'different' OR reconcile_is_accepted(consumer, name, findings))), '{}'));

  UPDATE reconcile_result
  SET may_be_open = false
  WHERE may_be_open AND consumer = comparison ->> 'consumer' AND id NOT IN (SELECT id FROM reconcile_open);
$$;

-- ==== reconcile_status
-- Returns the state of each comparison of totals that `reconcile` makes, such as 'different' or 'overdue'. "verdict" is the id of the newest result
-- that is unresolved. If there is none, it is the id of the newest result whose totals matched.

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

-- ==== reconcile_unapplied
-- Returns the events that a consumer has not applied yet. "stuck" is true if an event has failed three times or is no longer retried. All other
-- events with its ordering key are then stuck too.

CREATE OR REPLACE FUNCTION reconcile_unapplied(its_topic text, its_consumer text, key_parts text)
RETURNS TABLE (created_at timestamptz, stuck boolean)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT o.created_at, bool_or(q.due_at = 'infinity' OR q.attempts >= 3) OVER (PARTITION BY coalesce('key:' || q.ordering_key, CAST(seq AS text)))
  FROM pubsub_outbox_queue AS q
  JOIN pubsub_outbox AS o USING (seq)
  WHERE q.topic_name = its_topic
  UNION ALL
  SELECT greatest(due_at, scheduled_at), false FROM pubsub_outbox_scheduled WHERE topic_name = its_topic AND due_at <= now()
  UNION ALL
  -- A published event that has not reached the consumer counts as in flight for 15 minutes, and as lost after that.
  SELECT o.created_at, false
  FROM pubsub_outbox_done AS d
  JOIN pubsub_outbox AS o USING (id)
  CROSS JOIN LATERAL (
    SELECT CASE key_parts
             WHEN 'attributes.outbox_id' THEN CAST(id AS text)
             ELSE inbox_message_key(key_parts, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', id) AS json), d.message_id)
           END AS key
    OFFSET 0) AS message
  WHERE d.topic_name = its_topic AND d.message_id IS NOT NULL AND d.done_at > now() - interval '15 minutes'
    AND message.key IS NOT NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = message.key)
    AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || message.key)
  UNION ALL
  -- The time of emitting is unknown if the outbox is in another database. Assume an hour before publishing, to allow for a backlog.
  SELECT coalesce(o.created_at, coalesce(l.published_at, l.last_dead_at) - interval '1 hour'),
         bool_or(l.due_at IS NOT NULL AND NOT l.replay AND (l.due_at = 'infinity' OR l.failures >= 3))
           OVER (PARTITION BY coalesce('key:' || l.ordering_key, CAST(l.id AS text)))
  FROM transactional_inbox_dead_letter AS l
  LEFT JOIN pubsub_outbox AS o ON o.id = inbox_event_id(l.attributes)
  WHERE l.consumer = its_consumer AND l.discarded_at IS NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = l.idempotency_key);
$$;
