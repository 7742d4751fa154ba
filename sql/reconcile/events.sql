-- Records where `reconcile` finds each event of a time range. The column "place" is 1 for BigQuery, 2 for published, 4 for applied, 8 for the
-- outbox, 16 for anything unusual, such as a failed or discarded event, and 32 if a consumer with a custom message key has lost it.
INSERT INTO sighting (id, place, event_key, watermark)
SELECT outbox_event_id(:topic, :source, event_key), 1, event_key, watermark FROM source_event
UNION ALL
SELECT *, NULL, NULL
FROM (SELECT id, CASE WHEN discard_reason IS NULL THEN 2 ELSE 16 END FROM pubsub_outbox_done WHERE topic_name = :topic AND done_at >= :from AND done_at < :until
      UNION ALL
      SELECT CAST(idempotency_key AS uuid), 4 FROM transactional_inbox WHERE consumer = :consumer AND created_at >= :from AND created_at < :until
        -- Recognise UUIDs by pattern, because the function twinbox_uuid would take several times as long.
        AND idempotency_key LIKE '________-____-____-____-____________' AND idempotency_key !~ '[^0-9a-f-]' AND length(replace(idempotency_key, '-', '')) = 32
      UNION ALL
      SELECT id, 8 FROM pubsub_outbox WHERE topic_name = :topic AND created_at >= :from AND created_at < :until
      UNION ALL
      SELECT id, 16 FROM pubsub_outbox_queue JOIN pubsub_outbox USING (seq, topic_name) WHERE topic_name = :topic
      UNION ALL
      SELECT id, 16 FROM pubsub_outbox_scheduled WHERE topic_name = :topic AND due_at <= now()
      UNION ALL
      SELECT twinbox_uuid(key), 16 FROM inbox_message WHERE consumer = :consumer AND (last_failed_at >= :from AND last_failed_at < :until OR state = 'discarded')
      UNION ALL
      SELECT id, 16 FROM produce_changed WHERE topic_name = :topic AND accepted_hash IS DISTINCT FROM payload_hash
      UNION ALL
      SELECT id, 16 + 32
      FROM reconcile_not_received(:topic, :folder, :key_parts, greatest(CAST(:from AS timestamptz), :began_at), :lost_before) AS id
      WHERE :follows_own_key
      OFFSET 0) AS seen (id, place)
-- Skip message keys that are not UUIDs, because they come from publishers other than Twinbox.
WHERE id IS NOT NULL
