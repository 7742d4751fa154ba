-- Shows whether the database has failed over. The latest commits may be missing after a failover, so run reconcile.
-- @timeline  PostgreSQL's timeline, which grows with every failover and restore
SELECT CAST(system_identifier AS text) AS system, timeline_id AS timeline
FROM pg_control_system(), pg_control_checkpoint()
