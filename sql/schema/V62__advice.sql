-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean)
RETURNS TABLE (repairs text, advice text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT repairs, advice
  FROM (VALUES
    (1, state NOT IN ('dead', 'failing') OR state IS NULL, NULL, NULL),
    (2, part = 'outbox' AND state = 'dead', 'outbox-replay, outbox-discard', 'Pub/Sub has rejected these events too often. Fix the cause, and then replay the events.'),
    (3, part = 'outbox', 'outbox-discard', 'Pub/Sub has rejected these events. They are retried automatically, so fix the cause. Discard them only if they must never be published.'),
    (4, NOT has_key, 'inbox-assign-key, inbox-discard', 'These messages arrived without a message key. Assign one and replay them, or discard those whose event is applied.'),
    (5, state = 'failing' AND call_state IN ('unknown', 'unknown, partly done'), 'inbox-replay, call-answer',
        'The calls of these messages may have been made. They are repeated with the same idempotency key, which is safe. If you find one at the service, you can apply its message with the response.'),
    (5, state = 'failing' AND call_state = 'not carried out', 'inbox-replay, call-repeat, inbox-discard',
        'The calls of these messages had no effect, and are retried automatically. If the service gave a reason, the operation payload shows it. A replay retries the calls now, unless their host is paused. To end such a pause early, restart consume. If the service repeats an old error for the idempotency key, use a new one.'),
    (7, state = 'dead', 'inbox-replay, inbox-discard', 'These messages have failed too often. Fix the handler or its data, and then replay the messages.'),
    (8, true, 'inbox-replay, inbox-discard', 'These messages are retried automatically, with a growing backoff. A replay retries them now.')
    UNION ALL
    SELECT 6, advice IS NOT NULL, repairs, advice FROM call_rule WHERE call_rule.state = call_state
  ) AS rule (n, applies, repairs, advice)
  WHERE applies
  ORDER BY n
  LIMIT 1
$$;

CREATE OR REPLACE FUNCTION twinbox_retire(its_name text, why text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  it       record;
  obstacle text;
BEGIN
  SELECT * INTO it FROM twinbox_part WHERE name = its_name ORDER BY is_retired, seen_at NULLS FIRST;
  IF NOT FOUND AND its_name NOT IN (SELECT name FROM twinbox_retirement) THEN
    RAISE EXCEPTION 'This database knows no consumer or query named %. It knows: %', its_name,
      (SELECT coalesce(string_agg(name, ', ' ORDER BY name), 'none') FROM twinbox_part WHERE NOT is_retired) USING ERRCODE = 'invalid_parameter_value';
  END IF;
  obstacle := CASE
    WHEN it.seen_at > now() - interval '2 minutes'
      THEN 'it has been running in the last two minutes. Remove its folder from the deployment, wait, and try again'
    WHEN EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_name AND discarded_at IS NULL)
      THEN 'it has stored messages. Deploy it again until it has applied them. Only if they must never be applied, give them up with inbox-discard --ids=all:stored'
    WHEN EXISTS (SELECT FROM transactional_inbox_call AS c WHERE consumer = its_name AND NOT waived AND (open_calls > 0 OR answer IS NOT NULL OR partly_done)
                   AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_name AND idempotency_key = c.idempotency_key))
      THEN 'it has begun calls whose messages are not applied. Deploy it again until it has finished them. If its subscription is gone, reconcile says how to deliver them again'
    WHEN EXISTS (SELECT FROM reconcile_status() AS s JOIN reconcile_open AS o ON o.id = s.verdict WHERE s.consumer = its_name)
      THEN 'reconcile has found a difference or a fault that is still open. The command overview says how to repair or accept it'
    WHEN EXISTS (SELECT FROM twinbox_pause WHERE part = 'consume' AND name = its_name)
      THEN 'it is paused. If the reason for the pause no longer holds, run resume'
  END;
  IF obstacle IS NOT NULL THEN
    RAISE EXCEPTION '% cannot be retired, because %.', its_name, obstacle;
  ELSIF it.is_retired IS NOT FALSE THEN
    RETURN 0;
  END IF;

  WITH maintained AS (DELETE FROM twinbox_retention WHERE consumer = its_name RETURNING retention)
  INSERT INTO twinbox_retirement (part, name, retention)
  SELECT it.part, its_name, coalesce(max(retention), '31 days') FROM maintained
  ON CONFLICT ON CONSTRAINT twinbox_retirement_pkey DO UPDATE SET retired_at = now(), retention = excluded.retention;

  INSERT INTO reconcile_pair (consumer, name, removed_at)
  SELECT consumer, name, now() FROM reconcile_status() WHERE consumer = its_name
  ON CONFLICT ON CONSTRAINT reconcile_pair_pkey DO UPDATE SET removed_at = now();

  -- Without its schedule's row, a query that returns waits for its next scheduled time.
  DELETE FROM twinbox_tick WHERE its_name = CASE job WHEN 'produce' THEN name || '/' || source ELSE name END;
  PERFORM produce_clear_rejects(topic_name, source, why) FROM produce_reject WHERE topic_name || '/' || source = its_name GROUP BY topic_name, source;
  RETURN twinbox_audit_add('retire', why, ARRAY[it.part || ' ' || its_name]);
END
$$;
