-- Returns whether all of the given messages have been stored or applied, and so may be acknowledged.
SELECT bool_and(
         EXISTS (
           SELECT
           FROM transactional_inbox_dead_letter
           WHERE consumer = :consumer AND dead_letter_key = coalesce('key:' || key, 'message:' || m.message_id)
           OFFSET 0)
         OR EXISTS (SELECT FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = key OFFSET 0))
FROM unnest(:keys, :messageIds) AS m (key, message_id)
