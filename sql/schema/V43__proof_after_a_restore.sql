-- What an export has to cover, and doubt that lasts as long as the hold (docs/adr/0013-decisions-about-calls.md).
-- R__roles.sql sets the final search paths.

SELECT twinbox_lock_with_retries('LOCK transactional_inbox_consumer, twinbox_restore IN ACCESS EXCLUSIVE MODE');

ALTER TABLE transactional_inbox_consumer ADD key_suffix text, ADD key_suffix_route text;
ALTER TABLE twinbox_restore ADD with_outbox boolean NOT NULL DEFAULT false, ADD intact_until timestamptz;

COMMENT ON COLUMN twinbox_restore.intact_until IS 'A message that this database applied before this time had its call before any that the restore has put in doubt.';
COMMENT ON COLUMN twinbox_restore.with_outbox IS 'Whether the outbox has gone back too, so that dispatch marks the events of this time. 0.7.0 does not set it.';
COMMENT ON COLUMN transactional_inbox_consumer.key_suffix IS
  'What its call appends to the idempotency key. NULL unless the call has one request with a fixed suffix.';
COMMENT ON COLUMN transactional_inbox_consumer.key_suffix_route IS 'The route_version that has this suffix. Pods of 0.7.0 record only the version.';

CREATE FUNCTION call_doubt_start(its_consumer text)
RETURNS timestamptz
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  -- An event that another publisher has sent again does not tell when it first came.
  SELECT least(first, (SELECT min(backup) FROM twinbox_restore WHERE doubt_until >= first),
                      (SELECT max(backup) FROM twinbox_restore WHERE doubt_until > now() - interval '35 days' AND first IS NULL))
  FROM (SELECT min(called_at)
        FROM transactional_inbox_call AS c
        WHERE consumer = its_consumer AND doubt <> 'settled' AND answer IS NULL
          AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = c.idempotency_key OFFSET 0)) AS doubt (first)
$$;

COMMENT ON FUNCTION call_doubt_start IS 'The earliest time at which a call of the consumer may have been made that is in doubt, or is about to be.';

CREATE OR REPLACE FUNCTION call_doubt_advice(its_consumer text)
RETURNS text
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT format('Export the calls that the service has carried out since %s to a CSV file with their idempotency keys and responses.',
                outbox_doubt(date_trunc('hour', least(min(start), min(created_at)) - interval '5 minutes')) ->> 'outbox_doubt')
  FROM call_doubt_start(its_consumer) AS start
  -- An earlier call proves that the export reaches back far enough. Not every message makes one, so this covers ten.
  LEFT JOIN LATERAL (SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer AND created_at < start
                     ORDER BY created_at DESC LIMIT 10) AS earlier ON true
$$;

-- created_at is when the event's transaction began, so this also finds one that commits long after the hold.
CREATE FUNCTION outbox_add_doubt(attributes jsonb, created_at timestamptz)
RETURNS jsonb
LANGUAGE sql
STABLE
RETURN (SELECT outbox_doubt(min(backup))
        FROM twinbox_restore
        -- In the transaction of a restore, doubt_until is still now().
        WHERE created_at > backup AND (with_outbox AND created_at <= doubt_until OR doubt_until = now())) || attributes;

COMMENT ON FUNCTION outbox_add_doubt IS 'An event''s attributes, with outbox_doubt if it was emitted between a backup and the end of its restore.';

CREATE OR REPLACE FUNCTION twinbox_begin_restore(its_backup timestamptz, stopped timestamptz)
RETURNS timestamptz
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  SELECT pg_advisory_xact_lock(hashtextextended('twinbox_restore', 0));
  -- its_backup is the time of a heartbeat, so the backup may hold the work of a few more seconds.
  INSERT INTO twinbox_restore (backup, doubt_until, intact_until)
  VALUES (its_backup, coalesce(stopped, now()),
          (SELECT least(held_at, its_backup + interval '15 seconds', (SELECT min(called_at) FROM transactional_inbox_call WHERE open_calls > 0)) FROM twinbox_hold))
  ON CONFLICT DO NOTHING;
  UPDATE pubsub_outbox
  SET attributes = attributes || outbox_doubt(its_backup)
  WHERE (stopped IS NULL OR EXISTS (TABLE twinbox_hold))
    AND seq IN (SELECT seq FROM pubsub_outbox_queue
                UNION SELECT seq FROM pubsub_outbox WHERE created_at > its_backup
                -- A discarded event may have been republished.
                UNION SELECT seq FROM pubsub_outbox WHERE id IN (SELECT twinbox_uuid(unnest(ids)) FROM twinbox_audit WHERE action = 'outbox_discard'))
    AND attributes ->> 'outbox_doubt' IS NULL;
  SELECT coalesce(stopped, now());
$$;

CREATE FUNCTION twinbox_extend_doubt(until timestamptz, margin interval)
RETURNS timestamptz
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  -- A dispatch of 0.7.0 does not add the attribute by itself.
  UPDATE pubsub_outbox
  SET attributes = attributes || outbox_doubt(backup)
  FROM twinbox_restore
  WHERE doubt_until = until AND created_at > backup AND attributes ->> 'outbox_doubt' IS NULL;
  UPDATE twinbox_restore SET doubt_until = clock_timestamp() + margin, with_outbox = true WHERE doubt_until = until RETURNING doubt_until;
$$;

COMMENT ON FUNCTION twinbox_extend_doubt IS 'Moves the end of a restore''s doubt from until to the present plus a margin, and returns the new end.';
