-- Like call-never-made, but also for calls of which a request has succeeded. That request is carried out a second time, so use this only if that does no harm, as with a login.
-- @ids     Event ids, message keys, ids of stored messages or groups of failures, separated by commas
-- @reason  Why a second request does no harm; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)
)
SELECT call_start_over(array_agg(id), :reason) AS requested, ARRAY(SELECT name FROM given) AS asked
FROM inbox_message
WHERE id = ANY (ARRAY(SELECT id FROM given))
  AND :consumer IN (consumer, '')
