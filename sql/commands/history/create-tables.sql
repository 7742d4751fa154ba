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

-- The table history holds the published events in delivery order. The payload is in the outbox if seq is set, else in BigQuery if line is
-- set, else missing. An unpublished event has a message key instead of a position, a batch and a message id.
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
  -- If is_waived is NULL, the command does not change whether the event's call is waived.
  is_waived    boolean,
  source       text,
  payload_hash bytea,
  key          text,
  is_undated   boolean
);

CREATE INDEX ON history (batch);
