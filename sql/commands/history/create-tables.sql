-- Creates the temporary tables of the command inbox-history.

-- source_row holds the rows of the topic's BigQuery query, in the order in which the query returned them.
CREATE TEMPORARY TABLE source_row (
  line         bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  id           uuid,
  payload      bytea,
  attributes   text,
  ordering_key text,
  watermark    timestamptz
);

CREATE INDEX ON source_row (id);

-- The table history lists the topic's events. Published events are numbered in delivery order. Unpublished events have a message key, but
-- no position, batch or message_id.
-- An event's payload is in the outbox row "seq" or, if seq is NULL, in the BigQuery row "line". If both are NULL, the payload is missing.
CREATE TEMPORARY TABLE history (
  position     bigint,
  batch        bigint,
  id           uuid,
  message_id   text,
  emitted_at   timestamptz,
  seq          bigint,
  line         bigint,
  is_ordered   boolean,
  has_changed  boolean,
  -- Whether to apply the event without calling the external service. NULL keeps any earlier decision.
  is_waived    boolean,
  source       text,
  payload_hash bytea,
  key          text,
  is_undated   boolean
);

CREATE INDEX ON history (batch);
