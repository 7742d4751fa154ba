-- Applies a stored message whose call took effect, with the response that you have found at the service.
-- @id      The event's id, the message's key, or the id of the stored message
-- @answer  The response, as handle.camel.yaml expects it in ${variable.response}
-- @reason  Why, for example an incident number; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :id)
)
-- A response belongs to one call. The subquery fails if there are several.
SELECT call_answer(min(id), :answer, :reason) AS requested, ARRAY(SELECT name FROM given) AS asked
FROM inbox_message
WHERE id = (SELECT id FROM given)
  AND :consumer IN (consumer, '')
