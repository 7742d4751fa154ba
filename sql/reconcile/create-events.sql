-- Creates the temporary tables in which reconcile traces each event from its source to the consumer.
SET work_mem = '64MB';
SET timezone = 'UTC';
SET jit = off;

CREATE TEMPORARY TABLE source_event (event_key text, watermark timestamptz);

-- Partition the table by event id, so that each partition is small enough to be grouped in memory.
CREATE TEMPORARY TABLE sighting (id uuid, place int, event_key text COLLATE "C", watermark timestamptz) PARTITION BY HASH (id);

CREATE TEMPORARY TABLE followed (
  events bigint, id uuid, event_key text COLLATE "C", duplicated boolean, changed boolean, watermark timestamptz, done_at timestamptz,
  dead_letter bigint, held_by text COLLATE "C", progress text, beginning timestamptz);
