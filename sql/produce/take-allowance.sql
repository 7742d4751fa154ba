-- Returns what an operator has approved with produce-allow, or zeros. Deletes the approval, so only one run uses it.
WITH taken AS (
  DELETE FROM produce_allowance WHERE topic_name = ? AND source = ? RETURNING events, amount
)
SELECT coalesce(max(events), 0) AS events, coalesce(max(amount), 0) AS amount, 0 AS unreadable FROM taken
