-- Creates the temporary table of the command call-settle: the service's records, each with the key of its message.
CREATE TEMPORARY TABLE made (line bigint GENERATED ALWAYS AS IDENTITY, sent_key text, response text, key text COLLATE "C") ON COMMIT DROP;

-- The statistics may be from before the restore.
SET LOCAL enable_seqscan = off;
SET LOCAL jit = off;
