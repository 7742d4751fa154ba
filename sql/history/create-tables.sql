-- Creates the temporary tables of the command inbox-history.

-- The rows of the topic's query, in its order.
CREATE TEMPORARY TABLE source_row (
  line         bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  id           uuid,
  payload      bytea,
  attributes   text,
  ordering_key text,
  watermark    timestamptz
);

CREATE INDEX ON source_row (id);

-- The published events, in the order in which the consumer gets them. An event is in the outbox (seq), in BigQuery (line), or missing.
-- Events that are not published yet have a key instead of a position, batch and message id.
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
  -- NULL leaves the call as it is.
  is_waived    boolean,
  source       text,
  payload_hash bytea,
  key          text,
  is_undated   boolean
);

CREATE INDEX ON history (batch);
