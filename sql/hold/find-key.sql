-- Returns whether the database has what a process has committed for a message: its key, or else its stored copy or its call.
SELECT EXISTS (
  SELECT FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = :key
  UNION ALL
  SELECT FROM transactional_inbox_dead_letter WHERE consumer = :consumer AND dead_letter_key = 'key:' || :key AND :kind = 'stored'
  UNION ALL
  SELECT FROM transactional_inbox_call WHERE consumer = :consumer AND idempotency_key = :key AND :kind = 'called')
