-- Cancels the statements of this process that have waited for a lock for too long, and those that wait for the same transaction.
-- One stored message has more time: it would never get a lock that others keep queueing for. Returns a row for each that waits.
WITH waiting AS (
  SELECT pid, patience, may_stay, clock_timestamp() - waitstart AS waited, pg_blocking_pids(pid) AS blockers
  FROM unnest(:pids, :patience, :mayStay) AS ours (pid, patience, may_stay)
  JOIN pg_locks USING (pid)
  WHERE NOT granted
),
staying AS (
  SELECT pid
  FROM waiting
  WHERE may_stay
    AND waited < :lockTimeout * interval '1 millisecond'
    -- A handler's function could catch the error of a deadlock, too.
    AND NOT EXISTS (SELECT FROM unnest(blockers) AS blocker WHERE pid = ANY (pg_blocking_pids(blocker)))
  ORDER BY waited DESC
  LIMIT 1
)
SELECT CASE
         WHEN pid NOT IN (TABLE staying) AND EXISTS (
           SELECT
           FROM waiting AS other
           WHERE other.waited > least(other.patience, :lockTimeout) * interval '1 millisecond'
             AND (other.pid = waiting.pid OR waiting.blockers && (other.blockers || other.pid))) THEN pg_cancel_backend(pid)
         ELSE false
       END AS cancelled
FROM waiting
