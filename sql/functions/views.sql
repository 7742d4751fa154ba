-- The views. Edit them here, and generate a migration as CONTRIBUTING.md describes. Twinbox runs only the migrations.
-- sql/schema/R__roles.sql sets who may read each view.

-- ==== call_rule
-- Lists the allowed repairs and the advice for operators for each state of an external call. In the column "allows", "replay" also allows every
-- variant of replay. For a group of calls in different states, operators see the advice with the highest "caution".

CREATE OR REPLACE VIEW call_rule AS
SELECT caution, state, string_to_array(allows, ' ') AS allows, kind IN ('untried', 'in doubt') AS is_in_doubt, repairs, advice, next_step
FROM (VALUES
  (1,  'none',                                   NULL,               'replay'),
  (2,  'none, untried',                          'untried',          'replay:error replay:id'),
  (3,  'not carried out',                        'refused',          'replay answer repeat'),
  (4,  'carried out',                            'carried out',      'replay answer share resend'),
  (5,  'carried out, several requests',          'carried out',      'replay answer share'),
  (6,  'carried out, in use',                    'carried out',      'replay answer share'),
  (7,  'in flight',                              'in flight',        'replay answer'),
  (8,  'unknown',                                'unknown',          'replay answer start-over never-made'),
  (9,  'unknown, at most once',                  'unknown once',     'replay answer share start-over never-made'),
  (10, 'unknown, partly done',                   'partly done',      'replay answer start-over'),
  (11, 'unknown, partly done, at most once',     'partly done once', 'replay answer share start-over'),
  (12, 'unknown, settings changed',              'settings',         'replay answer start-over never-made same-account'),
  (13, 'unknown, partly done, settings changed', 'settings, partly', 'replay answer start-over same-account'),
  (14, 'unknown, in doubt, recent',              'in doubt',         'answer share start-over never-made waive make-all make replay:error'),
  (15, 'unknown, in doubt, recent, was failing', 'in doubt',         'answer share start-over never-made waive make-all make replay:error'),
  (16, 'unknown, in doubt',                      'in doubt',         'answer share start-over never-made waive make-all make'),
  (17, 'unknown, in doubt, unclear',             'in doubt',         'answer share start-over never-made waive make-all'),
  (18, 'unknown, in doubt, recent, partly done', 'in doubt',         'answer share start-over replay:error'),
  (19, 'unknown, in doubt, partly done',         'in doubt',         'answer share start-over')
) AS rule (caution, state, kind, allows)
LEFT JOIN (VALUES
  ('untried', 'inbox-replay, inbox-discard',
   'These messages have not been attempted. Their error says what to check. Replay those that should be applied, by their ids, and discard the others.',
   'dead letter that a restore has left to you. Its error says what to check. Then replay it with --ids, or run inbox-discard'),
  ('refused', 'inbox-replay, call-repeat, inbox-discard',
   'The calls of these messages had no effect. If the service gave a reason, the operation payload shows it. Fix the cause and replay the messages. If the service repeats its error for the old idempotency key, use a new one.',
   'dead letter whose call was not made. Run inbox-replay, call-repeat or inbox-discard'),
  ('carried out', 'inbox-replay, call-answer',
   'The calls of these messages were made, and their responses are stored. Fix the handler and replay the messages, which makes no second call. If the handler cannot use the response, apply them with another one. Discarding them would not undo the calls.',
   'dead letter whose call was made, so look at the service before you discard it. Run inbox-replay or, if the handler cannot use the response, call-answer'),
  ('in flight', NULL, 'The calls of these messages are in flight. Wait until they have ended.', 'its call is in flight. Try again when it has ended'),
  ('unknown', 'call-answer, call-never-made, inbox-replay',
   'The calls of these messages may have been made. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service. If it has done what was asked, apply the message with its response. Call again with a new key only if the service has acted on no request of the call, and will not.',
   'dead letter whose call may have been made. Look at the service, then run call-answer or call-never-made. But if you can fix its error, run inbox-replay, which uses the same keys'),
  ('unknown once', 'call-answer, call-never-made',
   'The calls of these messages may have been made, and are never repeated automatically. Look at the service. Apply the messages with a response if it has done what was asked, or if a missing effect is better than a second one. Call again only if the service has acted on no request of the call.',
   'dead letter whose call may have been made. Look at the service, then run call-answer or call-never-made'),
  ('partly done', 'inbox-replay, call-answer',
   'A request of each call has succeeded. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service, make the missing requests by hand, and apply the message with a response.',
   'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer. But if you can fix its error, run inbox-replay, which uses the same keys'),
  ('partly done once', 'call-answer',
   'A request of each call has succeeded, and must not be sent twice. Look at the service, make the missing requests by hand, and apply the messages with a response.',
   'a request of its call has succeeded, and must not be sent with a new key. Make the missing requests by hand, and run call-answer'),
  ('settings', 'call-answer, call-never-made, call-same-account',
   'The calls of these messages may have been made with other settings. Every change since a call was first made counts, not only the latest: a call may have been waiting since a move to another account. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account. If the call was made, run call-answer with its response. Run call-never-made only if the old service has acted on no request of the call, and will not.',
   'dead letter whose call may have been made with other settings. Only if the account is still the same as when the call was first made, run call-same-account. Otherwise, look in the old account, then run call-answer or call-never-made'),
  ('settings, partly', 'call-answer, call-same-account',
   'A request of each call has succeeded with other settings. Every change since a call was first made counts, not only the latest: a call may have been waiting since a move to another account. Only if the new settings lead to the same account at the same service, and to the same idempotency keys, as after rotating an API key, run call-same-account, which repeats the calls. Otherwise, look up each idempotency key in the old account, make the missing requests by hand, and run call-answer.',
   'a request of its call has succeeded with other settings. Only if the account is still the same as when the call was first made, run call-same-account. Otherwise, look in the old account, make the missing requests by hand, and run call-answer'),
  ('in doubt', 'call-answer',
   'The calls of these messages may have been made before a restore. call-settle settles them from the service''s records.',
   'dead letter whose call may have been made before a restore. Run doubts, which says how to settle it with call-settle')
) AS advice (kind, repairs, advice, next_step) USING (kind);

