-- Creates the temporary table of the command inbox-history in the consumer's database.
CREATE TEMPORARY TABLE history_key (key text, is_published boolean) ON COMMIT DROP;

-- Force index scans, because the planner's statistics date from when the consumer's tables were empty.
SET LOCAL enable_seqscan = off;
SET LOCAL jit = off;
