-- Gives this database a clock and chance that the simulation controls. Whatever is created later uses them.
CREATE SCHEMA simulation;
CREATE SEQUENCE simulation.millis;
CREATE SEQUENCE simulation.started;
CREATE SEQUENCE simulation.uuids;
SELECT nextval('simulation.millis'), nextval('simulation.started');

ALTER FUNCTION pg_catalog.now() RENAME TO real_now;
ALTER FUNCTION pg_catalog.clock_timestamp() RENAME TO real_clock_timestamp;
ALTER FUNCTION pg_catalog.pg_postmaster_start_time() RENAME TO real_start_time;
ALTER FUNCTION pg_catalog.random() RENAME TO real_random;
ALTER FUNCTION pg_catalog.gen_random_uuid() RENAME TO real_gen_random_uuid;

CREATE FUNCTION pg_catalog.now() RETURNS timestamptz LANGUAGE plpgsql STABLE
AS $$ BEGIN RETURN timestamptz 'epoch' + pg_sequence_last_value('simulation.millis') * interval '1 millisecond'; END $$;
CREATE FUNCTION pg_catalog.clock_timestamp() RETURNS timestamptz LANGUAGE sql RETURN now();
CREATE FUNCTION pg_catalog.pg_postmaster_start_time() RETURNS timestamptz LANGUAGE sql
RETURN timestamptz 'epoch' + pg_sequence_last_value('simulation.started') * interval '1 millisecond';
CREATE FUNCTION pg_catalog.random() RETURNS float8 LANGUAGE sql RETURN 0.5;
CREATE FUNCTION pg_catalog.gen_random_uuid() RETURNS uuid LANGUAGE sql
RETURN CAST(md5(current_database() || nextval('simulation.uuids')) AS uuid);
