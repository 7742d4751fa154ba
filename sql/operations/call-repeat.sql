-- Repeats refused calls with a new idempotency key, and applies their messages. It covers all of the consumer's dead letters unless you
-- filter them. Calls that may have been made are skipped.
-- @error_like=  Only messages whose last error contains this text
-- @ids=         Only these messages, which need not be dead letters: event ids, message keys, stored:ID or groups of failures, separated by commas
-- @reason       Your reason, such as an incident number; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)
)
SELECT call_repeat(array_agg(id), false, :reason) AS requested,
       CASE WHEN EXISTS (TABLE given) THEN ARRAY(SELECT name FROM given) ELSE array_agg(CAST(id AS text)) END AS asked
FROM inbox_message
WHERE (consumer = :consumer OR :consumer = '' AND EXISTS (TABLE given))
  AND (last_error ILIKE '%' || :error_like || '%') IS NOT FALSE
  AND CASE WHEN EXISTS (TABLE given) THEN id IN (SELECT id FROM given) ELSE state = 'dead' END
