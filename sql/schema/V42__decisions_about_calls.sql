-- call_state says what is known of a call, call_rule what may be done about it, and call_decide does it
-- (docs/adr/0013-decisions-about-calls.md). R__roles.sql sets the final search paths.

SELECT twinbox_lock_with_retries('LOCK inbox_message IN ACCESS EXCLUSIVE MODE');

CREATE FUNCTION call_state(l transactional_inbox_dead_letter, c transactional_inbox_call)
RETURNS text
LANGUAGE sql
STABLE
RETURN CASE
  -- 0.3.0 keeps a response among the attributes, where every attempt finds it.
  WHEN strpos(CAST(l.attributes AS text), '"CamelTwinboxAnswer"') > 0 THEN 'carried out, in use'
  WHEN c.consumer IS NULL THEN CASE WHEN l.due_at = 'infinity' AND l.attempts = 0 THEN 'none, untried' ELSE 'none' END
  WHEN call_is_in_flight(c.running, c.last_called_at, l.last_dead_at) THEN CASE WHEN c.answer IS NULL THEN 'in flight' ELSE 'carried out, in use' END
  WHEN c.answer IS NOT NULL THEN CASE WHEN c.partly_done THEN 'carried out, several requests' ELSE 'carried out' END
  WHEN c.doubt <> 'settled' THEN 'unknown, in doubt' || CASE
    WHEN c.doubt = 'recent' AND c.partly_done THEN ', recent, partly done'
    WHEN c.partly_done THEN ', partly done'
    -- An operator may have given a failing call a new key since the backup.
    WHEN c.doubt = 'recent' AND l.attempts + l.failures > 0 THEN ', recent, was failing'
    WHEN c.doubt = 'recent' THEN ', recent'
    WHEN c.doubt = 'unclear' AND NOT c.waived THEN ', unclear'
    ELSE ''
  END
  WHEN c.open_calls = 0 THEN 'not carried out'
  ELSE 'unknown' || CASE WHEN c.partly_done THEN ', partly done' ELSE '' END || CASE WHEN c.at_most_once THEN ', at most once' ELSE '' END
END;

COMMENT ON FUNCTION call_state(transactional_inbox_dead_letter, transactional_inbox_call) IS
  'What is known of a stored message''s call: a state in call_rule. inbox_message shows the part before the first comma.';

CREATE VIEW call_rule AS
SELECT caution, state, string_to_array(allows, ' ') AS allows, kind IN ('untried', 'in doubt') AS is_in_doubt, repairs, advice, next_step
FROM (VALUES
  (1,  'none',                                   NULL,               'replay'),
  (2,  'none, untried',                          'untried',          'replay:error replay:sql replay:id'),
  (3,  'not carried out',                        'refused',          'replay answer repeat'),
  (4,  'carried out',                            'carried out',      'replay answer share resend'),
  (5,  'carried out, several requests',          'carried out',      'replay answer share'),
  (6,  'carried out, in use',                    'carried out',      'replay answer share'),
  (7,  'in flight',                              'in flight',        'replay answer'),
  (8,  'unknown',                                'unknown',          'replay answer start-over never-made'),
  (9,  'unknown, at most once',                  'unknown once',     'replay answer share start-over never-made'),
  (10, 'unknown, partly done',                   'partly done',      'replay answer start-over'),
  (11, 'unknown, partly done, at most once',     'partly done once', 'replay answer share start-over'),
  (12, 'unknown, in doubt, recent',              'in doubt',         'answer share start-over never-made waive make-all make replay:error replay:sql'),
  (13, 'unknown, in doubt, recent, was failing', 'in doubt',         'answer share start-over never-made waive make-all make replay:error'),
  (14, 'unknown, in doubt',                      'in doubt',         'answer share start-over never-made waive make-all make'),
  (15, 'unknown, in doubt, unclear',             'in doubt',         'answer share start-over never-made waive make-all'),
  (16, 'unknown, in doubt, recent, partly done', 'in doubt',         'answer share start-over replay:error'),
  (17, 'unknown, in doubt, partly done',         'in doubt',         'answer share start-over')
) AS rule (caution, state, kind, allows)
LEFT JOIN (VALUES
  ('untried', 'inbox-replay, inbox-discard',
   'They have had no attempt. Their error says what to check. Replay those that should take effect, by their ids, and discard the others.',
   'dead letter that a restore has left to you. Its error says what to check. Then replay it with --ids, or run inbox-discard'),
  ('refused', 'inbox-replay, call-repeat, inbox-discard',
   'No call of theirs has taken effect. Fix the cause and replay them. If the service repeats its error for the old idempotency key, use a new one.',
   'dead letter whose call has had no effect. Run inbox-replay, call-repeat or inbox-discard'),
  ('carried out', 'inbox-replay, call-answer',
   'Their calls took effect, and their responses are stored. Fix the handler and replay them, which makes no second call. If the handler cannot use the response, apply them with another one. Discarding them would not undo the calls.',
   'dead letter whose call took effect, so look at the service before you discard it. Run inbox-replay or, if the handler cannot use the answer, call-answer'),
  ('in flight', NULL, 'Their calls are in flight. Wait until they have ended.', 'its call is in flight. Try again when it has ended'),
  ('unknown', 'call-answer, call-never-made, inbox-replay',
   'Their calls may have taken effect. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service. If it has done what was asked, apply the message with its response. Call again with a new key only if it has carried out no request of the call, and will not.',
   'dead letter whose call may have taken effect. Look at the service, then run call-answer or call-never-made. But if you can fix its error, run inbox-replay, which uses the same keys'),
  ('unknown once', 'call-answer, call-never-made',
   'Their calls may have taken effect, and are never repeated by themselves. Look at the service. Apply the messages with a response if it has done what was asked, or if a missing effect is better than a second one. Call again only if it has carried out no request of the call.',
   'dead letter whose call may have taken effect. Look at the service, then run call-answer or call-never-made'),
  ('partly done', 'inbox-replay, call-answer',
   'A request of each call has succeeded. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service, make the missing requests by hand, and apply the message with a response.',
   'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer. But if you can fix its error, run inbox-replay, which uses the same keys'),
  ('partly done once', 'call-answer',
   'A request of each call has succeeded, and must not be sent twice. Look at the service, make the missing requests by hand, and apply the messages with a response.',
   'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer'),
  ('in doubt', 'call-answer',
   'Their calls may have been made before a restore. call-settle settles them from the service''s records.',
   'dead letter whose call may have been made before a restore. Run doubts, which says how to settle it with call-settle')
) AS advice (kind, repairs, advice, next_step) USING (kind);

