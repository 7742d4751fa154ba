-- What repairs need to know of a message is in columns, not in the words of its error. R__roles.sql sets the final search paths.

-- ALTER locks only the view. LOCK would lock all its tables, the outbox among them.
SELECT twinbox_lock_with_retries(
  'ALTER VIEW twinbox_failure RESET (security_barrier); LOCK transactional_inbox_dead_letter, transactional_inbox_call, twinbox_audit IN ACCESS EXCLUSIVE MODE');

ALTER TABLE transactional_inbox_call ADD final_error text, ADD partly_done boolean NOT NULL DEFAULT false, ADD answered_group text;
ALTER TABLE transactional_inbox_dead_letter ADD waited_at timestamptz;
ALTER TABLE twinbox_audit ADD groups text[] DEFAULT string_to_array(nullif(current_setting('twinbox.groups', true), ''), ',');

COMMENT ON COLUMN transactional_inbox_call.final_error IS 'The error that has left a call at most once to an operator. A replay keeps it.';
COMMENT ON COLUMN transactional_inbox_call.partly_done IS 'A request has succeeded, and the call went on or failed. Starting over would repeat that request.';
COMMENT ON COLUMN transactional_inbox_call.answered_group IS 'The group of failures in which an operator has first answered it. call-answer still takes that id.';
COMMENT ON COLUMN twinbox_audit.groups IS 'The groups of failures that the operator has named. They tell a repeated repair from a misspelled one.';
COMMENT ON COLUMN transactional_inbox_dead_letter.waited_at IS 'Equals last_dead_at if the last attempt has only waited for a lock.';

CREATE FUNCTION inbox_read_old_error()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  IF new.reason LIKE '%Waiting for a lock that another transaction holds' THEN
    new.waited_at := new.last_dead_at;
  END IF;
  IF new.reason LIKE '%with repeat-call=0s it is never repeated. Look at the service, then run call-answer or call-never-made' THEN
    UPDATE transactional_inbox_call SET final_error = new.reason
    WHERE consumer = new.consumer AND idempotency_key = new.idempotency_key AND final_error IS NULL;
  END IF;
  IF new.reason LIKE ANY ('{%An earlier request has succeeded. %,%. An earlier request of this call has succeeded. %}') THEN
    UPDATE transactional_inbox_call SET partly_done = true
    WHERE consumer = new.consumer AND idempotency_key = new.idempotency_key AND open_calls > 0;
  END IF;
  RETURN new;
END
$$;

COMMENT ON FUNCTION inbox_read_old_error() IS 'Fills the columns that pods of 0.6.0 and earlier do not know, from the errors that they store.';

CREATE TRIGGER transactional_inbox_dead_letter_read_old_error
BEFORE INSERT OR UPDATE OF reason ON transactional_inbox_dead_letter
FOR EACH ROW EXECUTE FUNCTION inbox_read_old_error();

UPDATE transactional_inbox_dead_letter
SET reason = reason
WHERE discarded_at IS NULL AND reason LIKE ANY ('{%Waiting for a lock%,%call-never-made%,%An earlier request%}');

-- As in V36, with the last column added.
CREATE OR REPLACE VIEW twinbox_pause_status AS
SELECT part, name, paused_at, who, reason,
       (SELECT count(*) FROM twinbox_process AS r WHERE r.confirmed = p.id AND seen_at > now() - interval '1 minute') AS confirmed,
       (SELECT string_agg(process, ', ' ORDER BY process)
        FROM (SELECT process || CASE WHEN seen_at < now() - interval '15 seconds' THEN ' (does not respond)' ELSE '' END
              FROM twinbox_process AS r
              WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id AND seen_at > now() - interval '1 minute'
              UNION ALL
              SELECT 'a process of 0.5.0 or earlier, which cannot be paused'
              FROM transactional_inbox_consumer
              WHERE p.part = 'consume' AND consumer = p.name AND old_seen_at > now() - interval '1 minute') AS running (process)) AS still_running,
       (SELECT count(*) FROM twinbox_process AS r
        WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id
          AND seen_at > now() - interval '1 minute' AND seen_at < now() - interval '15 seconds') AS not_responding
FROM twinbox_pause AS p;

