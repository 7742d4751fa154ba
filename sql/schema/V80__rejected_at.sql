-- Records when Pub/Sub has rejected an event, and drops two columns that only 0.11.0 and earlier wrote.

SELECT twinbox_lock_with_retries(
  'ALTER VIEW twinbox_failure RESET (security_barrier); LOCK transactional_inbox_consumer, pubsub_outbox_queue');

ALTER TABLE transactional_inbox_consumer DROP new_seen_at, DROP old_seen_at;

ALTER TABLE pubsub_outbox_queue ADD COLUMN rejected_at timestamptz;
COMMENT ON COLUMN pubsub_outbox_queue.rejected_at IS 'When Pub/Sub last rejected this event. 0.12.0 and earlier do not set it.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW twinbox_failure RESET (security_barrier)');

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
