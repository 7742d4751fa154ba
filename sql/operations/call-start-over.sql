-- Repeats calls from their first request, with a new idempotency key. Unlike call-never-made, it also repeats a call in which a request has
-- already succeeded. The service acts on that request a second time, so use this only if the repeat is harmless, as with a login.
-- @ids     Event ids, message keys, stored:ID or groups of failures, separated by commas
-- @reason  Why a second request does no harm; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)
)
SELECT call_start_over(array_agg(id), :reason) AS requested, ARRAY(SELECT name FROM given) AS asked
FROM inbox_message
WHERE id = ANY (ARRAY(SELECT id FROM given))
  AND :consumer IN (consumer, '')
