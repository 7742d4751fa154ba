-- Returns for how many days the consumer's subscription may have kept a message.
SELECT greatest(7, extract(DAY FROM max(longest_retention)))
FROM transactional_inbox_consumer
WHERE consumer = :consumer
