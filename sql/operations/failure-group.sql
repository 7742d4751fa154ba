-- Lists the messages or events in a group of failures, oldest first. To find a call at the external service, search for its idempotency_key,
-- plus any suffix that call.camel.yaml adds. If the service has no idempotency keys, search by the time in called_at.
-- @group      The group's id, as the operation failures shows it
-- @limit=100  The maximum number of rows to show
SELECT f.id, n.event_key, n.type, f.key,
       -- A consumer without message ordering does not store the ordering key, so fall back to the ordering key in the outbox.
       coalesce(f.ordering_key, (SELECT o.ordering_key
                                 FROM transactional_inbox_dead_letter AS l
                                 JOIN pubsub_outbox AS o ON o.id = inbox_event_id(l.attributes)
                                 WHERE f.part = 'inbox' AND l.id = f.place)) AS ordering_key,
       f.attempts, f.last_at AS last_failed_at, f.next_attempt_at,
       c.idempotency_key || CASE WHEN c.key_number > 1 THEN '/' || c.key_number ELSE '' END AS idempotency_key, c.called_at,
       f.error, f.rows_without_limit
FROM (SELECT *, count(*) OVER () AS rows_without_limit
      FROM twinbox_group(:group) AS f
      WHERE CAST(:page_search AS text) IS NULL OR twinbox_failure_has(part, f.id, f.key, f.ordering_key, f.error, :page_search)
         OR (part, name, ordering_key) IN (SELECT * FROM twinbox_held_back_with(:page_search))
      ORDER BY place
      OFFSET :page_start
      LIMIT :limit) AS f
CROSS JOIN twinbox_event_name(twinbox_uuid(f.id), CASE f.part WHEN 'inbox' THEN f.place END) AS n
LEFT JOIN transactional_inbox_call AS c ON f.part = 'inbox' AND c.consumer = f.name AND c.idempotency_key = f.key
ORDER BY f.place
