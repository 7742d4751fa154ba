-- Records the outcome of a call after an attempt that did not apply the message. Never overwrites a response that an operator has set.
UPDATE transactional_inbox_call
SET answer = coalesce(answer, :#response),
    -- open_calls counts the attempts that the external service may have acted on, so subtract this attempt if the service did not. Do so
    -- only while the attempt is still in the array "running", so that a retry of this statement does not subtract twice.
    open_calls = CASE WHEN :#notCarriedOut AND :#callBegan = ANY (running) THEN greatest(open_calls - 1, 0) ELSE open_calls END,
    partly_done = partly_done OR :#partlyDone AND open_calls > 0,
    final_error = coalesce(final_error, CASE WHEN at_most_once AND :#dead AND NOT :#notCarriedOut THEN left(:#reason, 4000) END),
    running = array_remove(running, :#callBegan)
WHERE consumer = :#${properties:twinbox.consumer}
  AND idempotency_key = :#key
