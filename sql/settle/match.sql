-- Finds the message of each record. The key that was sent begins with the message's key, and may have a suffix such as /2 or -refund.
-- A header row is dropped.
DELETE FROM made WHERE line = 1 AND sent_key ~* '^[a-z_ -]*key *$';

UPDATE made
SET key = (
  SELECT candidate
  FROM btrim(sent_key) AS sent, generate_series(length(sent), 1, -1) AS n, left(sent, n) AS candidate
  WHERE substr(sent, n + 1, 1) !~ '[[:alnum:]]' AND inbox_knows(:consumer, candidate)
  ORDER BY n DESC
  LIMIT 1)
