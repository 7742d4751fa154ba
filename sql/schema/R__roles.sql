-- Grants each Twinbox role the permissions that the statements of its route set need, and no others.
--
-- Flyway runs this file whenever it has changed. The migration job runs it every time, because a dump may have left out the permissions, or the
-- schema may have a new name. Roles belong to the server, so an administrator creates them (sql/roles/create-roles.sql). Other processes
-- repeat it when they start and find a role without its permissions.
--
-- Functions were last changed in V81. A generated migration updates this line, so that Flyway sets their search paths again.

-- Some functions run with their owner's permissions, so that a caller of outbox_put needs no permission on a table, and an operator cannot
-- bypass the audit trail. pg_temp comes last in the search path, so that a caller's temporary table cannot replace a Twinbox table.
DO $$
DECLARE
  has_roles CONSTANT boolean := to_regrole('twinbox_dispatch') IS NOT NULL;
  routine   regprocedure;
  converts  boolean;
  callers   text;
BEGIN
  FOR routine, converts, callers IN
    SELECT p.oid,
           p.prosqlbody IS NOT NULL,
           CASE
             WHEN p.prorettype = CAST('trigger' AS regtype) THEN NULL
             WHEN p.proname IN ('outbox_put', 'outbox_schedule', 'outbox_cancel') THEN 'twinbox_emit, twinbox_consume'
             WHEN p.proname IN ('outbox_receive', 'twinbox_receive_recall_sources', 'twinbox_receive_report', 'twinbox_receive_start') THEN NULL
             WHEN p.proname = 'outbox_move_due' THEN 'twinbox_dispatch'
             WHEN p.proname = 'twinbox_report_routes' THEN 'twinbox_consume, twinbox_dispatch, twinbox_produce'
             WHEN p.proname = 'twinbox_use_names' THEN 'twinbox_consume, twinbox_produce'
             WHEN p.proname IN ('produce_recall_names', 'produce_similar_topics', 'produce_record_tables') THEN 'twinbox_produce'
             WHEN p.proname IN ('produce_refuse_copies', 'produce_refuse_early_start', 'produce_record_preview', 'produce_try_names',
                                'produce_known_attributes') THEN 'twinbox_produce, twinbox_maintain'
             WHEN p.proname IN ('twinbox_check_database', 'twinbox_check_address') THEN 'twinbox_consume, twinbox_dispatch, twinbox_maintain'
             WHEN p.proname IN ('inbox_doubt_copies', 'call_doubt') THEN 'twinbox_consume, twinbox_maintain'
             WHEN p.proname = 'inbox_analyze' THEN 'twinbox_consume'
             ELSE 'twinbox_maintain'
           END
    FROM pg_proc AS p
    WHERE p.pronamespace = CAST(quote_ident(current_schema()) AS regnamespace)
      AND p.proname IN (
        'outbox_put', 'pubsub_outbox_enqueue', 'inbox_wake_next', 'inbox_analyze',
        'outbox_replay', 'outbox_discard', 'outbox_republish', 'inbox_replay', 'inbox_discard', 'inbox_assign_key',
        'produce_set_watermark', 'produce_clear_rejects', 'produce_accept_changed', 'reconcile_expect', 'reconcile_status', 'twinbox_audit_add', 'call_repeat', 'call_answer',
        'call_answer_all', 'call_start_over', 'twinbox_erase', 'inbox_erase_discarded', 'inbox_restore', 'inbox_store_history',
        'twinbox_use_names', 'twinbox_accept_name', 'twinbox_copies', 'produce_recall_names', 'pubsub_outbox_empty_queue',
        'produce_similar_topics', 'produce_record_tables', 'produce_refuse_copies', 'produce_refuse_early_start', 'reconcile_accept', 'reconcile_arrival', 'reconcile_is_quiet',
        'inbox_find', 'outbox_find', 'twinbox_readings', 'twinbox_resolve', 'inbox_spell', 'reconcile_record', 'reconcile_unapplied',
        'twinbox_pause', 'twinbox_resume', 'twinbox_hold_pause', 'twinbox_has_run',
        'twinbox_check_database', 'twinbox_check_address', 'twinbox_begin_restore', 'twinbox_end_hold', 'inbox_pass_on_doubt', 'inbox_doubt_copies', 'call_doubt',
        'call_decide', 'twinbox_extend_doubt', 'outbox_schedule', 'outbox_cancel', 'outbox_move_due', 'produce_allow', 'produce_record_preview', 'produce_try_names',
        'twinbox_retire', 'twinbox_request_run', 'twinbox_report_routes', 'reconcile_not_received', 'twinbox_spell_keys', 'pubsub_outbox_keep_queued',
        'twinbox_ids', 'twinbox_versions', 'produce_known_attributes', 'twinbox_swap_dry_run',
        'outbox_receive', 'twinbox_receive_accept', 'twinbox_receive_recall_sources', 'twinbox_receive_report', 'twinbox_receive_start')
  LOOP
    IF converts THEN
      -- Some overloads of outbox_put and outbox_schedule only convert their arguments and call the main overload. Anybody may execute them,
      -- because the caller still needs permission for the main overload.
      EXECUTE format('ALTER FUNCTION %s SECURITY INVOKER RESET search_path', routine);
      EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO PUBLIC', routine);
    ELSE
      EXECUTE format('ALTER FUNCTION %s SECURITY DEFINER SET search_path = pg_catalog, %I, pg_temp', routine, current_schema());
      EXECUTE format('REVOKE EXECUTE ON FUNCTION %s FROM PUBLIC', routine);
    END IF;
    IF has_roles AND callers IS NOT NULL THEN
      EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO %s', routine, callers);
    END IF;
  END LOOP;
  -- Set the search path of these functions, but do not restrict who may call them. They use the caller's permissions or expose no data.
  FOR routine IN
    SELECT oid
    FROM pg_proc
    WHERE pronamespace = CAST(quote_ident(current_schema()) AS regnamespace)
      AND proname IN ('inbox_take', 'inbox_note_failure', 'twinbox_audit_describe', 'call_begin', 'call_files_changed', 'produce_billed_today',
                      'twinbox_pause_name',
                      'twinbox_tables', 'twinbox_is_held', 'inbox_doubt_until', 'inbox_doubt_since', 'call_doubt_advice', 'call_doubt_start',
                      'twinbox_repairs', 'inbox_next_step', 'call_settings_changed', 'twinbox_allow_emit')
  LOOP
    EXECUTE format('ALTER FUNCTION %s SET search_path = %I, pg_temp', routine, current_schema());
  END LOOP;
