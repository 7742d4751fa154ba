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

-- Lists the topic's events. "position" is the delivery order, and is NULL for unpublished events.
-- The payload comes from the outbox row that "seq" refers to, or else from the BigQuery row that "line" refers to.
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
