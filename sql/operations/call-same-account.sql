-- Repeats calls that have been waiting since a setting changed, with their old idempotency keys. Use it only if the settings that are deployed now
-- lead to the same account at the same service as the old ones, as after rotating an API key. Otherwise, or if the changed setting is part of the
-- idempotency key, the calls are made a second time.
-- @ids     Event ids, message keys, ids of stored messages or groups of failures, separated by commas
-- @reason  How you know that the account is the same; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)
)
SELECT call_decide('same-account', array_agg(id), :reason) AS requested, ARRAY(SELECT name FROM given) AS asked
FROM inbox_message
WHERE id = ANY (ARRAY(SELECT id FROM given))
  AND :consumer IN (consumer, '')