COMMENT ON VIEW call_rule IS
  'The changes that call_decide allows in each state of a call, and the advice for a group and for one message. replay includes replay:error, replay:id and replay:sql. A mixed group gets the advice with the highest caution.';

CREATE VIEW inbox_call AS
SELECT l.id, l.consumer, l.idempotency_key AS key, rule.*
FROM transactional_inbox_dead_letter AS l
-- OFFSET has PostgreSQL look up one call at a time, whatever its statistics say after a restore.
CROSS JOIN LATERAL (
  SELECT CASE WHEN i.consumer IS NULL THEN call_state(same, c) ELSE 'none' END
  -- Passing l itself into this subquery would read its payload.
  FROM transactional_inbox_dead_letter AS same
  LEFT JOIN transactional_inbox_call AS c ON c.consumer = l.consumer AND c.idempotency_key = l.idempotency_key
  LEFT JOIN transactional_inbox AS i ON i.consumer = l.consumer AND i.idempotency_key = l.idempotency_key
  WHERE same.id = l.id
  OFFSET 0) AS call (state)
JOIN call_rule AS rule USING (state)
WHERE num_nulls(l.discarded_at) = 1 AND l.idempotency_key IS NOT NULL;

COMMENT ON VIEW inbox_call IS 'The stored messages that have a key and are not discarded, each with the rule for its call.';

CREATE FUNCTION call_decide(change text, ids bigint[], reason text, responses text[] DEFAULT NULL)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
-- The statistics may be from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
AS $$
DECLARE
  replays      CONSTANT boolean := change LIKE 'replay%';
  was_made     CONSTANT boolean := change IN ('answer', 'share');
  keeps_key    CONSTANT boolean := change IN ('make', 'make-all', 'waive');
  gets_new_key CONSTANT boolean := change IN ('repeat', 'never-made', 'start-over', 'resend');
  one     record;
  changed text[];
