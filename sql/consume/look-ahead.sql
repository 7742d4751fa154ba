-- Whether take-key.sql might find a stored copy or a call for any of the messages that are next in line.
SELECT
  EXISTS (
    SELECT
    FROM unnest(:keys) AS next (key)
    WHERE EXISTS (
      SELECT
      FROM transactional_inbox_dead_letter
      WHERE consumer = :consumer
        AND dead_letter_key = 'key:' || next.key
      -- Has PostgreSQL look up each key, instead of reading all stored messages.
      OFFSET 0))
  -- A call for any key counts, because a pod that still has the call route may be making more.
  OR EXISTS (
    SELECT
    FROM transactional_inbox_call
    WHERE consumer = :consumer)
