-- Records the state of each event for `reconcile`, such as applied or lost. Runs once for each partition of the table "sighting".
WITH event AS MATERIALIZED (
  SELECT id, min(event_key) AS event_key, count(*) FILTER (WHERE place = 1) AS copies, min(watermark) AS watermark, bit_or(place) >= 32 AS is_lost,
         -- Flag the events that were published and applied normally. They only need counting, so the checks below skip them.
         bit_or(place) & 22 = CASE WHEN coalesce(:consumer, '') = '' THEN 2 ELSE 6 END AND count(*) FILTER (WHERE place = 1) < 2 AS is_done
  FROM sighting_slice
  GROUP BY id
),
-- Find the ordering keys whose first stored message is a dead letter, which holds back the later messages until it is repaired.
dead_letter AS MATERIALIZED (
  SELECT ordering_key, id, key
  FROM (SELECT DISTINCT ON (ordering_key) ordering_key, id, key, state, replay
        FROM inbox_message
        WHERE consumer = :consumer AND ordering_key IS NOT NULL AND state <> 'discarded'
        ORDER BY ordering_key, id) AS first
  WHERE state = 'dead' AND NOT replay
),
dead_event AS MATERIALIZED (
  SELECT first.ordering_key, o.id
  FROM (SELECT DISTINCT ON (ordering_key) ordering_key, seq, due_at
        FROM pubsub_outbox_queue
        WHERE topic_name = :topic AND ordering_key IS NOT NULL
        ORDER BY ordering_key, seq) AS first
  JOIN pubsub_outbox AS o USING (seq)
  WHERE due_at = 'infinity'
)
INSERT INTO followed
SELECT 1, e.id, coalesce(e.event_key, c.event_key), e.copies > 1, c.id IS NOT NULL, e.watermark, d.done_at, l.id,
       coalesce(dead_letter.key, CAST(dead_letter.id AS text), CAST(dead_event.id AS text)),
       CASE
         WHEN l.state = 'discarded' AND l.call_state IN ('carried out', 'unknown') THEN 'discarded after a call'
         WHEN d.discard_reason IS NOT NULL AND c.refused_due_at IS NOT NULL THEN 'changed'
         WHEN d.discard_reason IS NOT NULL AND q.seq IS NULL OR l.state = 'discarded' THEN 'discarded'
         WHEN coalesce(i.consumer, l.consumer) IS NOT NULL AND coalesce(o.id, d.id, s.id) IS NULL AND :receives_all THEN 'not in the outbox'
         WHEN i.consumer IS NOT NULL OR l.state = 'applied' THEN 'applied'
         WHEN l.state = 'dead' AND l.replay OR l.state = 'due' THEN 'in flight'
         WHEN l.state = 'dead' AND l.call_state = 'unknown' THEN 'unknown outcome'
         WHEN l.state = 'dead' AND l.attempts = 0 AND l.call_state IS NULL THEN 'undecided'
         WHEN l.state = 'dead' THEN 'dead letter'
         WHEN l.state = 'retrying' THEN 'failing'
         WHEN l.state = 'held back' AND dead_letter.id IS NOT NULL THEN 'held back by a dead letter'
         WHEN l.state = 'held back' THEN 'held back'
         WHEN q.due_at = 'infinity' THEN 'dead'
         WHEN dead_event.id IS NOT NULL THEN 'held back by a dead event'
         WHEN q.seq IS NOT NULL THEN 'queued'
         WHEN e.is_lost THEN 'lost'
         WHEN d.id IS NOT NULL AND coalesce(:consumer, '') = '' THEN 'published'
         -- Pub/Sub redelivers within 10 minutes, so a message counts as "failing" only if its last failure is recent.
         WHEN f.last_failed_at > now() - interval '15 minutes' THEN 'failing'
         WHEN d.done_at > now() - interval '15 minutes' THEN 'in flight'
         WHEN d.done_at >= :lost_before THEN CASE WHEN CAST(:paused_at AS timestamptz) IS NULL THEN 'waiting' ELSE 'paused' END
         WHEN d.done_at < :consumer_start THEN 'before the consumer began'
         WHEN d.id IS NOT NULL AND NOT :receives_all THEN 'not expected'
         WHEN o.id IS NOT NULL THEN 'lost'
         WHEN d.id IS NOT NULL THEN 'lost and deleted'
         WHEN s.id IS NOT NULL THEN 'scheduled'
         WHEN r.event_key IS NOT NULL THEN 'rejected'
         WHEN e.watermark < start.beginning THEN 'before the start'
         WHEN e.event_key IS NULL THEN 'rejected'
         -- The row is "missing" if it is too old for the next run of `produce` to read it.
         WHEN e.watermark < w.watermark - CAST(:lookback AS interval) THEN 'missing'
         WHEN e.watermark < :due_before AND e.watermark >= :dated_from THEN 'unread and due'
         ELSE 'unread'
       END,
       start.beginning
FROM event AS e
-- OFFSET 0 forces index lookups, so that the large tables are not scanned once for each partition of events.
LEFT JOIN LATERAL (SELECT id, seq, topic_name, created_at FROM pubsub_outbox WHERE id = e.id OFFSET 0) AS o ON true
LEFT JOIN pubsub_outbox_queue AS q ON q.seq = o.seq
LEFT JOIN LATERAL (SELECT id, topic_name, done_at, discard_reason FROM pubsub_outbox_done WHERE id = e.id OFFSET 0) AS d ON true
LEFT JOIN LATERAL (SELECT id, greatest(due_at, scheduled_at) AS due_at FROM pubsub_outbox_scheduled WHERE id = e.id OFFSET 0) AS s ON true
LEFT JOIN (SELECT DISTINCT event_key
           FROM produce_reject
           WHERE topic_name = :topic AND source = :source) AS r ON r.event_key = e.event_key
LEFT JOIN produce_changed AS c ON c.id = e.id AND c.accepted_hash IS DISTINCT FROM c.payload_hash
LEFT JOIN produce_watermark AS w ON w.topic_name = :topic AND w.source = :source AND w.backfill = ''
CROSS JOIN LATERAL (SELECT greatest(w.beginning, CAST(:produce_from AS timestamptz))) AS start (beginning)
LEFT JOIN LATERAL (SELECT consumer FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = CAST(e.id AS text) OFFSET 0) AS i ON true
LEFT JOIN transactional_inbox_failure AS f ON f.consumer = :consumer AND f.idempotency_key = CAST(e.id AS text)
LEFT JOIN inbox_message AS l ON l.consumer = :consumer AND l.key = CAST(e.id AS text)
LEFT JOIN dead_letter ON dead_letter.ordering_key = l.ordering_key
LEFT JOIN dead_event ON dead_event.ordering_key = q.ordering_key
CROSS JOIN LATERAL (SELECT coalesce(o.created_at, d.done_at, l.last_failed_at, s.due_at)) AS first_seen (at)
WHERE NOT is_done
  AND (e.copies > 0 OR c.last_seen_at >= :from AND c.last_seen_at < :until
       OR coalesce(o.topic_name, d.topic_name, :topic) = :topic AND coalesce(at >= :from AND at < :until, i.consumer IS NOT NULL))
UNION ALL
SELECT count(*), NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, CASE WHEN coalesce(:consumer, '') = '' THEN 'published' ELSE 'applied' END, NULL
FROM event
WHERE is_done
HAVING count(*) > 0
