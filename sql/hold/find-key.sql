-- Returns whether the database still has a row that a process has committed for a message. A missing row means that data was lost.
SELECT EXISTS (
  SELECT FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = :key
  UNION ALL
  SELECT FROM transactional_inbox_dead_letter WHERE consumer = :consumer AND dead_letter_key = 'key:' || :key AND :kind = 'stored'
  UNION ALL
  SELECT FROM transactional_inbox_call WHERE consumer = :consumer AND idempotency_key = :key AND :kind = 'called')
