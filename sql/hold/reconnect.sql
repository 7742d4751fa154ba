-- Looks for the last heartbeat of a process, and holds the database if that or some of its work is missing. Returns whether the
-- database is held, or has been while the process was away.
SELECT twinbox_check_database(NULL, :process, CASE
         WHEN was_restored THEN NULL
         WHEN :hasLostWork THEN 'lost work'
         WHEN NOT EXISTS (SELECT FROM twinbox_process WHERE id = :process AND beat >= :beat) THEN 'lost heartbeat'
         ELSE 'lost nothing'
       END) OR was_restored
FROM (SELECT EXISTS (SELECT FROM twinbox_restore WHERE doubt_until BETWEEN now() - make_interval(secs => :secondsAway) AND now())) AS since (was_restored)
