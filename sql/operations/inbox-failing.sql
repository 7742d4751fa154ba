-- Lists the consumer's messages that will be retried because their handler or call has failed, newest first. The number of attempts includes
-- an attempt that is still running.
-- @error_like=  Only messages whose last error contains this text
-- @limit=100    The maximum number of rows to show
SELECT m.id, consumer, (twinbox_event_name(NULL, m.id)).*, key, m.call_state, f.attempts, f.last_error, f.last_failed_at, m.next_attempt_at,
       count(*) OVER () AS rows_without_limit
FROM inbox_failing AS f
LEFT JOIN inbox_message AS m USING (consumer, key)
WHERE :consumer IN (consumer, '')
  AND (f.last_error ILIKE '%' || :error_like || '%') IS NOT FALSE
ORDER BY f.last_failed_at DESC
LIMIT :limit
