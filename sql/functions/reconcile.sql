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
    RETURNING id, format('%s/%s from %s until %s, result %s', consumer, name, since, until, id) AS difference
  )
  SELECT twinbox_audit_add('reconcile_accept', why, array_agg(difference ORDER BY id DESC))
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
-- Formats a JSON array of compared amounts from the table reconcile_result as one line.

CREATE OR REPLACE FUNCTION reconcile_describe(amounts jsonb)
RETURNS text
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT string_agg(concat_ws(' ',
           (SELECT string_agg(coalesce(value, 'NULL'), ' ') FROM jsonb_each_text(nullif(a -> 'group', 'null'))), a ->> 'column',
           CASE WHEN CAST(expected AS numeric) = CAST(a ->> 'postgres' AS numeric) THEN a ->> 'postgres'
                ELSE format('%s %s, %s in PostgreSQL', coalesce(expected, 'none'), CASE WHEN a -> 'expected' IS NULL THEN 'in BigQuery' ELSE 'expected' END,
                            coalesce(a ->> 'postgres', 'none')) END), '; ' ORDER BY n)
  FROM jsonb_array_elements(amounts) WITH ORDINALITY AS amount (a, n), coalesce(a ->> 'bigquery', a ->> 'expected') AS expected
$$;

-- ==== reconcile_describe_first
-- Formats the first five of a result's differences as one line, and says if there are more.

CREATE OR REPLACE FUNCTION reconcile_describe_first(amounts jsonb)
RETURNS text
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT reconcile_describe(jsonb_path_query_array(amounts, '$[0 to 4]')) || CASE WHEN jsonb_array_length(amounts) > 5 THEN '; and more' ELSE '' END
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
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  r reconcile_result := jsonb_populate_record(CAST(NULL AS reconcile_result), comparison);
BEGIN
  IF EXISTS (SELECT FROM reconcile_pair WHERE (consumer, name) = (r.consumer, r.name) AND hash <> comparison ->> 'hash') THEN
    IF r.result <> 'different' OR reconcile_is_accepted(r.consumer, r.name, r.findings) THEN
      r := jsonb_populate_record(r, '{"result": "not final", "scheduled": false, "is_excused": false, "findings": null}');
      r.reason := 'The totals of this run were not the deployed ones. If they should be, deploy them, and run reconcile again.';
    END IF;
  ELSIF comparison ? 'unequal' THEN
    PERFORM reconcile_remember(r, ARRAY(SELECT CAST(jsonb_array_elements(comparison -> 'unequal') AS bigint)));
  END IF;
  -- A run by hand may have read other rows than the deployment does, for example with an edited query or other settings.
  r.is_advisory := NOT r.scheduled AND comparison -> 'is_deployed' IS DISTINCT FROM 'true' AND (
    EXISTS (SELECT FROM reconcile_pair WHERE consumer = r.consumer AND scheduled_since IS NOT NULL)
    OR EXISTS (SELECT FROM reconcile_result WHERE consumer = r.consumer AND scheduled AND checked_at > now() - interval '50 hours')
    OR EXISTS (SELECT FROM twinbox_served WHERE job = 'reconcile' AND name = r.consumer));

  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, period, result, reason, groups, differing, differing_amounts, totals, examples, bytes_billed,
     origin, unsettled, left_out, stuck_since, findings, first_lost_at, unread_since, is_excused, is_advisory, accepted_at)
  VALUES (r.topic_name, r.consumer, r.name, r.scheduled, r.since, r.until, r.period, r.result, r.reason, r.groups, r.differing, r.differing_amounts,
          r.totals, r.examples, r.bytes_billed, r.origin, coalesce(r.unsettled, 0), coalesce(r.left_out, '[]'), r.stuck_since, r.findings,
          r.first_lost_at, r.unread_since, r.is_excused, r.is_advisory, CASE WHEN reconcile_is_accepted(r.consumer, r.name, r.findings) THEN now() END);

  UPDATE reconcile_result
  SET may_be_open = false
  WHERE may_be_open AND consumer = r.consumer AND id NOT IN (SELECT id FROM reconcile_open);
