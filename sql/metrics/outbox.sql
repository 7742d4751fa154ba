-- Counts the events that have not been published yet, for every topic in the database.
-- @events       Events that are not published yet, by state: due, waiting (for a retry) or dead
-- @age_seconds  How long the oldest event has been due for publishing. Ignores dead events and events in backoff
WITH queue AS (
  SELECT topic_name AS topic,
         CASE WHEN due_at = 'infinity' THEN 'dead' WHEN due_at > now() THEN 'waiting' ELSE 'due' END AS state,
         count(*) AS events,
         min(due_at) AS due_at
  FROM pubsub_outbox_queue
  GROUP BY 1, 2
)
SELECT topic, state,
       coalesce(events, 0) AS events,
       CASE WHEN state = 'due' THEN coalesce(extract(EPOCH FROM now() - due_at), 0) END AS age_seconds
FROM (SELECT :topic AS topic UNION SELECT topic FROM queue) AS topics
CROSS JOIN (VALUES ('due'), ('waiting'), ('dead')) AS states (state)
LEFT JOIN queue USING (topic, state)
