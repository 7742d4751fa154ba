-- Fills a database for CostBenchmark, which replaces {n} with the size. The consumer orders-ledger makes no calls, and orders-charges does.
-- The topic usage has many sources.
CREATE TEMPORARY TABLE event AS
SELECT kind, i, topic, consumer, source, key, ordering_key, at, error, outbox_event_id(topic, source, key) AS id,
       convert_to(jsonb_build_object('id', key, 'amount', 1, 'note', CASE WHEN i % 50 = 0 THEN noise END)::text, 'UTF8') AS payload
FROM (SELECT kind, i, topic, consumer, noise,
             CASE topic WHEN 'usage' THEN 'source-' || i % ({n} * 3 / 200) ELSE 'service' END AS source,
             upper(kind) || '-' || i || CASE WHEN i % 50 = 1 THEN '/' || left(noise, 900) ELSE '' END AS key,
             CASE WHEN kind IN ('held', 'unsent') THEN 'customer-1' WHEN kind = 'dead' THEN 'customer-' || i END AS ordering_key,
             now() - interval '1 hour' - CASE kind WHEN 'old' THEN interval '100 days' ELSE interval '20 days' END * (1 - i / CAST(events AS float)) AS at,
             format('Unknown %s for invoice %s. %s', translate(CAST(i % ({n} / 20) AS text), '0123456789', 'abcdefghij'), i,
                    CASE WHEN i % 50 = 2 THEN left(noise, 3900) END) AS error
      FROM (VALUES ('old', 'orders', 'orders-ledger', 3 * {n}), ('applied', 'orders', 'orders-ledger', 2 * {n}),
                   ('dead', 'orders', 'orders-ledger', {n}), ('held', 'orders', 'orders-ledger', {n}),
                   ('failing', 'orders', 'orders-ledger', {n} / 4), ('discarded', 'orders', 'orders-ledger', {n} / 4),
                   ('keyless', 'orders', 'orders-ledger', {n} / 10), ('metered', 'usage', 'usage-meter', {n} / 4),
                   ('unknown', 'orders', 'orders-charges', {n} / 10), ('refused', 'orders', 'orders-charges', {n} / 10),
                   ('answered', 'orders', 'orders-charges', {n} / 10), ('rotated', 'orders', 'orders-charges', {n} / 10),
                   ('doubted', 'orders', 'orders-charges', {n} / 10), ('mailed', 'orders', 'orders-charges', {n} / 10),
                   ('unsent', 'orders', NULL, {n} / 2), ('scheduled', 'orders', NULL, {n})) AS kinds (kind, topic, consumer, events),
           generate_series(1, events) AS i,
           (SELECT string_agg(md5(CAST(part AS text)), '') FROM generate_series(1, 600) AS part) AS random (noise)) AS each
ORDER BY at;

SET session_replication_role = replica;
INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key, created_at)
SELECT id, topic, source, key, payload, '{"type": "created"}', ordering_key, at FROM event WHERE kind NOT IN ('old', 'scheduled');
RESET session_replication_role;
INSERT INTO pubsub_outbox_done SELECT id, topic, source, substr(sha256(payload), 1, 16), at, i FROM event WHERE consumer IS NOT NULL;
INSERT INTO pubsub_outbox_queue SELECT seq, topic, o.ordering_key, 'infinity', 10, error FROM event JOIN pubsub_outbox AS o USING (id) WHERE kind = 'unsent';
INSERT INTO pubsub_outbox_scheduled (id, topic_name, source, event_key, payload, attributes, due_at)
SELECT id, topic, source, key, payload, '{}', at + interval '30 days' FROM event WHERE kind = 'scheduled';
DELETE FROM pubsub_outbox_source;
INSERT INTO pubsub_outbox_source SELECT DISTINCT topic, source FROM event;

INSERT INTO transactional_inbox SELECT consumer, id, at FROM event WHERE kind IN ('old', 'applied', 'discarded');
INSERT INTO transactional_inbox_dead_letter
  (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, failures, published_at, last_dead_at, ordering_key, due_at, discarded_at)
SELECT consumer, CASE WHEN kind <> 'keyless' THEN id END, id, payload, json_build_object('outbox_id', id, 'type', 'created'), error,
       CASE kind WHEN 'held' THEN 0 ELSE 5 END, CASE kind WHEN 'held' THEN 0 ELSE 5 END, at, at, ordering_key,
       CASE kind WHEN 'held' THEN NULL WHEN 'failing' THEN now() + interval '30 minutes' ELSE 'infinity' END, CASE kind WHEN 'discarded' THEN at END