END
$$;

-- ==== reconcile_remember
-- Remembers which groups a comparison has not found equal, so that a later one notices a group that stays left out.

CREATE OR REPLACE FUNCTION reconcile_remember(r reconcile_result, hashes bigint[])
RETURNS void
LANGUAGE sql
AS $$
  -- A run by hand may cover another time range, so only a nightly run forgets groups.
  DELETE FROM reconcile_unequal
  WHERE r.scheduled AND (consumer, name) = (r.consumer, r.name) AND NOT EXISTS (SELECT FROM unnest(hashes) AS hash WHERE hash = group_hash);

  INSERT INTO reconcile_unequal (consumer, name, group_hash)
  SELECT r.consumer, r.name, unnest(hashes)
  ON CONFLICT DO NOTHING;

  -- The nights that have left out such a group have confirmed nothing after all, which makes the comparison overdue.
  UPDATE reconcile_result
  SET is_excused = false
  WHERE r.scheduled AND (consumer, name) = (r.consumer, r.name) AND checked_at >= r.stuck_since AND result = 'not final' AND is_excused;
$$;

-- ==== reconcile_report
-- Returns a row of reconcile_result as the data of its report. Amounts are strings, because many JSON parsers would round a number.

CREATE OR REPLACE FUNCTION reconcile_report(its_id bigint)
RETURNS json
LANGUAGE sql
STABLE
STRICT
AS $$
  WITH r AS (
    SELECT * FROM reconcile_result WHERE id = its_id
  ),
  -- A result is accepted without an entry in the audit trail if an earlier one had the same findings.
  acceptance AS (
    SELECT a.id, a.who, a.at, a.reason, o.examples, r.accepted_at IS NOT NULL AND (o.id = r.id OR o.findings && r.findings) AS is_whole
    FROM r
    JOIN reconcile_result AS o USING (consumer, name)
    JOIN twinbox_audit AS a ON a.at = o.accepted_at AND a.action = 'reconcile_accept'
    WHERE r.result <> 'balanced' AND (o.since = r.since OR o.findings && r.findings)
  ),
  difference AS (
    SELECT n, amount, (SELECT min(id) FROM acceptance WHERE is_whole OR examples @> jsonb_build_array(amount)) AS repair
    FROM r, jsonb_array_elements(r.examples) WITH ORDINALITY AS listed (amount, n)
  )
  SELECT json_build_object(
    'number', id, 'topic', topic_name, 'consumer', consumer, 'name', name, 'checked_at', checked_at, 'scheduled', scheduled, 'result', result,
    'reason', reason, 'period', coalesce(period, jsonb_build_object('from', since, 'until', until)), 'groups', groups, 'totals', totals,
    'differing_groups', differing, 'differing_amounts', differing_amounts,
    'differences', ARRAY(SELECT amount || jsonb_build_object('accepted_in', repair) FROM difference ORDER BY n),
    -- 0.12.0 and earlier have not counted the amounts, and have stored ten.
    'differences_complete', differing = 0 OR coalesce(jsonb_array_length(examples) = differing_amounts, jsonb_array_length(examples) BETWEEN 1 AND 9),
    'left_out_groups', CASE WHEN name <> '' THEN unsettled ELSE 0 END, 'left_out', left_out, 'accepted_at', accepted_at,
    'acceptances', ARRAY(SELECT DISTINCT ON (a.id) json_build_object('repair', a.id, 'who', who, 'at', at, 'reason', a.reason)
                         FROM acceptance AS a
                         WHERE is_whole OR a.id IN (SELECT repair FROM difference)
                         ORDER BY a.id))
  FROM r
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
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result
                     WHERE consumer = p.consumer AND name = p.name AND NOT is_advisory AND (scheduled OR result IN ('balanced', 'different') OR name = '')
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
