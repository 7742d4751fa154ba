-- Saves how many rows this transaction has deleted so far, so that effect.sql can detect further deletions.
CREATE TEMPORARY TABLE deleted_before AS
SELECT relid, n_tup_del AS deleted
FROM pg_stat_xact_user_tables
