-- Schedules of produce and reconcile. Earlier versions neither read nor write them.

CREATE TABLE twinbox_tick (
  job          text COLLATE "C" NOT NULL,
  name         text COLLATE "C" NOT NULL,
  source       text COLLATE "C" NOT NULL,
  schedule     text NOT NULL,
  seen_at      timestamptz NOT NULL DEFAULT now(),
  due_at       timestamptz,
  attempts     integer NOT NULL DEFAULT 0,
  next_tick    timestamptz,
  leased_until timestamptz,
  CONSTRAINT twinbox_tick_pkey PRIMARY KEY (job, name, source, schedule)
);

COMMENT ON TABLE twinbox_tick IS 'When a topic''s produce or a consumer''s reconcile is due. While a new schedule is rolled out, the job has a row for each.';
COMMENT ON COLUMN twinbox_tick.due_at IS 'The first tick that no successful run has followed. NULL on demand.';
COMMENT ON COLUMN twinbox_tick.next_tick IS 'The tick after the last attempt, at which attempts are counted from 1 again.';

CREATE VIEW produce_schedule AS
SELECT name AS topic_name, source, schedule, due_at, seen_at, greatest(now() - due_at, interval '0') AS overdue
FROM (SELECT DISTINCT ON (name, source) * FROM twinbox_tick WHERE job = 'produce' ORDER BY name, source, seen_at DESC) AS t
WHERE schedule <> ''
  -- A source that was removed is forgotten with its runs.
  AND (seen_at > now() - interval '2 days' OR EXISTS (SELECT FROM produce_run AS r WHERE r.topic_name = t.name AND r.source = t.source));

COMMENT ON VIEW produce_schedule IS 'The sources that set twinbox.produce.schedule, and when their next run is due.';
