-- Something to do for every repair. DryRunsTest uses it.
INSERT INTO transactional_inbox_consumer (consumer, subscription) VALUES ('ledger', 's');
INSERT INTO twinbox_name VALUES ('topic.name', 'ledger', 'orders'), ('topic.name', 'removed', 'orders'), ('twinbox.source', 'orders', 'shop');

INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, failures, due_at)
SELECT 'ledger', nullif(key, 'none'), key, '', '{}', 'The service answered 500', 1, 1, 'infinity'
FROM unnest('{unknown, refused, answered, none, partly, moved}'::text[]) AS key;

INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls, answer, partly_done, settings_changed)
VALUES ('ledger', 'unknown', 1, NULL, false, false), ('ledger', 'refused', 0, NULL, false, false), ('ledger', 'answered', 1, 'no', false, false),
       ('ledger', 'partly', 1, NULL, true, false), ('ledger', 'moved', 1, NULL, false, true);

SELECT outbox_put('orders', payload, event_key => key, source => 'shop') FROM (VALUES ('A-1007', 'x'), ('A-1007', 'y'), ('sent', 'x')) AS event (key, payload);
UPDATE pubsub_outbox_queue SET due_at = 'infinity';
DELETE FROM pubsub_outbox_queue WHERE seq = (SELECT seq FROM pubsub_outbox WHERE event_key = 'sent');
INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id) SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox WHERE event_key = 'sent';

INSERT INTO produce_watermark VALUES ('orders', 'shop', '', now());
INSERT INTO produce_reject (id, topic_name, source, event_key, reason) VALUES (gen_random_uuid(), 'orders', 'shop', 'R-1', 'too large');
INSERT INTO twinbox_process (id, part, name, process, jobs) VALUES (gen_random_uuid(), 'consume', 'ledger', 'p', '[{"job": "reconcile", "topic": "orders", "name": "ledger"}]');
SELECT twinbox_pause('dispatch', 'orders', 'INC-1');

CREATE FUNCTION find_difference(amount text) RETURNS void LANGUAGE sql AS $$
  SELECT reconcile_record(jsonb_build_object(
    'topic_name', 'orders', 'consumer', 'ledger', 'name', 'revenue', 'scheduled', true, 'since', '2026-01-01Z', 'until', '2026-02-01Z', 'result', 'different',
    'groups', 9, 'differing', 1, 'bytes_billed', 0, 'findings', ARRAY[amount], 'totals', amounts, 'examples', amounts))
  FROM jsonb_build_array(jsonb_build_object('group', '{"customer": "C-1"}'::jsonb, 'column', 'total', 'bigquery', '0', 'postgres', amount, 'difference', amount)) AS amounts
$$;
SELECT find_difference('0.01');
SELECT twinbox_receive_report('orders', 'stripe', '{}', '{"no key": 1}');
