-- If the first migration has not run yet, returns a team's own table that has the name of Twinbox's outbox or inbox.
WITH existing AS (
  SELECT relname
  FROM pg_class
  JOIN pg_namespace AS n ON n.oid = relnamespace
  WHERE nspname = current_schema()
)
SELECT format('%I.%I', current_schema(), relname)
FROM existing
WHERE relname IN ('pubsub_outbox', 'transactional_inbox')
  AND NOT EXISTS (SELECT FROM existing WHERE relname = 'pubsub_outbox_queue')
ORDER BY relname
LIMIT 1
