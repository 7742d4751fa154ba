-- Shows the current state of the messages or events that a repair changed: applied, published, pending, failed again, held back or
-- discarded. For request-run, it shows how each run has ended.
-- @repair  The repair's number, as the operation audit shows it
WITH repair AS (
  -- While --wait is waiting, it follows a thousand ids at a time.
  SELECT at, action, unnest(CASE WHEN start IS NULL THEN ids ELSE ids[start + 1 : start + 1000] END) AS id
  FROM twinbox_audit, CAST(:page_start AS int) AS start
  WHERE id = :repair
),
followed AS (
  SELECT CASE
           -- Applying a stored message deletes its row, so a missing row means that the message was applied.
           WHEN m.id IS NULL THEN 'applied'
           WHEN m.state IN ('applied', 'discarded') THEN m.state
           WHEN m.replay THEN 'pending'
           WHEN m.state = 'held back' THEN m.state
           -- Report a message that timed out on a lock as pending, not failed, because messages replayed together often block each other.
           WHEN m.state = 'retrying' AND (SELECT waited_at = last_dead_at FROM transactional_inbox_dead_letter WHERE id = m.id) THEN 'pending'
           WHEN m.state = 'dead' OR m.last_failed_at > r.at THEN 'failed again'
           ELSE 'pending'
         END AS outcome,
         m.last_error
  FROM repair AS r
  LEFT JOIN inbox_message AS m ON m.id = CASE WHEN r.id ~ '^[0-9]{1,18}$' THEN CAST(r.id AS bigint) END
  WHERE action IN ('inbox_replay', 'inbox_discard', 'call_answer', 'call_repeat', 'call_never_made', 'call_same_account')
  UNION ALL
  SELECT CASE
           WHEN q.seq IS NULL THEN CASE WHEN done.message_id IS NULL THEN 'discarded' ELSE 'published' END
           WHEN q.attempts > 0 THEN 'failed again'
           WHEN (SELECT attempts > 0 FROM pubsub_outbox_queue
                 WHERE topic_name = q.topic_name AND ordering_key = q.ordering_key ORDER BY seq LIMIT 1) THEN 'held back'
           ELSE 'pending'
         END,
         q.last_error
  FROM repair AS r
  LEFT JOIN pubsub_outbox AS o ON o.id = twinbox_uuid(r.id)
  LEFT JOIN pubsub_outbox_queue AS q USING (seq)
  LEFT JOIN pubsub_outbox_done AS done ON done.id = twinbox_uuid(r.id)
  WHERE action IN ('outbox_replay', 'outbox_discard', 'outbox_republish')
)
SELECT outcome, count(*) AS count, mode() WITHIN GROUP (ORDER BY last_error) FILTER (WHERE outcome = 'failed again') AS error, NULL AS run
FROM followed
GROUP BY outcome
UNION ALL
SELECT coalesce(outcome, CASE WHEN expires_at > now() THEN 'pending' WHEN run_id IS NULL THEN 'expired' ELSE 'interrupted' END), 1, NULL,
       name || ': ' || coalesce(summary, CASE WHEN expires_at > now() THEN CASE WHEN run_id IS NULL THEN 'waiting for the service' ELSE 'running' END
                                              WHEN run_id IS NULL THEN 'No service took the request in time, so nothing was run.'
                                              ELSE 'The service stopped responding, and may have done some or all of the work. It is safe to ask again.' END)
FROM twinbox_request
WHERE audit_id = :repair
ORDER BY outcome, run
