-- Records that an attempt has ended without effect on the database, and what became of its call. An operator's response stays.
UPDATE transactional_inbox_call
SET answer = coalesce(answer, :#response),
    -- Only once, even if this statement is repeated.
    open_calls = CASE WHEN :#notCarriedOut AND :#callBegan = ANY (running) THEN greatest(open_calls - 1, 0) ELSE open_calls END,
    partly_done = partly_done OR :#partlyDone AND open_calls > 0,
    final_error = coalesce(final_error, CASE WHEN at_most_once AND :#dead AND NOT :#notCarriedOut THEN left(:#reason, 4000) END),
    running = array_remove(running, :#callBegan)
WHERE consumer = :#${properties:twinbox.consumer}
  AND idempotency_key = :#key
