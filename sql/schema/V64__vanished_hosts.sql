-- A message becomes a dead letter if the host that it chooses stays unavailable.

SELECT twinbox_lock_with_retries('LOCK transactional_inbox_call IN ACCESS EXCLUSIVE MODE');

ALTER TABLE transactional_inbox_call ADD host_down_since timestamptz;

COMMENT ON COLUMN transactional_inbox_call.host_down_since IS
  'Since when every request has found the host that the message chooses unavailable. NULL after any other result, and for a dead letter.';
