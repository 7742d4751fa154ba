-- Parts of queue-events.sql and event.sql. These functions have no SET clause, so that PostgreSQL plans them with their statement.

CREATE FUNCTION produce_check_rows(own_topic text, own_source text, event_keys text[], payloads bytea[], all_attributes text[],
                                   ordering_keys text[], topic_names text[], watermarks timestamptz[])
RETURNS TABLE (line bigint, event_key text, payload bytea, attributes text, ordering_key text, watermark timestamptz,
               topic_name text, source text, refusal text, id uuid, payload_hash bytea)
LANGUAGE sql
STABLE
AS $$
  WITH valid AS (
    -- Checking attributes takes half as long as storing an event, so rows that have the same ones share the check.
    SELECT topic_name, attributes
    FROM (SELECT DISTINCT coalesce(topic_name, own_topic) AS topic_name, coalesce(attributes, '{}') AS attributes
          FROM unnest(topic_names, all_attributes) AS r (topic_name, attributes)
          OFFSET 0) AS r
    WHERE coalesce(produce_invalid_json(attributes), outbox_refusal(topic_name, '', outbox_attributes(CAST(attributes AS jsonb)), NULL)) IS NULL
  )
  SELECT p.*,
         CASE
           WHEN coalesce(btrim(p.event_key), '') = '' THEN 'event_key is NULL or blank'
           WHEN octet_length(p.event_key) > 10000000 THEN 'event_key has more than 10 MB'
           -- PostgreSQL has no NUL in texts; it arrives as its symbol.
           WHEN concat(p.event_key, p.attributes, p.ordering_key) LIKE '%' || chr(9216) || '%' THEN 'a column contains a NUL character'
           WHEN (p.topic_name, coalesce(p.attributes, '{}')) IN (TABLE valid)
                AND octet_length(p.payload) < 1000000 AND coalesce(octet_length(p.ordering_key), 0) < 1000 THEN NULL
           ELSE coalesce(produce_invalid_json(p.attributes),
                         outbox_refusal(p.topic_name, p.payload, outbox_attributes(CAST(p.attributes AS jsonb)), p.ordering_key))
         END,
         outbox_event_id(p.topic_name, p.source, p.event_key),
         substr(sha256(p.payload), 1, 16)
  FROM (SELECT r.line, r.event_key, r.payload, r.attributes, nullif(r.ordering_key, '') AS ordering_key, r.watermark,
               coalesce(r.topic_name, own_topic) AS topic_name, own_source AS source
        FROM unnest(event_keys, payloads, all_attributes, ordering_keys, topic_names, watermarks)
             WITH ORDINALITY AS r (event_key, payload, attributes, ordering_key, topic_name, watermark, line)) AS p
  -- This has each value computed once. Unlike MATERIALIZED, it does not copy the payloads.
  OFFSET 0
$$;

COMMENT ON FUNCTION produce_check_rows(text, text, text[], bytea[], text[], text[], text[], timestamptz[]) IS
  'Returns the rows of a page, given by column, each with its event''s id and, if it is invalid, the reason.';

CREATE FUNCTION inbox_next_step(state text, call_state text, replay boolean, key text)
RETURNS text
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT CASE
    WHEN call_state = 'in flight' THEN 'its call is in flight. Try again when it has ended'
    WHEN state = 'held back' THEN 'waits for an earlier message of the same ordering key'
    WHEN replay OR state = 'due' THEN 'will be tried again at once'
    WHEN state = 'retrying' AND call_state = 'unknown'
      THEN 'failed, will be tried again with the same key. If the service has carried out its call, you can run call-answer'
    WHEN state = 'retrying' THEN 'failed, will be tried again'
    WHEN key IS NULL THEN 'dead letter without a key. Run inbox-assign-key and inbox-replay or, if its event is applied, inbox-discard'
    WHEN call_state = 'not carried out' THEN 'dead letter whose call was refused. Run call-repeat, inbox-replay or inbox-discard'
    WHEN call_state = 'unknown' THEN
      'dead letter whose call may have taken effect. Look at the service, then run call-answer or call-never-made. But if you can fix its error, run inbox-replay, which uses the same keys'
    WHEN call_state = 'carried out' THEN
      'dead letter whose call took effect, so look at the service before you discard it. Run inbox-replay or, if the handler cannot use the answer, call-answer'
    ELSE 'dead letter. Run inbox-replay or inbox-discard'
  END
$$;

COMMENT ON FUNCTION inbox_next_step(text, text, boolean, text) IS 'Says what happens next to a row of inbox_message, or what an operator can do.';