-- Repairs of calls --------------------------------------------------------------------------------------------------------

-- As in V9, but for the new columns.
CREATE OR REPLACE FUNCTION call_repeat(ids bigint[], never_made boolean, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  -- While the calls are locked, none of them begins. The next statement sees those that have begun.
  SELECT
  FROM transactional_inbox_dead_letter AS l
  JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
  WHERE l.id = ANY (ids)
  FOR UPDATE;

  WITH repeated AS (
    UPDATE transactional_inbox_call AS c
    SET key_number = key_number + 1,
        open_calls = 0,
        final_error = NULL
    FROM inbox_message AS m
    WHERE m.id = ANY (ids)
      AND m.state NOT IN ('discarded', 'applied')
      AND m.call_state = CASE WHEN never_made THEN 'unknown' ELSE 'not carried out' END
      AND c.consumer = m.consumer
      AND c.idempotency_key = m.key
      AND NOT c.partly_done
    RETURNING m.id
  ),
  replayed AS (
    UPDATE transactional_inbox_dead_letter
    SET replay = true
    WHERE id IN (SELECT id FROM repeated)
    RETURNING id
  )
  SELECT twinbox_audit_add(CASE WHEN never_made THEN 'call_never_made' ELSE 'call_repeat' END, reason, array_agg(CAST(id AS text)))
  FROM replayed
$$;

COMMENT ON FUNCTION call_repeat(bigint[], boolean, text) IS
  'Makes the calls of stored messages again, with a new key: those that were not carried out or, with never_made, those whose outcome is unknown. Skips calls of which a request has succeeded.';

CREATE FUNCTION call_start_over(ids bigint[], reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  -- While the calls are locked, none of them begins.
  SELECT
  FROM transactional_inbox_dead_letter AS l
  JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
  WHERE l.id = ANY (ids)
  FOR UPDATE;

  UPDATE transactional_inbox_call AS c
  SET partly_done = false
  FROM inbox_message AS m
  WHERE m.id = ANY (ids)
    AND m.state NOT IN ('discarded', 'applied')
    AND m.call_state = 'unknown'
    AND c.consumer = m.consumer
    AND c.idempotency_key = m.key;

  SELECT call_repeat(ids, true, reason);
$$;

COMMENT ON FUNCTION call_start_over(bigint[], text) IS 'As call_repeat with never_made, but also repeats the requests that have succeeded.';

-- As in V34, but it also replaces a response.
CREATE OR REPLACE FUNCTION call_answer_all(ids bigint[], answer text, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH answered AS (
    UPDATE transactional_inbox_call AS c
    SET answer = call_answer_all.answer,
        answered_group = coalesce(c.answered_group, f.group_id)
    FROM inbox_message AS m
    LEFT JOIN twinbox_failure AS f ON f.part = 'inbox' AND f.place = m.id
    WHERE m.id = ANY (ids)
      AND m.state NOT IN ('discarded', 'applied')
      AND m.call_state IN ('unknown', 'carried out')
      AND c.consumer = m.consumer
      AND c.idempotency_key = m.key
      AND c.at_most_once
    RETURNING m.id
  ),
  replayed AS (
    UPDATE transactional_inbox_dead_letter
    SET replay = true
    WHERE id IN (SELECT id FROM answered)
    RETURNING id
  )
  SELECT twinbox_audit_add('call_answer', reason, array_agg(CAST(id AS text)))
  FROM replayed
$$;

COMMENT ON FUNCTION call_answer_all(bigint[], text, text) IS
  'Applies stored messages with one response for all, which replaces a stored one. Only for calls at most once: a payment needs its own response.';

CREATE FUNCTION twinbox_refuse(message text)
RETURNS bigint
LANGUAGE plpgsql
AS $$
BEGIN
  RAISE EXCEPTION '%', message;
END
$$;

COMMENT ON FUNCTION twinbox_refuse(text) IS 'Fails with this message, which plain SQL cannot do.';

-- Advice ------------------------------------------------------------------------------------------------------------------

-- As in V20, but calls that are partly done have groups of their own.
CREATE OR REPLACE VIEW twinbox_failure AS
SELECT 'group-' || to_hex(hashtextextended(concat_ws(' ', part, name, state, call_state, key IS NULL, partly_done), error_kind) & 281474976710655) AS group_id,
       part, name, state, call_state, id, place, key, ordering_key, attempts, error, first_at, last_at, next_attempt_at, partly_done
FROM (SELECT 'inbox' AS part, l.consumer AS name, CASE l.due_at WHEN 'infinity' THEN 'dead' ELSE 'failing' END AS state, m.call_state,
             CAST(id AS text) AS id, id AS place, l.idempotency_key AS key, l.ordering_key, l.attempts, l.reason AS error,
             coalesce(l.error_kind, twinbox_error_kind(l.reason)) AS error_kind,
             least(l.stuck_since, l.last_dead_at) AS first_at, l.last_dead_at AS last_at,
             CASE WHEN l.replay THEN now() ELSE nullif(l.due_at, 'infinity') END AS next_attempt_at,
             -- NULL instead of false, so that other groups keep their ids.
             CASE WHEN m.call_state = 'unknown' THEN (
               SELECT true FROM transactional_inbox_call AS c WHERE c.consumer = l.consumer AND c.idempotency_key = l.idempotency_key AND c.partly_done)
             END AS partly_done
      FROM transactional_inbox_dead_letter AS l
      JOIN inbox_message AS m USING (id)
      -- The states dead and retrying, written so that PostgreSQL can estimate them.
      WHERE l.discarded_at IS NULL
        AND (l.due_at = 'infinity' OR l.due_at IS NOT NULL AND l.failures > 0)
        AND NOT EXISTS (SELECT FROM transactional_inbox AS i WHERE i.consumer = l.consumer AND i.idempotency_key = l.idempotency_key)
      UNION ALL
      -- When Pub/Sub rejected an event is not recorded.
      SELECT 'outbox', q.topic_name, CASE q.due_at WHEN 'infinity' THEN 'dead' ELSE 'failing' END, NULL,
             CAST(o.id AS text), seq, CAST(o.id AS text), q.ordering_key, q.attempts, q.last_error,
             twinbox_error_kind(coalesce(q.last_error, '')),
             o.created_at, NULL, nullif(q.due_at, 'infinity'), NULL
      FROM pubsub_outbox_queue AS q
      JOIN pubsub_outbox AS o USING (seq)
      WHERE q.attempts > 0 OR q.due_at = 'infinity') AS failure;

CREATE FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean, at_most_once boolean, partly_done boolean)
RETURNS TABLE (repairs text, advice text)
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT coalesce(rule.repairs, usual.repairs), coalesce(rule.advice, usual.advice)
  FROM twinbox_repairs(part, state, call_state, has_key) AS usual
  LEFT JOIN (VALUES
    (1, call_state = 'unknown' AND at_most_once AND partly_done, 'call-answer',
        'A request of each call has succeeded, and must not be sent twice. Look at the service, make the missing requests by hand, and apply the messages with a response.'),
    (2, call_state = 'unknown' AND at_most_once, 'call-answer, call-never-made',
        'Their calls may have taken effect, and are never repeated by themselves. Look at the service. Apply the messages with a response if it has done what was asked, or if a missing effect is better than a second one. Call again only if it has carried out no request of the call.'),
    (3, call_state = 'unknown' AND state = 'dead' AND partly_done, 'inbox-replay, call-answer',
        'A request of each call has succeeded. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service, make the missing requests by hand, and apply the message with a response.'),
    (4, call_state = 'carried out', 'inbox-replay, call-answer',
        'Their calls took effect, and their responses are stored. Fix the handler and replay them, which makes no second call. If the handler cannot use the response, apply them with another one. Discarding them would not undo the calls.')
  ) AS rule (n, applies, repairs, advice) ON applies AND state IN ('dead', 'failing')
  ORDER BY n
  LIMIT 1
$$;

COMMENT ON FUNCTION twinbox_repairs(text, text, text, boolean, boolean, boolean) IS
  'The operations that are safe for a failure, given what transactional_inbox_call says about its call.';

-- As in V20, but for the advice.
CREATE OR REPLACE FUNCTION twinbox_progress(event uuid, its_consumer text, its_key text, stored bigint)
RETURNS TABLE (state text, waits_for text, emitted_at timestamptz, applied_at timestamptz, ordering_key text, published_at timestamptz,
               attempts int, last_failed_at timestamptz, next_attempt_at timestamptz, discarded_at timestamptz, call_state text,
               idempotency_key text, error text, repairs text, advice text)
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce(here.state, CASE s.state WHEN 'published' THEN CASE WHEN its_consumer IS NULL OR its_key IS NULL THEN 'published' ELSE 'not received' END END,
                  there.state || ' in the outbox'),
         CASE WHEN here.state = 'held back' THEN
                (SELECT coalesce(l.idempotency_key, CAST(l.id AS text)) FROM transactional_inbox_dead_letter AS l
                 WHERE l.consumer = m.consumer AND l.ordering_key = m.ordering_key AND l.id < m.id AND l.discarded_at IS NULL ORDER BY l.id LIMIT 1)
              WHEN s.state = 'due' THEN
                (SELECT CAST(nullif(o.id, event) AS text) FROM pubsub_outbox_queue AS q JOIN pubsub_outbox AS o USING (seq)
                 WHERE q.topic_name = s.topic_name AND q.ordering_key = s.ordering_key ORDER BY seq LIMIT 1)
         END,
         s.created_at,
         CASE here.state WHEN 'applied' THEN i.created_at END,
         coalesce(s.ordering_key, m.ordering_key),
         coalesce(s.completed_at, m.published_at),
         nullif(coalesce(m.attempts, s.attempts), 0),
         CASE WHEN m.attempts > 0 OR here.state = 'failing' THEN m.last_failed_at END,
         CASE WHEN here.state = 'failing' THEN m.next_attempt_at WHEN s.state = 'waiting' THEN s.due_at END,
         coalesce(m.discarded_at, s.discarded_at),
         m.call_state,
         c.idempotency_key || CASE WHEN c.key_number > 1 THEN '/' || c.key_number ELSE '' END,
         CASE WHEN here.state IS NULL THEN s.last_error WHEN here.state IN ('dead', 'failing', 'discarded') THEN m.last_error END,
         r.repairs, r.advice
  FROM (SELECT) AS one
  LEFT JOIN LATERAL (SELECT * FROM pubsub_outbox_status WHERE id = event OFFSET 0) AS s ON true
  LEFT JOIN inbox_message AS m ON m.id = stored
  LEFT JOIN transactional_inbox AS i ON i.consumer = its_consumer AND i.idempotency_key = its_key
  LEFT JOIN transactional_inbox_call AS c ON c.consumer = its_consumer AND c.idempotency_key = its_key
  CROSS JOIN LATERAL (SELECT CASE m.state WHEN 'retrying' THEN 'failing' WHEN 'due' THEN 'waiting'
                                          ELSE coalesce(m.state, CASE WHEN i.consumer IS NOT NULL THEN 'applied' END) END) AS here (state)
  CROSS JOIN LATERAL (SELECT CASE s.state WHEN 'waiting' THEN 'failing' WHEN 'due' THEN 'waiting' ELSE s.state END) AS there (state)
  CROSS JOIN twinbox_repairs(CASE WHEN here.state IS NULL THEN 'outbox' ELSE 'inbox' END, coalesce(here.state, there.state), m.call_state, its_key IS NOT NULL,
                             c.at_most_once, c.partly_done) AS r
$$;

-- The right database ------------------------------------------------------------------------------------------------------

CREATE FUNCTION twinbox_has_run(side text, its_name text)
RETURNS boolean
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT CASE side
    WHEN 'inbox' THEN
      EXISTS (SELECT FROM transactional_inbox_consumer WHERE consumer = its_name)
      OR EXISTS (SELECT FROM twinbox_process WHERE part = 'consume' AND name = its_name)
      OR EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_name)
      OR EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_name)
    ELSE
      EXISTS (SELECT FROM twinbox_process WHERE part <> 'consume' AND name = its_name)
      OR EXISTS (SELECT FROM produce_watermark WHERE topic_name = its_name)
      OR EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = its_name)
      OR EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = its_name)
  END
$$;

COMMENT ON FUNCTION twinbox_has_run(text, text) IS
  'Whether this database has any trace of a consumer (inbox) or a topic (outbox). Every database has the tables of both.';