FROM event WHERE consumer IS NOT NULL AND kind NOT IN ('old', 'applied') ORDER BY kind = 'held', at;
INSERT INTO transactional_inbox_call (consumer, idempotency_key, called_at, open_calls, answer, settings_changed, doubt, at_most_once)
SELECT consumer, id, at, CAST(kind <> 'refused' AS int), CASE kind WHEN 'answered' THEN '{"ok": false}' END, kind = 'rotated',
       CASE kind WHEN 'doubted' THEN 'old' END, kind = 'mailed'
FROM event WHERE consumer = 'orders-charges';
INSERT INTO transactional_inbox_consumer (consumer, subscription, seen_at, began_at, repeat_call)
SELECT DISTINCT consumer, consumer, now() - interval '1 hour', timestamptz 'epoch', CASE consumer WHEN 'orders-charges' THEN interval '23 hours' END
FROM event WHERE consumer IS NOT NULL;
INSERT INTO twinbox_name
SELECT DISTINCT setting, consumer, value
FROM event, LATERAL (VALUES ('topic.name', topic), ('twinbox.consume.key', 'attributes.outbox_id')) AS names (setting, value) WHERE consumer IS NOT NULL;

INSERT INTO produce_watermark (topic_name, source, watermark) SELECT DISTINCT topic, source, now() FROM event WHERE topic = 'usage';
INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('orders', 'orders', now() - interval '30 days');
INSERT INTO produce_run (topic_name, source, backfill, started_at, finished_at, watermark, since, until, max_bytes_billed, bytes_billed)
SELECT topic, CASE topic WHEN 'usage' THEN source ELSE 'orders' END, '', at, at, at, at, at, 0, 0 FROM event WHERE kind IN ('dead', 'metered');
INSERT INTO produce_changed (id, topic_name, source, event_key, known_hash, payload_hash, last_seen_at)
SELECT id, topic, source, key, 'old', 'new', at FROM event WHERE kind = 'applied' AND i <= {n} / 2;
INSERT INTO produce_reject (id, topic_name, source, event_key, reason, payload, last_seen_at, watermark)
SELECT CAST(md5(key) AS uuid), topic, 'orders', 'REJECTED-' || i, error, payload, at, at FROM event WHERE kind = 'unsent';
INSERT INTO reconcile_result (topic_name, consumer, name, scheduled, checked_at, since, until, result, groups, differing, totals, examples, bytes_billed, may_be_open)
SELECT topic, consumer, 'revenue', true, at, at, at, CASE WHEN i = {n} THEN 'different' ELSE 'balanced' END, 1, 1, '[]', '[]', 0, i = {n} FROM event WHERE kind = 'dead';

-- Each list has the ids for a case.
CREATE TABLE cost_list AS
SELECT kind AS name, string_agg(key, ',') AS value FROM event WHERE kind NOT IN ('old', 'held') AND i <= CASE kind WHEN 'metered' THEN 100 ELSE {n} / 4 END GROUP BY kind
UNION ALL SELECT kind || '-ids', string_agg(CAST(id AS text), ',') FROM event WHERE kind IN ('applied', 'unsent') AND i <= {n} / 4 GROUP BY kind
UNION ALL SELECT kind || '-rows', string_agg(CAST(l.id AS text), ',') FROM event JOIN transactional_inbox_dead_letter AS l ON message_id = CAST(event.id AS text) GROUP BY kind
UNION ALL SELECT 'held', string_agg('stored:' || id, ',') FROM transactional_inbox_dead_letter WHERE due_at IS NULL
UNION ALL SELECT 'export', string_agg(id || ',paid', E'\n') FROM event WHERE kind = 'doubted'
UNION ALL SELECT 'n', '{n}'
UNION ALL SELECT 'month-ago', CAST(current_date - 30 AS text)
UNION ALL SELECT 'yesterday', CAST(current_date - 1 AS text);
ANALYZE;
INSERT INTO cost_list SELECT 'group', group_id FROM twinbox_failure WHERE key = CAST(outbox_event_id('orders', 'service', 'DEAD-7') AS text);

INSERT INTO twinbox_audit (at, action, reason, ids) SELECT now() - interval '1 minute', 'inbox_replay', 'all', string_to_array(value, ',') FROM cost_list WHERE name = 'dead-rows';
INSERT INTO twinbox_audit (at, action, reason, ids)
SELECT at, (ARRAY['payload', 'outbox_republish', 'erase', 'call_repeat', 'accept_changed'])[1 + i % 5], 'INC-' || i, ARRAY[CAST(id AS text)] FROM event WHERE kind = 'old';
