-- Repeats calls whose outcome Twinbox does not know, with a new idempotency key. Check at the external service first: if it has acted on any
-- request of a call, or is still processing one, it will act twice. A call is skipped if one of its requests is known to have succeeded.
-- @ids     Event ids, message keys, stored:ID or groups of failures, separated by commas
-- @reason  How you know that the calls were never made; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)
)
SELECT call_repeat(array_agg(id), true, :reason) AS requested, ARRAY(SELECT name FROM given) AS asked
FROM inbox_message
WHERE id = ANY (ARRAY(SELECT id FROM given))
  AND :consumer IN (consumer, '')
