-- Makes calls again that may have taken effect, with a new idempotency key. Ask the service first: if it has done what was asked, or still does, it will do it twice.
-- @ids     The stored messages, separated by commas
-- @reason  How you know that the calls never took effect; kept in the audit trail
SELECT call_repeat(array_agg(id), true, :reason) AS requested, CAST('{' || :ids || '}' AS bigint[]) AS asked
FROM inbox_message
WHERE id = ANY (CAST('{' || :ids || '}' AS bigint[]))
  AND :consumer IN (consumer, '')
