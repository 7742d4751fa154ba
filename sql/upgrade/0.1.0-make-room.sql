-- Prepares a database of Twinbox 0.1.0 for the migrations V1 to V4. Tables that may be large are altered in place, which takes constant
-- time and keeps the services' permissions. The other tables are renamed with the prefix old_.

-- Lock the inbox and the outbox first, so that services and handlers wait for the upgrade. Locking the other tables can deadlock with an old
-- pod. So time out quickly and retry, before PostgreSQL aborts one of the transactions.
DO $$
DECLARE
  started CONSTANT timestamptz := clock_timestamp();
BEGIN
  LOOP
    BEGIN
      LOCK TABLE transactional_inbox, pubsub_outbox IN ACCESS EXCLUSIVE MODE;
      PERFORM set_config('lock_timeout', '200ms', true);
      LOCK TABLE
        pubsub_outbox_status, pubsub_outbox_backlog, produce_watermark_status, produce_backfill_status, transactional_inbox_failure,
        transactional_inbox_dead_letter, transactional_inbox_server, produce_reject, produce_changed
        IN ACCESS EXCLUSIVE MODE;
      EXIT;
    EXCEPTION
      WHEN lock_not_available THEN
        IF clock_timestamp() > started + interval '1 minute' THEN
          RAISE;
        END IF;
    END;
  END LOOP;
END
$$;

DROP VIEW produce_backfill_status, produce_watermark_status;
DROP TRIGGER pubsub_outbox_queue ON pubsub_outbox;
DROP TRIGGER pubsub_outbox_keep_queued ON pubsub_outbox;
ALTER TABLE pubsub_outbox
  DROP CONSTRAINT pubsub_outbox_topic_name_valid,
  DROP CONSTRAINT pubsub_outbox_source_valid,
  DROP CONSTRAINT pubsub_outbox_within_pubsub_limits,
  ADD CONSTRAINT pubsub_outbox_source_not_blank CHECK (btrim(source) <> '') NOT VALID;

ALTER TABLE pubsub_outbox_published RENAME TO pubsub_outbox_done;
ALTER TABLE pubsub_outbox_done RENAME COLUMN completed_at TO done_at;
ALTER TABLE pubsub_outbox_done
  ALTER COLUMN done_at SET DEFAULT now(),
  ALTER COLUMN source DROP DEFAULT,
  ALTER COLUMN message_id DROP NOT NULL,
  ADD COLUMN discard_reason text,
  ADD CONSTRAINT pubsub_outbox_done_one_outcome CHECK ((message_id IS NULL) <> (discard_reason IS NULL)) NOT VALID;
ALTER INDEX pubsub_outbox_published_pkey RENAME TO pubsub_outbox_done_pkey;
ALTER INDEX pubsub_outbox_published_by_time RENAME TO pubsub_outbox_done_by_time;

ALTER TABLE produce_changed DROP COLUMN first_seen_at;

DO $$
DECLARE
  thing text;
BEGIN
  -- Drop the old functions, except those that keep their signature. These are replaced in place, so that running calls do not fail.
  FOR thing IN
    SELECT CAST(oid AS regprocedure)
    FROM pg_proc
    WHERE pronamespace = CAST(quote_ident(current_schema()) AS regnamespace)
      AND proname IN (
        'inbox_assign_key', 'inbox_dead', 'inbox_discard_ids', 'inbox_refuse_ids', 'inbox_replay', 'inbox_replay_begin',
        'inbox_replay_end', 'inbox_replay_ids', 'outbox_accept', 'outbox_attributes_fault', 'outbox_dead', 'outbox_discard',
        'outbox_discard_ids', 'outbox_discard_seqs', 'outbox_queue_again', 'outbox_refusal', 'outbox_refuse_ids', 'outbox_release',
        'outbox_replay', 'outbox_replay_ids', 'outbox_replay_seqs', 'outbox_republish', 'outbox_republish_ids', 'outbox_states',
        'outbox_topic_of',
        'produce_backfill_begin', 'produce_bytes_today', 'produce_run_begin', 'produce_watermark_not_above', 'produce_watermark_set',
        'produce_watermark_text', 'pubsub_outbox_keep_queued', 'pubsub_outbox_queue', 'twinbox_audit_add', 'twinbox_check_repair',
        'twinbox_error_matches', 'twinbox_grant_roles', 'twinbox_who')
  LOOP
    EXECUTE 'DROP FUNCTION ' || thing;
  END LOOP;

  FOR thing IN
    SELECT relname
    FROM pg_class
    WHERE relnamespace = CAST(quote_ident(current_schema()) AS regnamespace)
      AND relkind IN ('r', 'i', 'S', 'v')
      AND relname ~ '^(pubsub_outbox_(due|discarded|status)|transactional_inbox_(failure|dead_letter|server)|produce_(watermark|reject|run|backfill)|twinbox_audit)'
  LOOP
    EXECUTE format('ALTER TABLE %I RENAME TO %I', thing, 'old_' || thing);
  END LOOP;

  -- Revoke the roles' old permissions. R__roles.sql grants the permissions that the new version needs.
  IF to_regrole('twinbox_dispatch') IS NOT NULL THEN
    REVOKE ALL ON pubsub_outbox, pubsub_outbox_done, transactional_inbox, produce_changed
      FROM twinbox_produce, twinbox_dispatch, twinbox_consume, twinbox_maintain, twinbox_read;
  END IF;
END
$$;
