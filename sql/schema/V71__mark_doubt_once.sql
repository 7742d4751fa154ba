-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION twinbox_begin_restore(its_backup timestamptz, stopped timestamptz)
RETURNS timestamptz
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  SELECT pg_advisory_xact_lock(hashtextextended('twinbox_restore', 0));
  -- No data from before intact_until was lost. Add 15 seconds to its_backup, because that is only the time of the last heartbeat before the backup.
  INSERT INTO twinbox_restore (backup, doubt_until, intact_until)
  VALUES (its_backup, coalesce(stopped, now()),
          (SELECT least(held_at, its_backup + interval '15 seconds', (SELECT min(called_at) FROM transactional_inbox_call WHERE open_calls > 0)) FROM twinbox_hold))
  ON CONFLICT DO NOTHING;
  UPDATE pubsub_outbox
  -- An event from the time of an earlier restore keeps that restore's earlier time.
  SET attributes = attributes || outbox_doubt(its_backup) || outbox_add_doubt('{}', created_at)
  WHERE (stopped IS NULL OR EXISTS (TABLE twinbox_hold))
    AND seq IN (SELECT seq FROM pubsub_outbox_queue
                UNION SELECT seq FROM pubsub_outbox WHERE created_at > its_backup
                -- Mark discarded events as possible duplicates too, because an operator may have republished them after the backup.
                UNION SELECT seq FROM pubsub_outbox WHERE id IN (SELECT twinbox_uuid(unnest(ids)) FROM twinbox_audit WHERE action = 'outbox_discard'))
    AND attributes ->> 'outbox_doubt' IS NULL;
  UPDATE pubsub_outbox_scheduled
  SET attributes = outbox_doubt(its_backup) || attributes
  -- Events scheduled after the inbox was last used may repeat events that the restore erased, so mark them as possible duplicates. For events
  -- scheduled earlier, outbox_scheduled_doubt does this when they fall due.
  WHERE stopped IS NOT NULL AND EXISTS (TABLE twinbox_hold) AND scheduled_at > stopped;
  SELECT coalesce(stopped, now());
$$;

CREATE OR REPLACE FUNCTION twinbox_extend_doubt(until timestamptz, margin interval)
RETURNS timestamptz
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  UPDATE twinbox_restore SET doubt_until = clock_timestamp() + margin, with_outbox = true WHERE doubt_until = until RETURNING doubt_until;
$$;
