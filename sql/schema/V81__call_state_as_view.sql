-- Replaces the function call_state with a view. Its body used the row types of two tables, so a current PostgreSQL would add no column with
-- a default to them. All but the last statement are generated from sql/functions.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW inbox_call RESET (security_barrier); ALTER VIEW inbox_message RESET (security_barrier)');

-- Take care when naming a state, because the view inbox_message shows only the part before the first comma.
CREATE OR REPLACE VIEW transactional_inbox_call_state AS
SELECT l.id, l.consumer, l.idempotency_key, l.due_at, l.failures, l.replay, l.attempts, l.reason, l.last_dead_at, l.discarded_at, l.ordering_key,
       l.message_id, l.published_at,
       CASE
         -- Operators must not repeat a call whose response was saved by version 0.3.0, because repairs cannot delete that response. The state
         -- 'in use' prevents the repeat.
         WHEN strpos(CAST(l.attributes AS text), '"CamelTwinboxAnswer"') > 0 THEN 'carried out, in use'
         WHEN c.consumer IS NULL THEN CASE WHEN l.due_at = 'infinity' AND l.attempts = 0 THEN 'none, untried' ELSE 'none' END
         WHEN call_is_in_flight(c.running, c.last_called_at, l.last_dead_at)
           THEN CASE WHEN c.answer IS NULL THEN 'in flight' ELSE 'carried out, in use' END
         WHEN c.answer IS NOT NULL THEN CASE WHEN c.partly_done THEN 'carried out, several requests' ELSE 'carried out' END
         WHEN c.doubt <> 'settled' THEN 'unknown, in doubt' || CASE
           WHEN c.doubt = 'recent' AND c.partly_done THEN ', recent, partly done'
           WHEN c.partly_done THEN ', partly done'
           -- Flag calls that were already failing when the backup was taken. An operator may since have retried them with a new idempotency key,
           -- which the restore has erased.
           WHEN c.doubt = 'recent' AND l.attempts + l.failures > 0 THEN ', recent, was failing'
           WHEN c.doubt = 'recent' THEN ', recent'
           WHEN c.doubt = 'unclear' AND NOT c.waived THEN ', unclear'
           ELSE ''
         END
         WHEN c.open_calls = 0 THEN 'not carried out'
         ELSE 'unknown' || CASE WHEN c.partly_done THEN ', partly done' ELSE '' END
           || CASE WHEN c.at_most_once THEN ', at most once' WHEN c.settings_changed THEN ', settings changed' ELSE '' END
       END AS call_state
FROM transactional_inbox_dead_letter AS l
LEFT JOIN transactional_inbox_call AS c ON c.consumer = l.consumer AND c.idempotency_key = l.idempotency_key;

COMMENT ON VIEW transactional_inbox_call_state IS
  'The stored messages with the state of their call to an external service, such as ''in flight''. The view call_rule lists all states.';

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
                          (SELECT call_state FROM transactional_inbox_call_state WHERE id = l.id),
                          c.key_number, c.answer, CASE action WHEN 'call_never_made' THEN c.open_calls END) AS text)
          FROM transactional_inbox_dead_letter AS l
          LEFT JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
          WHERE l.id = CAST(substring(given FROM '^stored:([0-9]{1,18})$') AS bigint))
  END)), 12) ORDER BY n)
  FROM unnest(ids) WITH ORDINALITY AS list (given, n)
$$;

CREATE OR REPLACE VIEW inbox_call AS
SELECT l.id, l.consumer, l.idempotency_key AS key, rule.*
FROM transactional_inbox_dead_letter AS l
-- OFFSET 0 makes PostgreSQL look up one call at a time, even if its statistics are wrong after a restore.
CROSS JOIN LATERAL (
  SELECT CASE WHEN i.consumer IS NULL THEN same.call_state ELSE 'none' END
  FROM transactional_inbox_call_state AS same
  LEFT JOIN transactional_inbox AS i ON i.consumer = l.consumer AND i.idempotency_key = l.idempotency_key
  WHERE same.id = l.id
  OFFSET 0) AS call (state)
JOIN call_rule AS rule USING (state)
WHERE num_nulls(l.discarded_at) = 1 AND l.idempotency_key IS NOT NULL;

CREATE OR REPLACE VIEW inbox_message AS
SELECT l.id,
       l.consumer,
       l.idempotency_key AS key,
       CASE
         WHEN l.discarded_at IS NOT NULL THEN 'discarded'
         WHEN EXISTS (
           SELECT
           FROM transactional_inbox AS i
           WHERE i.consumer = l.consumer
             AND i.idempotency_key = l.idempotency_key) THEN 'applied'
         WHEN l.due_at IS NULL THEN 'held back'
         WHEN l.due_at = 'infinity' THEN 'dead'
         WHEN l.failures > 0 THEN 'retrying'
         ELSE 'due'
       END AS state,
       nullif(split_part(l.call_state, ',', 1), 'none') AS call_state,
       l.replay,
       nullif(l.due_at, 'infinity') AS next_attempt_at,
       l.attempts,
       l.reason AS last_error,
       l.last_dead_at AS last_failed_at,
       l.discarded_at,
       l.ordering_key,
       l.message_id,
       l.published_at
FROM transactional_inbox_call_state AS l;

DROP FUNCTION call_state(transactional_inbox_dead_letter, transactional_inbox_call);