-- ==== inbox_call
-- Lists the stored messages with the state of their external call, and the rule for that state from the view call_rule. Leaves out discarded
-- messages and those without a message key.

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

-- ==== inbox_dead
-- The dead letters, such as messages that have failed too often or arrived without a key. The column "replay" is true if a replay is pending.

CREATE OR REPLACE VIEW inbox_dead AS
SELECT id, consumer, idempotency_key AS key, last_dead_at AS dead_at, attempts, reason AS last_error, published_at, message_id, replay,
       ordering_key,
       (SELECT count(*)
        FROM transactional_inbox_dead_letter AS later
        WHERE later.consumer = l.consumer
          AND later.ordering_key = l.ordering_key
          AND later.id > l.id
          AND later.discarded_at IS NULL) AS holds_back
FROM transactional_inbox_dead_letter AS l
WHERE discarded_at IS NULL
  AND due_at = 'infinity'
  -- Leave out a dead letter if another delivery of the same message has been applied.
  AND NOT EXISTS (
    SELECT
    FROM transactional_inbox AS i
    WHERE i.consumer = l.consumer
      AND i.idempotency_key = l.idempotency_key);

-- ==== inbox_failing
-- Messages whose handler has failed, and that will be tried again.

CREATE OR REPLACE VIEW inbox_failing AS
SELECT consumer, idempotency_key AS key, attempts, last_error, last_failed_at
FROM transactional_inbox_failure AS f
-- Only an upgraded database has rows in this table. Ignore old rows, because their messages may have expired in Pub/Sub.
WHERE last_failed_at > now() - interval '1 hour'
  AND NOT EXISTS (
    SELECT
    FROM transactional_inbox AS i
    WHERE i.consumer = f.consumer
      AND i.idempotency_key = f.idempotency_key)
UNION ALL
SELECT consumer, idempotency_key, attempts, reason, last_dead_at
FROM transactional_inbox_dead_letter
WHERE due_at < 'infinity'
  AND failures > 0
  AND discarded_at IS NULL;

-- ==== inbox_message
-- Stored messages, without their payloads.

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

-- ==== outbox_dead
-- Events that Pub/Sub has rejected too many times. Later events of the same ordering key wait for them.

CREATE OR REPLACE VIEW outbox_dead AS
SELECT o.id,
       q.topic_name AS topic,
       q.attempts,
       q.last_error,
       q.ordering_key,
       o.created_at
FROM pubsub_outbox_queue AS q
JOIN pubsub_outbox AS o ON o.seq = q.seq
WHERE q.due_at = 'infinity';

-- ==== produce_schedule
-- The sources that set twinbox.produce.schedule, and when their next run is due.

CREATE OR REPLACE VIEW produce_schedule AS
SELECT name AS topic_name, source, schedule, due_at, seen_at, greatest(now() - due_at, interval '0') AS overdue
FROM (SELECT DISTINCT ON (name, source) * FROM twinbox_tick WHERE job = 'produce' ORDER BY name, source, seen_at DESC) AS t
WHERE schedule <> ''
  -- Hide removed sources, which are those that no process has reported for two days and that have no rows in produce_run.
  AND (seen_at > now() - interval '2 days' OR EXISTS (SELECT FROM produce_run AS r WHERE r.topic_name = t.name AND r.source = t.source));

