-- Cancels this process's statements that have waited too long for a lock, and returns a row for each waiting statement. The longest-waiting
-- retry of a stored message gets more time, because it might otherwise never get a busy lock. Waiting for a turn does not count.
WITH wait AS (
  SELECT pid, waitstart, locktype = 'advisory' AND objsubid = 2 AND classid = CAST(:turn AS oid) AS is_for_turn
  FROM pg_locks
  WHERE NOT granted
),
waiting AS (
  SELECT pid, patience, may_stay, clock_timestamp() - waitstart AS waited, pg_blocking_pids(pid) AS blockers
  FROM unnest(:pids, :patience, :mayStay) AS ours (pid, patience, may_stay)
  JOIN wait USING (pid)
  WHERE NOT is_for_turn
),
staying AS (
  SELECT pid
  FROM waiting
  WHERE may_stay
    AND waited < :lockTimeout * interval '1 millisecond'
    -- Cancel a deadlocked statement early. Otherwise PostgreSQL raises a deadlock error, which the handler's SQL could catch and ignore.
    AND NOT EXISTS (SELECT FROM unnest(blockers) AS blocker WHERE pid = ANY (pg_blocking_pids(blocker)))
    AND NOT EXISTS (SELECT FROM wait WHERE is_for_turn AND waiting.pid = ANY (pg_blocking_pids(wait.pid)))
  ORDER BY waited DESC
  LIMIT 1
)
SELECT pid,
       CASE
         WHEN pid NOT IN (TABLE staying) AND EXISTS (
           SELECT
           FROM waiting AS other
           WHERE other.waited > least(other.patience, :lockTimeout) * interval '1 millisecond'
             AND (other.pid = waiting.pid OR waiting.blockers && (other.blockers || other.pid))) THEN pg_cancel_backend(pid)
         ELSE false
       END AS cancelled
FROM waiting
