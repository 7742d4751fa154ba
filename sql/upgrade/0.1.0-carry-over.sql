-- Copies the rows of Twinbox 0.1.0 into the tables that the migrations V1 to V4 create.

SET LOCAL timezone = 'UTC';

INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key, due_at, attempts, last_error)
SELECT seq, topic_name, ordering_key, CASE WHEN dead_at IS NULL THEN next_retry_at ELSE 'infinity' END, attempts, last_error
FROM old_pubsub_outbox_due;

INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, done_at, discard_reason)
SELECT old.id, old.topic_name, coalesce(event.source, 'unknown'), old.payload_hash, old.discarded_at, old.reason
FROM old_pubsub_outbox_discarded AS old
LEFT JOIN pubsub_outbox AS event USING (id)
-- If an event was published and later discarded, keep its record as published.
ON CONFLICT DO NOTHING;

INSERT INTO transactional_inbox_failure (consumer, idempotency_key, attempts, last_error, last_failed_at)
SELECT consumer, idempotency_key, attempts, last_error, last_failed_at
FROM old_transactional_inbox_failure;

-- Copy the open and the discarded dead letters, but not the dead letters that have since been applied.
INSERT INTO transactional_inbox_dead_letter
  (id, consumer, idempotency_key, message_id, payload, attributes, reason, attempts, published_at, last_dead_at, replay, discarded_at)
OVERRIDING SYSTEM VALUE
SELECT id, consumer, idempotency_key, message_id, payload, attributes, reason, attempts, published_at, last_dead_at,
       replay_requested_at IS NOT NULL, closed_at
FROM old_transactional_inbox_dead_letter
WHERE closed_as IS NULL OR closed_as = 'discarded';

SELECT setval(pg_get_serial_sequence('transactional_inbox_dead_letter', 'id'), max(id)) FROM old_transactional_inbox_dead_letter;

-- Convert INT64 watermarks to timestamps, as docs/query.md describes. STRING watermarks are no longer supported, and are not copied.
INSERT INTO produce_watermark (topic_name, source, watermark, updated_at)
SELECT topic_name, source,
       CASE type WHEN 'INT64' THEN to_timestamp(0) + CAST(value || ' microseconds' AS interval) ELSE CAST(value AS timestamptz) END,
       updated_at
FROM old_produce_watermark
WHERE type <> 'STRING';

INSERT INTO produce_run
  (run_id, topic_name, source, backfill, started_at, finished_at, watermark, since, until, max_bytes_billed, bytes_billed, rows_read,
   rows_queued, rows_rejected, rows_changed, error)
SELECT CAST(run_id AS uuid), topic_name, source, coalesce(backfill, ''), started_at, finished_at, '-infinity', '-infinity', 'infinity',
       bytes_estimated, bytes_billed, coalesce(rows_read, 0), coalesce(rows_queued, 0), coalesce(rows_rejected, 0),
       coalesce(rows_changed, 0), error
FROM old_produce_run;

-- Compute the id of a rejected row as queue-events.sql does, so that reading the row again does not record it twice.
INSERT INTO produce_reject (id, topic_name, source, event_key, reason, payload, attributes, ordering_key, last_seen_at)
SELECT CAST(md5(concat_ws(chr(31), topic_name, source, event_key, substr(sha256(payload), 1, 16), text.attributes)) AS uuid),
       topic_name, source, event_key, reason, payload, text.attributes, text.ordering_key, last_seen_at
FROM old_produce_reject AS old
CROSS JOIN LATERAL (
  -- PostgreSQL's type text cannot contain NUL bytes, so a value with a NUL byte becomes NULL.
  SELECT CASE WHEN position('\x00' IN old.attributes) = 0 THEN convert_from(old.attributes, 'UTF8') END AS attributes,
         CASE WHEN position('\x00' IN old.ordering_key) = 0 THEN convert_from(old.ordering_key, 'UTF8') END AS ordering_key) AS text
ON CONFLICT DO NOTHING;

-- Audit fields that no longer have their own column are appended to the array ids, as one JSON object.
INSERT INTO twinbox_audit (id, at, who, action, reason, ids) OVERRIDING SYSTEM VALUE
SELECT id, at, CASE WHEN starts_with(who, db_user) THEN who ELSE db_user || '/' || who END, action, reason,
       ARRAY(SELECT jsonb_array_elements_text(detail -> 'ids'))
         || CAST(jsonb_strip_nulls(jsonb_build_object('topic', topic_name, 'consumer', consumer, 'rows', rows) || detail - 'ids') AS text)
FROM old_twinbox_audit;

SELECT setval(pg_get_serial_sequence('twinbox_audit', 'id'), max(id)) FROM old_twinbox_audit;

-- Keep two table names of 0.1.0 as views, because a call of the old outbox_put that waits for this upgrade will still read them.
CREATE VIEW pubsub_outbox_published AS
SELECT id, topic_name, done_at AS completed_at, message_id, payload_hash, source
FROM pubsub_outbox_done
WHERE message_id IS NOT NULL;

CREATE VIEW pubsub_outbox_discarded AS
SELECT id, topic_name, done_at AS discarded_at, discard_reason AS reason, payload_hash
FROM pubsub_outbox_done
WHERE discard_reason IS NOT NULL;

DO $$
DECLARE
  change text;
BEGIN
  -- Services may call these functions during the upgrade, so make them SECURITY DEFINER now instead of waiting for R__roles.sql.
  FOR change IN
    SELECT format('ALTER FUNCTION %s SECURITY DEFINER SET search_path = pg_catalog, %I, pg_temp', CAST(oid AS regprocedure), current_schema())
    FROM pg_proc
    WHERE pronamespace = CAST(quote_ident(current_schema()) AS regnamespace)
      AND proname IN ('outbox_put', 'pubsub_outbox_enqueue', 'inbox_key_is_free')
  LOOP
    EXECUTE change;
  END LOOP;

  -- Copy the permissions that users and dashboards were granted directly on an old table to the table that replaces it.
  FOR change IN
    SELECT format('GRANT %s ON %I TO %s', acl.privilege_type, new.relname,
                  CASE acl.grantee WHEN 0 THEN 'PUBLIC' ELSE CAST(CAST(acl.grantee AS regrole) AS text) END)
    FROM pg_class AS new
    JOIN pg_class AS old ON old.relnamespace = new.relnamespace
      AND old.relname = CASE new.relname WHEN 'pubsub_outbox_published' THEN 'pubsub_outbox_done' ELSE 'old_' || new.relname END
    CROSS JOIN LATERAL aclexplode(old.relacl) AS acl
    WHERE new.relnamespace = CAST(quote_ident(current_schema()) AS regnamespace)
      AND new.relkind IN ('r', 'v')
      AND acl.grantee <> old.relowner
      AND CAST(CAST(acl.grantee AS regrole) AS text) !~ '^twinbox_(emit|produce|dispatch|consume|maintain|read)$'
  LOOP
    EXECUTE change;
  END LOOP;
END
$$;

DROP VIEW old_pubsub_outbox_status;

-- Set Flyway's baseline to version 4, so that it continues with the migration V5.
DELETE FROM twinbox_schema_history;
INSERT INTO twinbox_schema_history (installed_rank, version, description, type, script, installed_by, execution_time, success)
VALUES (1, '4', 'from 0.1.0', 'BASELINE', 'from 0.1.0', current_user, 0, true);
