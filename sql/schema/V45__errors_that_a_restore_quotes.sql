-- A restore quotes a message's last error in its own. That is no new failure, so the trigger must not read it again.
-- Otherwise it changes the call that the same statement is putting in doubt, and PostgreSQL rejects the statement.

SELECT twinbox_lock_with_retries('LOCK transactional_inbox_dead_letter IN SHARE ROW EXCLUSIVE MODE');

CREATE OR REPLACE TRIGGER transactional_inbox_dead_letter_read_old_error
BEFORE INSERT OR UPDATE OF reason ON transactional_inbox_dead_letter
FOR EACH ROW WHEN (new.reason NOT LIKE 'Restored. %') EXECUTE FUNCTION inbox_read_old_error();
