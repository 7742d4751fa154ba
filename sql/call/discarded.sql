-- Returns a warning if this transaction has discarded messages whose call was made, or may have been made.
SELECT format('The call %s for %s. A discarded message can never be applied. Undo its call at the service. If this is a dry run, you can still run call-answer instead of discarding it. Ids: %s',
              CASE call_state WHEN 'carried out' THEN 'was made' ELSE 'may have been made' END,
              count(*) || CASE count(*) WHEN 1 THEN ' message' ELSE ' messages' END,
              array_to_string((array_agg('stored:' || id ORDER BY id))[1 : 10], ', ') || CASE WHEN count(*) > 10 THEN ' and more.' ELSE '.' END)
FROM inbox_message
WHERE discarded_at = now()
  AND call_state IN ('carried out', 'unknown')
GROUP BY call_state
ORDER BY call_state
