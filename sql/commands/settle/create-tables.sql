-- Creates the temporary table of the command call-settle: the rows of the service's export.
CREATE TEMPORARY TABLE export (line bigint, sent_key text, response text) ON COMMIT DROP;

-- Force index scans, because the planner's statistics may date from before the restore.
SET LOCAL enable_seqscan = off;
SET LOCAL jit = off;
