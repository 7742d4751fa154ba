-- Lets the console say how a consumer's handler runs.
SELECT twinbox_lock_with_retries('LOCK transactional_inbox_consumer');

ALTER TABLE transactional_inbox_consumer ADD handler_runs text;

COMMENT ON COLUMN transactional_inbox_consumer.handler_runs IS 'How its handler runs, and why, in the process that was seen last.';
