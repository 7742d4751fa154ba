-- Moves a batch of scheduled events that are due into the outbox, and returns whether there may be more.
-- The function claims them with FOR UPDATE SKIP LOCKED, so dispatchers share the work (sql/functions/outbox.sql).
SELECT outbox_move_due(:#${properties:topic.name})
