-- Gives the topic "orders" the kinds of trouble that AlarmTest does not cause.
INSERT INTO twinbox_name VALUES ('topic.name', 'ledger', 'orders');
SELECT twinbox_pause('consume', 'ledger', 'why'), twinbox_pause('dispatch', 'orders', 'why'), twinbox_pause('produce', 'orders', 'why');
INSERT INTO twinbox_process (id, part, name, process, stopped_routes, stopped_at) VALUES (gen_random_uuid(), 'dispatch', 'orders', 'p', '{dispatch}', now());

SELECT outbox_put('orders', CAST(n AS text), event_key => CAST(n % 3 AS text)) FROM generate_series(1, 4) AS n;
UPDATE pubsub_outbox_queue SET due_at = CASE seq % 3 WHEN 0 THEN 'infinity' ELSE now() - interval '1 day' END, attempts = seq % 3 / 2;
SELECT outbox_schedule('orders', 'later', event_key => 'later', due_at => now() + interval '1 day');
UPDATE pubsub_outbox_scheduled SET due_at = '2026-01-01', scheduled_at = '2026-01-01';

INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, failures, due_at, last_dead_at)
SELECT 'ledger', key, key, '', '{}', 'no', failures, failures, due_at, '2026-01-01'
FROM (VALUES ('stored', 0, now()), ('failing', 1, now()), ('dead', 1, 'infinity'), ('held back', 0, NULL)) AS message (key, failures, due_at);

INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('orders', 'late', now()), ('orders', 'failed', now());
INSERT INTO produce_run (topic_name, source, backfill, finished_at, watermark, since, until, max_bytes_billed, error)
SELECT topic_name, source, '', '2026-01-01', now(), now(), now(), 1, nullif(source, 'late') FROM produce_watermark;
INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'failed', '0 6 * * * UTC', now(), '2026-01-01');
INSERT INTO produce_reject (id, topic_name, source, reason, watermark) VALUES (gen_random_uuid(), 'orders', 'web shop', 'no key', '2026-01-05 12:00Z');

SELECT twinbox_check_database(NULL, NULL, 'operator');
