-- Deletes the copy of a message that a subscription without ordering has delivered, because the message has arrived again in order.
DELETE FROM transactional_inbox_dead_letter
WHERE consumer = :consumer
  AND dead_letter_key = 'key:' || :key
  AND discarded_at IS NULL
  AND strpos(CAST(attributes AS text), '"CamelTwinboxUnordered"') > 0
