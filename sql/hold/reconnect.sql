-- Runs when a process reconnects, and puts the database on hold if writes of that process are missing, which indicates a restore.
-- Returns true if the database is on hold, or was restored while the process was disconnected.
SELECT twinbox_check_database(NULL, :process, CASE
         WHEN was_restored THEN NULL
         WHEN :hasLostWork THEN 'lost work'
         WHEN NOT EXISTS (SELECT FROM twinbox_process WHERE id = :process AND beat >= :beat) THEN 'lost heartbeat'
         ELSE 'lost nothing'
       END) OR was_restored
FROM (SELECT EXISTS (SELECT FROM twinbox_restore WHERE doubt_until BETWEEN now() - make_interval(secs => :secondsAway) AND now())) AS since (was_restored)
