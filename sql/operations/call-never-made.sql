-- Makes calls again that may have taken effect, with a new idempotency key. Ask the service first: if it has carried out any request of a call, or still does, it will do that twice. Skips calls of which a request is known to have succeeded.
-- @ids     Event ids, message keys, ids of stored messages or groups of failures, separated by commas
-- @reason  How you know that the calls never took effect; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)
)
SELECT call_repeat(array_agg(id), true, :reason) AS requested, ARRAY(SELECT name FROM given) AS asked
FROM inbox_message
WHERE id = ANY (ARRAY(SELECT id FROM given))
  AND :consumer IN (consumer, '')
