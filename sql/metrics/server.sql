-- Shows whether the database has failed over to a replica. The latest commits may be missing after a failover, so run reconcile.
-- @timeline  PostgreSQL's timeline, which grows when a replica is promoted, and after a point-in-time recovery. A failover that keeps the same disk does not change it
SELECT CAST(system_identifier AS text) AS system, timeline_id AS timeline
FROM pg_control_system(), pg_control_checkpoint()