-- ==== pubsub_outbox_status
-- Every event with its state: scheduled, due, waiting for its next attempt, dead, published or discarded.

CREATE OR REPLACE VIEW pubsub_outbox_status AS
SELECT id,
       coalesce(event.topic_name, done.topic_name) AS topic_name,
       coalesce(event.source, done.source) AS source,
       event.ordering_key,
       event.created_at,
       CASE
         WHEN queue.due_at = 'infinity' THEN 'dead'
         WHEN queue.due_at > now() THEN 'waiting'
         WHEN queue.due_at <= now() THEN 'due'
         WHEN done.message_id IS NOT NULL THEN 'published'
         WHEN done.discard_reason IS NOT NULL THEN 'discarded'
       END AS state,
       queue.due_at,
       coalesce(queue.attempts, 0) AS attempts,
       queue.last_error,
       done.done_at,
       done.message_id,
       done.discard_reason,
       -- lock_id, locked_at and discarded_by are always NULL. Removing a column would mean dropping the view, with users' grants and views on it.
       CAST(NULL AS text) AS lock_id,
       CAST(NULL AS timestamptz) AS locked_at,
       queue.due_at AS next_retry_at,
       CASE WHEN done.message_id IS NOT NULL THEN done.done_at END AS completed_at,
       -- The time at which an event became dead is not recorded, so dead_at shows when the event was emitted.
       CASE WHEN queue.due_at = 'infinity' THEN event.created_at END AS dead_at,
       CASE WHEN done.discard_reason IS NOT NULL THEN done.done_at END AS discarded_at,
       CAST(NULL AS text) AS discarded_by
FROM pubsub_outbox AS event
FULL JOIN pubsub_outbox_done AS done USING (id)
LEFT JOIN pubsub_outbox_queue AS queue USING (seq)
UNION ALL
SELECT id, topic_name, source, ordering_key, NULL, 'scheduled', due_at, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL
FROM pubsub_outbox_scheduled AS s
WHERE NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = s.id) AND NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = s.id);

-- ==== reconcile_open
-- The unresolved differences in totals that `reconcile` has found and, under the empty name, the events that need a repair. They are resolved once an
-- operator accepts them, or a later run covers their time range and finds nothing else than what was accepted.

CREATE OR REPLACE VIEW reconcile_open AS
SELECT id, consumer, name, checked_at, since, first_lost_at
FROM reconcile_result AS d
WHERE may_be_open AND accepted_at IS NULL AND (result = 'different' OR result = 'failed' AND findings IS NOT NULL)
  AND NOT EXISTS (SELECT FROM reconcile_result
                  WHERE consumer = d.consumer AND name = d.name AND checked_at > d.checked_at AND NOT is_advisory
                    AND (result = 'balanced' OR result = d.result AND accepted_at IS NOT NULL
                         -- If the totals are empty despite events, only a nightly run counts, because it raises an alarm of its own.
                         OR CASE name WHEN '' THEN is_excused ELSE result = 'nothing compared' AND (is_excused OR scheduled AND NOT is_excused) END)
                    AND unsettled = 0 AND since <= greatest(d.since, origin)
                    -- A stored result without is_excused has not looked for all faults of events, so it does not resolve them.
                    AND CASE name WHEN '' THEN is_excused IS NOT NULL ELSE until >= d.until END
                  OFFSET 0);

-- ==== transactional_inbox_call_state
-- The stored messages with the state of their call to an external service, such as 'in flight'. The view call_rule lists all states.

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

-- ==== twinbox_failure
-- Lists the events and messages that are failing or dead. The column "name" is their topic or consumer. Rows with the same group_id failed in the
-- same way, so an operator can repair them together. A failure that joins its group later has a higher mark.

CREATE OR REPLACE VIEW twinbox_failure AS
SELECT 'group-' || to_hex(hashtextextended(concat_ws(' ', part, name, state, call_state, key IS NULL, partly_done), error_kind) & 281474976710655) AS group_id,
       part, name, state, call_state, id, place, key, ordering_key, attempts, error, first_at, last_at, next_attempt_at, partly_done,
       coalesce(CAST(1000000 * extract(EPOCH FROM joined_at) AS bigint), place) AS mark
