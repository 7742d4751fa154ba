-- Returns the number of events that an operator has approved with produce-allow, or 0. Deletes the approval, so only one run uses it.
WITH taken AS (
  DELETE FROM produce_allowance WHERE topic_name = ? AND source = ? RETURNING events
)
SELECT coalesce(max(events), 0) FROM taken
