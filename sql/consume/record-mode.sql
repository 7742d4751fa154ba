-- Saves how the consumer's handler runs, for the console.
UPDATE transactional_inbox_consumer
SET handler_runs = given.description
FROM (SELECT CAST(? AS text)) AS given (description)
WHERE consumer = ?
  AND handler_runs IS DISTINCT FROM given.description
