-- inbox-history can be run again with another --calls-from, and can waive the call of an event that is not published yet.

-- R__roles.sql sets its final search path.
CREATE OR REPLACE FUNCTION inbox_store_history(its_consumer text, events jsonb, reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
-- The statistics are from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
AS $$
DECLARE
  stored  CONSTANT bigint := inbox_restore(its_consumer, jsonb_path_query_array(events, '$[*] ? (@.message_id != null)'), reason);
  waive   text[];
  unwaive text[];
BEGIN
  SELECT array_agg(e.key) FILTER (WHERE e.waived AND c.consumer IS NULL),
         array_agg(e.key) FILTER (WHERE NOT e.waived AND c.waived AND c.open_calls = 0 AND c.answer IS NULL)
  INTO waive, unwaive
  FROM jsonb_to_recordset(events) AS e (key text, attributes json, message_id text, waived boolean)
  LEFT JOIN LATERAL (
    SELECT * FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || e.key OFFSET 0) AS l ON true
  LEFT JOIN LATERAL (
    SELECT * FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = e.key OFFSET 0) AS c ON true
  WHERE e.key IS NOT NULL
    AND e.waived IS NOT NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = e.key OFFSET 0)
    AND (l.id IS NULL
         OR e.message_id IS NOT NULL AND l.reason LIKE 'Restored%' AND l.attempts + l.failures = 0
            -- Of several events with one key, the stored one decides.
            AND inbox_event_id(l.attributes) IS NOT DISTINCT FROM inbox_event_id(e.attributes));

  INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls, waived)
  SELECT its_consumer, unnest(waive), 0, true
  ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO NOTHING;

  DELETE FROM transactional_inbox_call
  WHERE consumer = its_consumer
    AND idempotency_key = ANY (unwaive)
    AND open_calls = 0;

  PERFORM twinbox_audit_add('inbox_waive_calls', reason, waive), twinbox_audit_add('inbox_unwaive_calls', reason, unwaive);
  RETURN stored;
END
$$;

COMMENT ON FUNCTION inbox_store_history(text, jsonb, text) IS
  'Does what inbox_restore does, then sets or removes the waiver of each event''s call. An event without a message_id is not published yet, and is not stored. Leaves alone messages that came from Pub/Sub or have had an attempt.';

-- As in V10, but a waiver does not mean that its message has arrived.
CREATE OR REPLACE FUNCTION inbox_knows(its_consumer text, its_key text)
RETURNS boolean
LANGUAGE sql
STABLE
AS $$
  SELECT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key)
      OR EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || its_key)
      OR EXISTS (SELECT FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key AND NOT waived)
      OR EXISTS (SELECT FROM transactional_inbox_failure WHERE consumer = its_consumer AND idempotency_key = its_key)
$$;
