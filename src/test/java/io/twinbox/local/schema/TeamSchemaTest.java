package io.twinbox.local.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.files.Includes;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TeamSchemaTest extends ProjectWithSchema {

  private static final String LINE = "CREATE TABLE line (item text);\n";

  @Test
  void aSchemaDumpLoadsEvenIfItRefersToAMissingDatabaseOrRole() throws IOException {
    tables(
        """
        \\restrict abc
        SET transaction_timeout = 0;
        SET client_encoding = 'LATIN1';
        SELECT pg_catalog.set_config('search_path', '', false);
        DROP DATABASE IF EXISTS shop;
        CREATE DATABASE shop WITH TEMPLATE = template0 LOCALE = 'xx_XX.UTF-8';
        ALTER DATABASE shop OWNER TO "shop owner";
        \\connect shop
        SET row_security = off;
        SELECT pg_catalog.set_config('search_path', '', false);
        CREATE SCHEMA public;
        ALTER SCHEMA public OWNER TO "shop owner";
        SET SESSION AUTHORIZATION 'app';
        CREATE TYPE public.size AS ENUM ('s');
        ALTER TYPE public.size OWNER TO app;
        CREATE TABLE public.line (item text);
        ALTER TABLE public.line OWNER TO "shop owner";
        ALTER TABLE IF EXISTS public.gone OWNER TO app;
        CREATE POLICY own ON public.line TO tenant USING (true);
        GRANT SELECT ON TABLE public.line TO reader, "a@b.iam";
        GRANT CONNECT ON DATABASE shop TO reader;
        ALTER DEFAULT PRIVILEGES FOR ROLE migrator IN SCHEMA public GRANT SELECT ON TABLES TO analyst;
        CREATE SUBSCRIPTION copy CONNECTION 'host=127.0.0.1 port=1' PUBLICATION lines WITH (connect = false);
        SELECT pg_create_logical_replication_slot('stream', 'pgoutput');
        \\unrestrict abc
        """);
    assertPasses();
    run(0, "check --strict");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET search_path TO \"$user\", public",
        "SET search_path = ''",
        "SET default_transaction_read_only = on"
      })
  void sessionSettingsInADumpDoNotAffectTheHandler(String setting) throws IOException {
    tables(LINE + setting);
    file(
        "store.sql",
        "INSERT INTO line SELECT :#item FROM outbox_put('stock', '{}', event_key => :#item)");
    expect("line: [{item: chair}], pubsub_outbox: [{topic_name: stock}]");
    assertPasses();
  }

  @Test
  void sampleRowsThatTheSchemaFileIncludesAreLoadedOnce() throws IOException {
    tables(LINE + "CREATE TABLE item (name text PRIMARY KEY);\n\\ir sample-rows.sql");
    file("sample-rows.sql", "INSERT INTO item VALUES ('chair')");
    assertPasses();
  }

  @Test
  void anAlterDatabaseSettingAppliesToTheHandler() throws IOException {
    tables(
        "CREATE SCHEMA app; CREATE TABLE app.line (item text); ALTER DATABASE shop SET search_path = app");
    assertPasses();
  }

  @ParameterizedTest
  @ValueSource(strings = {"public", "twinbox"})
  void twinboxTablesInADumpAreReplacedByTheCurrentVersion(String schema) throws IOException {
    tables(
        """
        CREATE SCHEMA HOME;
        CREATE FUNCTION HOME.outbox_put(a text, b text) RETURNS uuid LANGUAGE sql AS 'SELECT NULL::uuid';
        CREATE TABLE HOME.pubsub_outbox (id uuid);
        CREATE TABLE HOME.twinbox_schema_history (version text);
        ALTER TABLE ONLY HOME.pubsub_outbox ADD CONSTRAINT old CHECK (false);
        GRANT SELECT ON TABLE HOME.pubsub_outbox TO twinbox_dispatch;
        COPY HOME.pubsub_outbox (id) FROM stdin;
        1
        \\.
        CREATE TABLE public.line (item text);
        CREATE FUNCTION public.emit() RETURNS trigger LANGUAGE plpgsql
          AS $$ BEGIN PERFORM HOME.outbox_put('stock', '{}'); RETURN new; END $$;
        CREATE TRIGGER emit AFTER INSERT ON public.line FOR EACH ROW EXECUTE FUNCTION public.emit();
        """
            .replace("HOME", schema));
    file("business-grants.sql", "GRANT INSERT ON line TO :\"consumer\"");
    expect("pubsub_outbox: [{topic_name: stock}]");
    assertPasses();
  }

  @Test
  void aScriptIsSplitIntoStatementsAsPsqlSplitsIt() throws IOException {
    file("../db/items.csv", "rug\n");
    file(
        "../db/line.sql",
        "CREATE TABLE :\"name\" (item text, tags int[] DEFAULT ('{1}'::int[])[1:1]) -- it's;");
    tables(
        """
        \\echo it's a script
        \\set name line
        \\set first 'a''; b'
        \\ir ../db/line.sql
        /* a; /* b; */ */ INSERT INTO :name VALUES (:'first'), (E'c\\';:name'), ($x$d;$$$x$);
        CREATE FUNCTION f(a int) RETURNS int LANGUAGE sql BEGIN ATOMIC
          SELECT 1; SELECT CASE a WHEN 1 THEN 2 END;
        END;
        CREATE RULE r AS ON DELETE TO line DO ALSO (SELECT 1; SELECT '{}'::jsonb ? 'a');
        COPY line (item) FROM stdin;
        it's
        \\\\ir
        \\.
        \\copy line (item) FROM 'db/items.csv' CSV
        COPY line (item) FROM stdin;
        last
        \\.
        """);
    expect(
        "line: [{item: chair}, {item: \"a'; b\"}, {item: \"c';:name\"}, {item: d;$$}, {item: it's}, {item: \\ir}, {item: rug}, {item: last}]");
    assertPasses();
  }

  @Test
  void migrationsRunInFlywaysOrderAndEachIsCommitted() throws IOException {
    tables("\\set table line\n\\ir ../db");
    file("../db/V1__dump.sql", "CREATE TYPE item AS ENUM ('1'); SET search_path = ''");
    file("../db/V1.1__line.sql", "CREATE TABLE ${table} (a item)");
    file("../db/later/V2__rename.sql", "LOCK line; ALTER TABLE line RENAME a TO b");
    file(
        "../db/V10__rename.sql",
        "ALTER TABLE line RENAME b TO item; CREATE INDEX CONCURRENTLY ON line (item)");
    file("../db/V10_1__value.sql", "ALTER TYPE item ADD VALUE 'chair'; SELECT 'chair'::item");
    file("../db/U10__rename.sql", "DROP TABLE line");
    file("../db/R__b.sql", "CREATE VIEW b AS TABLE a");
    file("../db/later/R__a.sql", "CREATE VIEW a AS SELECT item FROM line");
    file("../db/notes.sql", "Not SQL");
    assertPasses();
    assertThat(Includes.ofTables(project.resolve("lines")))
        .contains(project.resolve("db/later/R__a.sql"));
  }

  @Test
  void aFlywayBaselineScriptReplacesTheMigrationsUpToItsVersion() throws IOException {
    tables("\\ir ../db");
    file("../db/V1__old.sql", "Not SQL");
    file("../db/B2__all.sql", "CREATE TABLE line ()");
    file("../db/V2__old.sql", "Not SQL");
    file("../db/V3__item.sql", "ALTER TABLE line ADD item text");
    assertPasses();
  }

  @Test
  void aSchemaFileThatReliesOnDeferredConstraintsLoadsInOneTransaction() throws IOException {
    tables(
        """
        CREATE ROLE app;
        CREATE TABLE item (name text PRIMARY KEY);
        CREATE TABLE line (item text REFERENCES item DEFERRABLE INITIALLY DEFERRED, zone text DEFAULT current_setting('TimeZone'));
        INSERT INTO line VALUES ('chair', 'seed');
        INSERT INTO item VALUES ('chair');
        """);
    expect("line: [{zone: seed}, {item: chair}]");
    run(0, "test");
  }

  /** Twinbox 0.5.0 accepted SET search_path in business-tables.sql, so it must keep working. */
  @Test
  void aSearchPathSetInTheSchemaFileDoesNotApplyToTheHandler() throws IOException {
    tables("CREATE SCHEMA shop;\nSET search_path = shop;\n" + LINE);
    assertThat(run(1, "check")).contains("relation \"line\" does not exist");
  }

  @Test
  void rolesThatASchemaCreatesAreDroppedBeforeTheNextSchemaLoads() throws IOException {
    tables(LINE + "DO $$ BEGIN CREATE ROLE app; END $$");
    assertPasses();
    assertPasses();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CREATE TABLE a (~  b txt~) | business-tables.sql:3: type \"txt\" does not exist",
        "\\ir ../db | db/V1__a.sql:2: syntax error at or near \"$\". Give Flyway's placeholder",
        "\\ir ../a.dump | a.dump:1: this is an archive of pg_dump",
        "\\ir gone.sql | business-tables.sql:2: gone.sql does not exist",
        "\\ir business-tables.sql | business-tables.sql:2: business-tables.sql includes itself",
        "\\ir ../.git | .git has no migrations, such as 001_tables.sql",
        "SELECT 1 \\gset | business-tables.sql:2: psql's command \\gset is not supported",
        "SELECT uuidv9() | does not exist. If it needs a PostgreSQL after 18",
        "CREATE EXTENSION postgis | Name a server that has it, with --dev-server"
      })
  void aSchemaErrorIsReportedWithItsFileAndLine(String sql, String message) throws IOException {
    file("../db/V1__a.sql", "-- A table\nCREATE TABLE ${name} ()");
    file("../a.dump", "PGDMP\1\20\0\4");
    tables(LINE + sql.replace('~', '\n'));
    assertThat(run(1, "check")).contains(message);
  }

  @Test
  void theRollbackSectionsOfMigrationFilesAreNotRun() throws IOException {
    file("db/1.sql", "-- +goose Up\nCREATE TABLE line ()\n-- +goose Down\nDROP TABLE line;");
    file(
        "db/2.sql",
        "-- +migrate Down\nDROP TABLE line;\n-- +migrate Up\nALTER TABLE line ADD a text;");
    file(
        "db/10.sql",
        "-- migrate:up\nALTER TABLE line RENAME a TO item;\n-- migrate:down\nDROP TABLE line;");
    file(
        "db/11.sql",
        "-- Up Migration --\nALTER TABLE line RENAME item TO b;\n-- Down Migration --\nDROP TABLE line;");
    file("db/12.sql", "-- Down migration\n--   None.\nALTER TABLE line RENAME b TO item;");
    tables("\\ir db");
    assertPasses();
  }

  @Test
  void numberedMigrationsAboveThoseOfFlywayAreRefused() throws IOException {
    file("db/1_line.sql", LINE);
    file("db/archive/V1__line.sql", LINE);
    tables("\\ir db");
    assertThat(run(1, "check"))
        .contains("db/1_line.sql and db/archive/V1__line.sql belong to different tools");
  }

  @Test
  void checkExplainsThatSettingPlaceholdersAreNotReplacedInSqlFiles() throws IOException {
    tables(LINE);
    file(
        "topic.properties",
        "topic.name=orders\nsubscription.name=ledger\ntwinbox.consumer=a\nshop.item=chair");
    file("store.sql", "INSERT INTO line\nVALUES ({{shop.item}})");
    assertThat(run(1, "check")).contains("store.sql:2: `{{shop.item}}` is not replaced");
    file("store.sql", "INSERT INTO line VALUES ('{{shop.item}}'), ('Dear {{name}}')");
    assertThat(run(1, "check")).containsOnlyOnce("is not replaced by a setting");
    file("store.sql", "INSERT INTO line VALUES (:#${properties:shop.item})");
    assertPasses();
  }
}
