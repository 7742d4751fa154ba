-- Records that a `maintain` process reports this schedule every minute. If the reports stop, the query counts as not running.
UPDATE twinbox_tick
SET is_watched = true
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
  AND NOT is_watched