END
$$;

-- Everyone may read call_rule, because public functions depend on it and it holds no user data.
GRANT SELECT ON call_rule TO PUBLIC;

DO $$
BEGIN
  -- A project that runs as one service needs only this role.
  IF to_regrole('twinbox_emit') IS NOT NULL THEN
    PERFORM twinbox_allow_emit('twinbox_emit');
    GRANT SELECT ON twinbox_schema_history TO twinbox_emit;
  END IF;
  IF to_regrole('twinbox_dispatch') IS NULL THEN
    RAISE NOTICE 'The roles for separate processes do not exist, so nothing is granted to them.';
    RETURN;
  END IF;

  IF NOT has_schema_privilege('twinbox_dispatch', current_schema(), 'USAGE') THEN
    EXECUTE format('GRANT USAGE ON SCHEMA %I TO twinbox_produce, twinbox_dispatch, twinbox_consume, twinbox_maintain, twinbox_read',
                   current_schema());
  END IF;

  GRANT SELECT ON twinbox_schema_history
    TO twinbox_produce, twinbox_dispatch, twinbox_consume, twinbox_maintain, twinbox_read;

  GRANT SELECT ON twinbox_pause TO twinbox_produce, twinbox_dispatch, twinbox_consume, twinbox_maintain;
  GRANT SELECT, INSERT, UPDATE, DELETE ON twinbox_process TO twinbox_produce, twinbox_dispatch, twinbox_consume;
  GRANT SELECT ON twinbox_pause_status TO twinbox_maintain, twinbox_read;
  GRANT SELECT ON twinbox_database, twinbox_hold, twinbox_restore
    TO twinbox_produce, twinbox_dispatch, twinbox_consume, twinbox_maintain, twinbox_read;
  GRANT SELECT ON twinbox_process, twinbox_part, twinbox_retirement, twinbox_served TO twinbox_maintain;

  GRANT SELECT ON pubsub_outbox, pubsub_outbox_queue, pubsub_outbox_done TO twinbox_produce;
  GRANT INSERT (id, topic_name, source, event_key, payload, attributes, ordering_key) ON pubsub_outbox TO twinbox_produce;
  GRANT SELECT, INSERT, UPDATE ON produce_watermark, produce_reject, produce_changed TO twinbox_produce;
  GRANT SELECT, INSERT, UPDATE, DELETE ON produce_run TO twinbox_produce;
  GRANT SELECT, INSERT, UPDATE, DELETE ON twinbox_tick TO twinbox_produce, twinbox_maintain;
  GRANT SELECT, UPDATE ON twinbox_request TO twinbox_produce, twinbox_maintain;
  GRANT SELECT ON produce_schedule TO twinbox_maintain, twinbox_read;
  GRANT SELECT, DELETE ON produce_allowance TO twinbox_produce;
  GRANT SELECT ON produce_preview TO twinbox_produce, twinbox_maintain;

  GRANT SELECT ON pubsub_outbox TO twinbox_dispatch;
  GRANT SELECT, UPDATE, DELETE ON pubsub_outbox_queue TO twinbox_dispatch;
  GRANT SELECT, INSERT, UPDATE ON pubsub_outbox_done TO twinbox_dispatch;

  GRANT SELECT, INSERT ON transactional_inbox TO twinbox_consume;
  GRANT SELECT, INSERT, UPDATE ON transactional_inbox_consumer TO twinbox_consume;
  GRANT SELECT, INSERT, UPDATE, DELETE ON transactional_inbox_failure, transactional_inbox_call, transactional_inbox_dead_letter
    TO twinbox_consume;

  -- The role twinbox_maintain needs these tables for retention, operations and metrics.
  GRANT SELECT ON
    pubsub_outbox, pubsub_outbox_queue, pubsub_outbox_done, pubsub_outbox_status, outbox_dead, twinbox_audit,
    transactional_inbox, transactional_inbox_failure, transactional_inbox_call, transactional_inbox_dead_letter, inbox_dead, inbox_failing,
    inbox_message, inbox_call, twinbox_failure,
    produce_watermark, produce_run, produce_reject, produce_changed, produce_allowance, pubsub_outbox_scheduled
    TO twinbox_maintain;
  GRANT SELECT ON transactional_inbox_consumer, twinbox_name, reconcile_result, reconcile_open, reconcile_unequal TO twinbox_maintain;
  GRANT SELECT, INSERT, UPDATE, DELETE ON twinbox_retention TO twinbox_maintain;
  GRANT SELECT (topic_name, source, accepted_at, refused, refused_at, refusing_since, unusable) ON twinbox_receive_status TO twinbox_maintain;
  GRANT UPDATE (examples, left_out) ON reconcile_result TO twinbox_maintain;
  -- Locking a row requires an UPDATE permission, so grant it on payload_hash, a generated column that nobody can write.
  GRANT DELETE, UPDATE (payload_hash) ON pubsub_outbox TO twinbox_maintain;

  -- The role twinbox_read is for read-only users and tools, such as KEDA. It must not see payloads.
  GRANT SELECT ON pubsub_outbox_queue, pubsub_outbox_status, produce_watermark, produce_run, twinbox_audit TO twinbox_read;
