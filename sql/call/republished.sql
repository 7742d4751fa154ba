-- Marks a republished event's external call as possibly made, because a database restore may have erased the record of an earlier call.
-- Records the current route, or the call could never be made. After a restore that Twinbox has noticed, call_doubt has marked the call first.
INSERT INTO transactional_inbox_call (consumer, idempotency_key, called_at, route_version)
SELECT :consumer, :key, CAST(:since AS timestamptz), :routeVersion
WHERE NOT EXISTS (
  SELECT
  FROM transactional_inbox
  WHERE consumer = :consumer
    AND idempotency_key = :key)
ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO NOTHING