BEGIN
  -- While these are locked, no call begins, and none is put in doubt. An attempt also locks the call before the message.
  PERFORM FROM transactional_inbox_dead_letter AS l,
    LATERAL (SELECT FROM transactional_inbox_call WHERE consumer = l.consumer AND idempotency_key = l.idempotency_key FOR UPDATE) AS c
  WHERE id = ANY (ids);
  PERFORM FROM transactional_inbox_dead_letter WHERE id = ANY (ids) FOR NO KEY UPDATE;
  FOR one IN
    SELECT DISTINCT ON (id) id, m.consumer, key, is_in_doubt, response
    FROM unnest(ids, responses) AS given (id, response)
    JOIN inbox_call AS m USING (id)
    LEFT JOIN LATERAL (SELECT * FROM transactional_inbox_call WHERE consumer = m.consumer AND idempotency_key = m.key OFFSET 0) AS c ON true
    WHERE allows && ARRAY[change, split_part(change, ':', 1)]
      -- A payment needs its own response. And a response that is not the refusal may be a success.
      AND CASE change WHEN 'share' THEN c.at_most_once WHEN 'resend' THEN strpos(c.answer, nullif(response, '')) > 0 ELSE true END
  LOOP
    IF was_made THEN
      UPDATE transactional_inbox_call
      SET answer = one.response,
          answered_group = coalesce(answered_group, (SELECT group_id FROM twinbox_failure WHERE change = 'share' AND part = 'inbox' AND place = one.id))
      WHERE consumer = one.consumer AND idempotency_key = one.key;
    ELSIF keeps_key OR gets_new_key THEN
      UPDATE transactional_inbox_call
      SET (open_calls, partly_done, final_error, answer, answered_group) = (0, false, NULL, NULL, NULL),
          key_number = key_number + CAST(gets_new_key AS int),
          waived = waived OR change = 'waive',
          doubt = CASE WHEN doubt IS NOT NULL THEN 'settled' END
      WHERE consumer = one.consumer AND idempotency_key = one.key;
    ELSIF one.is_in_doubt THEN
      -- The call stays open, so it is repeated only while the service knows its key.
      UPDATE transactional_inbox_call SET doubt = 'settled' WHERE consumer = one.consumer AND idempotency_key = one.key;
    END IF;
    UPDATE transactional_inbox_dead_letter SET replay = true WHERE id = one.id;
    changed := array_append(changed, CASE WHEN keeps_key THEN one.key ELSE CAST(one.id AS text) END);
  END LOOP;
  RETURN twinbox_audit_add(CASE WHEN replays THEN 'inbox_replay' WHEN was_made THEN 'call_answer' WHEN change IN ('repeat', 'waive') THEN 'call_' || change
                                WHEN keeps_key THEN 'call_make' ELSE 'call_never_made' END, reason, changed);
END
$$;

COMMENT ON FUNCTION call_decide IS
  'Makes a change to the calls of those stored messages for which call_rule allows it, has the messages tried again, and returns their number. responses has one for each id: the new response or, for resend, a part of the stored one.';

-- A word such as "service" or "key" is in a restore's errors too, but may be meant for another error.
CREATE FUNCTION inbox_replay_kind(error_like text, has_ids boolean)
RETURNS text
LANGUAGE sql
IMMUTABLE
RETURN CASE WHEN error_like ~* '^%?(restored|recent|event_key|overtaken)[.%]?$|restored\. |is recent|have been made|no event_key|another id|overtaken it|dead event' THEN 'replay:error'
            WHEN has_ids THEN 'replay:id' ELSE 'replay' END;

COMMENT ON FUNCTION inbox_replay_kind IS 'The change in call_rule that a replay stands for. A filter names a doubt only if it quotes what a restore has written.';

-- The released repairs