END
$$;

-- The optional role twinbox_receive is for a process that strangers can reach. It can read no table but the list of migrations.
DO $$
BEGIN
  IF to_regrole('twinbox_receive') IS NULL THEN
    RETURN;
  END IF;

  IF NOT has_schema_privilege('twinbox_receive', current_schema(), 'USAGE') THEN
    EXECUTE format('GRANT USAGE ON SCHEMA %I TO twinbox_receive', current_schema());
  END IF;

  GRANT SELECT ON twinbox_schema_history TO twinbox_receive;
  GRANT EXECUTE ON FUNCTION outbox_receive, twinbox_receive_recall_sources, twinbox_receive_report, twinbox_receive_start, twinbox_use_names
    TO twinbox_receive;
END
$$;

-- The optional role twinbox_reconcile is for the nightly run. It cannot read payloads, attributes, or the errors that may quote them.
DO $$
BEGIN
  IF to_regrole('twinbox_reconcile') IS NULL THEN
    RETURN;
  END IF;

  IF NOT has_schema_privilege('twinbox_reconcile', current_schema(), 'USAGE') THEN
    EXECUTE format('GRANT USAGE ON SCHEMA %I TO twinbox_reconcile', current_schema());
  END IF;

  GRANT SELECT ON transactional_inbox, transactional_inbox_consumer, produce_watermark, produce_changed, produce_run, reconcile_open, twinbox_name
    TO twinbox_reconcile;
  GRANT SELECT (at, action, name) ON twinbox_audit TO twinbox_reconcile;
  GRANT SELECT (part, name, paused_at) ON twinbox_pause TO twinbox_reconcile;
  GRANT SELECT ON twinbox_database, twinbox_restore, produce_schedule, twinbox_part, reconcile_unequal TO twinbox_reconcile;
  GRANT SELECT (topic_name, consumer, name, scheduled, checked_at, since, until, result, unsettled, accepted_at, bytes_billed, findings, is_excused, unread_since,
                is_advisory)
    ON reconcile_result TO twinbox_reconcile;
  GRANT SELECT (seq, id, topic_name, created_at, payload_hash) ON pubsub_outbox TO twinbox_reconcile;
  GRANT SELECT (id, topic_name, due_at, scheduled_at) ON pubsub_outbox_scheduled TO twinbox_reconcile;
  GRANT SELECT (seq, topic_name, ordering_key, due_at) ON pubsub_outbox_queue TO twinbox_reconcile;
  GRANT SELECT (id, topic_name, source, done_at, discard_reason, payload_hash) ON pubsub_outbox_done TO twinbox_reconcile;
  GRANT SELECT (topic_name, source, event_key) ON produce_reject TO twinbox_reconcile;
  GRANT SELECT (consumer, idempotency_key, last_failed_at) ON transactional_inbox_failure TO twinbox_reconcile;
  GRANT SELECT (id, consumer, key, state, call_state, replay, attempts, last_failed_at, ordering_key) ON inbox_message TO twinbox_reconcile;
  GRANT EXECUTE ON FUNCTION inbox_spell, reconcile_unapplied, reconcile_arrival, reconcile_not_received, reconcile_is_quiet, reconcile_record TO twinbox_reconcile;
  -- The command preview needs the following permissions.
  GRANT SELECT ON produce_allowance, produce_preview TO twinbox_reconcile;
  GRANT EXECUTE ON FUNCTION produce_refuse_copies, produce_refuse_early_start, produce_record_preview, produce_try_names, produce_known_attributes
    TO twinbox_reconcile;
END
$$;
