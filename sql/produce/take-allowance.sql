-- Returns how many events an operator has allowed this run, or 0. No other run gets them.
WITH taken AS (
  DELETE FROM produce_allowance WHERE topic_name = ? AND source = ? RETURNING events
)
SELECT coalesce(max(events), 0) FROM taken
