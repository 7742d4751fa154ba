-- Records that a job's schedule is still in use. Returns the job's due time, that of its previous schedule, and the start of the last
-- successful `produce` run.
WITH replaced AS (
  DELETE FROM twinbox_tick
  WHERE (job, name, source) = (:job, :name, :source) AND schedule <> :schedule AND seen_at < now() - interval '10 minutes'
    -- A new schedule needs the previous one until it has a due time.
    AND (:schedule = 'on-demand' OR EXISTS (SELECT FROM twinbox_tick WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule) AND due_at IS NOT NULL))
)
INSERT INTO twinbox_tick AS t (job, name, source, schedule)
VALUES (:job, :name, :source, :schedule)
ON CONFLICT ON CONSTRAINT twinbox_tick_pkey DO UPDATE SET seen_at = now()
RETURNING now(), due_at,
          (SELECT due_at FROM twinbox_tick WHERE (job, name, source) = (:job, :name, :source) AND schedule <> :schedule ORDER BY seen_at DESC LIMIT 1) AS previous_due_at,
          (SELECT max(started_at)
           FROM produce_run AS r
           WHERE t.job = 'produce' AND r.topic_name = t.name AND r.source = t.source AND backfill = ''
             AND finished_at IS NOT NULL AND error IS NULL) AS ran_at
