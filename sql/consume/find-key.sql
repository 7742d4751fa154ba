-- Returns whether the database has a message: as a key in the inbox or, if it was only stored, as a stored message.
SELECT EXISTS (
  SELECT FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = :key
  UNION ALL
  SELECT FROM transactional_inbox_dead_letter WHERE consumer = :consumer AND dead_letter_key = 'key:' || :key AND :stored)