FROM (SELECT 'inbox' AS part, l.consumer AS name, CASE l.due_at WHEN 'infinity' THEN 'dead' ELSE 'failing' END AS state, m.call_state,
             CAST(id AS text) AS id, id AS place, l.idempotency_key AS key, l.ordering_key, l.attempts, l.reason AS error,
             coalesce(l.error_kind, twinbox_error_kind(l.reason)) AS error_kind,
             least(l.stuck_since, l.last_dead_at) AS first_at, l.last_dead_at AS last_at,
             CASE WHEN l.replay THEN now() ELSE nullif(l.due_at, 'infinity') END AS next_attempt_at,
             -- partly_done is NULL instead of false, so that it does not change the group_id of ordinary failures (concat_ws skips NULL).
             CASE WHEN m.call_state = 'unknown' THEN (
               SELECT true FROM transactional_inbox_call AS c WHERE c.consumer = l.consumer AND c.idempotency_key = l.idempotency_key AND c.partly_done)
             END AS partly_done,
             CASE l.due_at WHEN 'infinity' THEN l.last_dead_at ELSE l.stuck_since END AS joined_at
      FROM transactional_inbox_dead_letter AS l
      JOIN inbox_message AS m USING (id)
      -- Filter on the table's columns instead of the view's computed state ('dead' or 'retrying'), so PostgreSQL can estimate rows.
      WHERE l.discarded_at IS NULL
        AND (l.due_at = 'infinity' OR l.due_at IS NOT NULL AND l.failures > 0)
        -- OFFSET 0 prevents an anti-join. PostgreSQL would underestimate its rows, and choose a plan that can take minutes.
        AND NOT EXISTS (SELECT FROM transactional_inbox AS i WHERE i.consumer = l.consumer AND i.idempotency_key = l.idempotency_key OFFSET 0)
      UNION ALL
      -- The first rejection's time is not recorded, so first_at is when the event was emitted.
      SELECT 'outbox', q.topic_name, CASE q.due_at WHEN 'infinity' THEN 'dead' ELSE 'failing' END, NULL,
             CAST(o.id AS text), seq, CAST(o.id AS text), q.ordering_key, q.attempts, q.last_error,
             twinbox_error_kind(coalesce(q.last_error, '')),
             o.created_at, q.rejected_at, nullif(q.due_at, 'infinity'), NULL, CASE q.due_at WHEN 'infinity' THEN q.rejected_at END
      FROM pubsub_outbox_queue AS q
      JOIN pubsub_outbox AS o USING (seq)
      WHERE q.attempts > 0 OR q.due_at = 'infinity') AS failure;

-- ==== twinbox_hold
-- Has a row while the database is on hold. During a hold, consume and dispatch start no work, because they could repeat or skip events.

CREATE OR REPLACE VIEW twinbox_hold AS
SELECT held_at, active_at AS backup, cause, released,
       CASE cause
         WHEN 'copy' THEN 'The database is a copy, as after a recovery, a clone, a dump or a move'
         WHEN 'timeline' THEN 'The database has been recovered or has failed over, and no running process has confirmed that it lost nothing'
         WHEN 'lost heartbeat' THEN 'The database has gone back in time: it has lost the heartbeat of a running process'
         WHEN 'lost work' THEN 'The database has gone back in time: it has lost an event or a call of a running process'
         ELSE 'The command restore has begun'
       END AS why,
       'Run restore, which begins with a dry run (docs/restore.md)' AS advice
FROM twinbox_database
WHERE held_at IS NOT NULL;

-- ==== twinbox_part
-- Lists the consumers, queries and receivers that this database knows, and when each last showed a sign of life. The name of a query or a
-- receiver is TOPIC/SOURCE. Any sign of life ends a retirement.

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

-- ==== twinbox_pause_status
-- Lists each pause, with the number of processes that have confirmed it, and the names of those that have not. A process without a heartbeat for
-- a minute counts as stopped.

CREATE OR REPLACE VIEW twinbox_pause_status AS
SELECT part, name, paused_at, who, reason,
       (SELECT count(*) FROM twinbox_process AS r WHERE r.confirmed = p.id AND seen_at > now() - interval '1 minute') AS confirmed,
       (SELECT string_agg(process, ', ' ORDER BY process)
        FROM (SELECT process || CASE WHEN seen_at < now() - interval '15 seconds' THEN ' (does not respond)' ELSE '' END
              FROM twinbox_process AS r
              WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id AND seen_at > now() - interval '1 minute') AS running (process)) AS still_running,
       (SELECT count(*) FROM twinbox_process AS r
        WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id
          AND seen_at > now() - interval '1 minute' AND seen_at < now() - interval '15 seconds') AS not_responding
FROM twinbox_pause AS p;

-- ==== twinbox_served
-- Lists the jobs that a running service would run on request. A job's name is that of a consumer, or TOPIC/SOURCE for a query.

CREATE OR REPLACE VIEW twinbox_served AS
SELECT DISTINCT served.job, served.topic, served.name
FROM twinbox_process
CROSS JOIN jsonb_to_recordset(jobs) AS served (job text, topic text, name text)
WHERE seen_at > now() - interval '30 seconds';
