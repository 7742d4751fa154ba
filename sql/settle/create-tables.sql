-- Creates the temporary table of the command call-settle: the rows of the service's export.
CREATE TEMPORARY TABLE export (line bigint, sent_key text, response text) ON COMMIT DROP;

-- The statistics may be from before the restore.
SET LOCAL enable_seqscan = off;
SET LOCAL jit = off;
