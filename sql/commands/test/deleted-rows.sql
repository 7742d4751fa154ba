-- Remembers how many rows this transaction has deleted until now, for effect.sql.
CREATE TEMPORARY TABLE deleted_before AS
SELECT relid, n_tup_del AS deleted
FROM pg_stat_xact_user_tables
