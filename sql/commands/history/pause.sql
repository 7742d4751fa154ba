-- Returns the consumer's pause, if any, and locks it, so that nobody can resume the consumer before this transaction ends.
SELECT still_running
FROM twinbox_hold_pause(:consumer)
