-- Records that a job's schedule is still in use. Returns the job's due time, and the start of the last successful `produce` run since then.
WITH replaced AS (
  DELETE FROM twinbox_tick
  WHERE (job, name, source) = (:job, :name, :source) AND schedule <> :schedule AND seen_at < now() - interval '10 minutes'
)
INSERT INTO twinbox_tick AS t (job, name, source, schedule)
VALUES (:job, :name, :source, :schedule)
ON CONFLICT ON CONSTRAINT twinbox_tick_pkey DO UPDATE SET seen_at = now()
RETURNING now(), due_at,
          (SELECT max(started_at)
           FROM produce_run AS r
           WHERE t.job = 'produce' AND r.topic_name = t.name AND r.source = t.source AND backfill = ''
             AND started_at >= t.due_at AND finished_at IS NOT NULL AND error IS NULL) AS ran_at
