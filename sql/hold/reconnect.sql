-- Looks for the last heartbeat of a process, and holds the database if that or some of its work is missing. Returns whether it is held.
SELECT twinbox_check_database(NULL, :process, CASE
  WHEN :hasLostWork THEN 'lost work'
  WHEN NOT EXISTS (SELECT FROM twinbox_process WHERE id = :process AND beat >= :beat) THEN 'lost heartbeat'
  ELSE 'lost nothing'
END)