CREATE OR REPLACE FUNCTION call_answer(id bigint, answer text, reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('answer', ARRAY[id], reason, ARRAY[answer]) $$;

CREATE OR REPLACE FUNCTION call_answer_all(ids bigint[], answer text, reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('share', ids, reason, ARRAY(SELECT answer FROM unnest(ids))) $$;

CREATE OR REPLACE FUNCTION call_repeat(ids bigint[], never_made boolean, reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide(CASE WHEN never_made THEN 'never-made' ELSE 'repeat' END, ids, reason) $$;

CREATE OR REPLACE FUNCTION call_start_over(ids bigint[], reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('start-over', ids, reason) $$;

CREATE OR REPLACE FUNCTION call_settle(ids bigint[], waive boolean, reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide(CASE waive WHEN true THEN 'waive' WHEN false THEN 'make-all' END, ids, reason) $$;

CREATE OR REPLACE FUNCTION inbox_replay(ids bigint[], reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('replay:sql', ids, reason) $$;

CREATE OR REPLACE FUNCTION inbox_replay(
  consumer text, reason text, error_like text, older_than interval DEFAULT NULL, max_rows int DEFAULT 10000, who text DEFAULT NULL)
RETURNS TABLE (requested bigint, more boolean) LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$
  SELECT call_decide(change, ids[:max_rows], reason || coalesce(' / ' || who, '')), cardinality(ids) > max_rows
  FROM inbox_replay_kind(error_like, false) AS change,
       -- Without those that would be skipped, so that a loop over `more` ends.
       LATERAL (SELECT ARRAY(SELECT id
                             FROM inbox_dead(consumer, error_like, older_than, NULL) AS dead
                             WHERE replay_requested_at IS NULL
                               AND (SELECT allows && ARRAY[change, 'replay'] FROM inbox_call WHERE id = dead.id)
                             LIMIT max_rows + 1) OFFSET 0) AS chosen (ids)
$$;

-- What shows a state, or gives advice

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
       nullif(split_part(call_state(l, c), ',', 1), 'none') AS call_state,
       l.replay,
       nullif(l.due_at, 'infinity') AS next_attempt_at,
       l.attempts,
       l.reason AS last_error,
       l.last_dead_at AS last_failed_at,
       l.discarded_at,
       l.ordering_key,
       l.message_id,
       l.published_at
FROM transactional_inbox_dead_letter AS l
LEFT JOIN transactional_inbox_call AS c ON c.consumer = l.consumer AND c.idempotency_key = l.idempotency_key;

CREATE OR REPLACE FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean)
RETURNS TABLE (repairs text, advice text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT repairs, advice
  FROM (VALUES
    (1, state NOT IN ('dead', 'failing') OR state IS NULL, NULL, NULL),
    (2, part = 'outbox' AND state = 'dead', 'outbox-replay, outbox-discard', 'Pub/Sub has rejected them too many times. Fix the cause, then replay them.'),
    (3, part = 'outbox', 'outbox-discard', 'Pub/Sub has rejected them. They are sent again by themselves.'),
    (4, NOT has_key, 'inbox-assign-key, inbox-discard', 'They arrived without a key. Assign one and replay them, or discard those whose event is applied.'),
    (5, state = 'failing' AND call_state IN ('unknown', 'unknown, partly done'), 'inbox-replay, call-answer',
        'Their calls may have taken effect. They are repeated with the same idempotency key, which is safe. If you find one at the service, you can apply its message with the response.'),
    (7, state = 'dead', 'inbox-replay, inbox-discard', 'The handler has failed too many times. Fix it or its data, then replay them.'),
    (8, true, 'inbox-replay, inbox-discard', 'They are tried again by themselves, with growing pauses. A replay tries them now.')
    UNION ALL
    SELECT 6, advice IS NOT NULL, repairs, advice FROM call_rule WHERE call_rule.state = call_state
  ) AS rule (n, applies, repairs, advice)
  WHERE applies
  ORDER BY n
  LIMIT 1
$$;

-- Only pods of 0.7.0 call this form.
CREATE OR REPLACE FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean, at_most_once boolean, partly_done boolean)
RETURNS TABLE (repairs text, advice text)
LANGUAGE sql
STABLE
AS $$
  SELECT * FROM twinbox_repairs(part, state, concat_ws(', ', call_state, CASE WHEN call_state = 'unknown' AND partly_done THEN 'partly done' END,
                                                       CASE WHEN call_state = 'unknown' AND at_most_once THEN 'at most once' END), has_key)
$$;

CREATE OR REPLACE FUNCTION inbox_next_step(state text, call_state text, replay boolean, key text)
RETURNS text
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT CASE
    WHEN call_state = 'in flight' OR call_state ~ 'partly done|in doubt' AND NOT replay THEN next_step
    WHEN state = 'held back' THEN 'waits for an earlier message of the same ordering key'
    WHEN replay OR state = 'due' THEN 'will be tried again at once'
    WHEN state = 'retrying' AND call_state LIKE 'unknown%'
      THEN 'failed, will be tried again with the same key. If the service has carried out its call, you can run call-answer'
    WHEN state = 'retrying' THEN 'failed, will be tried again'
    WHEN key IS NULL THEN 'dead letter without a key. Run inbox-assign-key and inbox-replay or, if its event is applied, inbox-discard'
    ELSE coalesce(next_step, 'dead letter. Run inbox-replay or inbox-discard')
  END
  FROM (SELECT min(next_step) FROM call_rule WHERE call_rule.state = call_state) AS rule (next_step)
$$;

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
  CROSS JOIN twinbox_repairs(CASE WHEN here.state IS NULL THEN 'outbox' ELSE 'inbox' END, coalesce(here.state, there.state),
                             (SELECT call.state FROM inbox_call AS call WHERE id = stored), its_key IS NOT NULL) AS r
$$;
