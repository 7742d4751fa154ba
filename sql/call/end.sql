-- Saves the result of an external call when its message could not be applied. Keeps any existing response, as an operator may have set it.
UPDATE transactional_inbox_call
SET answer = coalesce(answer, :#response),
    -- If the external service did not act on this attempt, remove it from open_calls, the count of attempts that may have had an effect. The check
    -- of "running" keeps a retry of this statement from subtracting twice.
    open_calls = CASE WHEN :#notCarriedOut AND :#callBegan = ANY (running) THEN greatest(open_calls - 1, 0) ELSE open_calls END,
    partly_done = partly_done OR :#partlyDone AND open_calls > 0,
    final_error = coalesce(final_error, CASE WHEN at_most_once AND :#dead AND NOT :#notCarriedOut THEN left(:#reason, 4000) END),
    -- An attempt without a request passes NULL, which keeps the last refusal. One that was not refused passes '', which clears it.
    refusal = nullif(coalesce(:#refusal, refusal), ''),
    refused_at = CASE CAST(:#refusal AS text) <> '' WHEN true THEN now() WHEN false THEN NULL ELSE refused_at END,
    -- An attempt without a request passes NULL here too.
    host_down_since = CASE WHEN :#dead OR NOT :#hostIsDown THEN NULL WHEN :#hostIsDown THEN coalesce(host_down_since, now()) ELSE host_down_since END,
    running = array_remove(running, :#callBegan)
WHERE consumer = :#${properties:twinbox.consumer}
  AND idempotency_key = :#key
