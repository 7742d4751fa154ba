-- Lists the consumer's discarded messages, until their retention period is over. Messages whose call was made, or may have been made, come
-- first. The others follow, newest first.
-- @limit=100  The maximum number of rows to show
SELECT id, consumer, (twinbox_event_name(NULL, id)).*, key, call_state, discarded_at, last_error, count(*) OVER () AS rows_without_limit
FROM inbox_message
WHERE :consumer IN (consumer, '')
  AND discarded_at IS NOT NULL
  AND last_error <> 'erased'
ORDER BY call_state IN ('carried out', 'unknown') IS TRUE DESC, discarded_at DESC, id
LIMIT :limit
