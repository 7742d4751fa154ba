-- Creates the temporary table of the command inbox-history in the consumer's database.
CREATE TEMPORARY TABLE history_key (key text, is_published boolean) ON COMMIT DROP;

-- The statistics are from a time when the consumer's tables were empty.
SET LOCAL enable_seqscan = off;
SET LOCAL jit = off;
