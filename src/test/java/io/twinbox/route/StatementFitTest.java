package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StatementFitTest extends TwinboxTest {

  private Connection session;

  @BeforeEach
  void createTables() throws SQLException {
    jdbc.execute(
        """
        CREATE DOMAIN amount AS numeric NOT NULL;
        CREATE TABLE payout (id text, total amount);
        CREATE TABLE secret (id text);
        CREATE TABLE "Numbered" (n serial, id text);
        CREATE TABLE identified (n int GENERATED ALWAYS AS IDENTITY, id text);
        CREATE PROCEDURE pay(id text) LANGUAGE sql AS $$ INSERT INTO payout VALUES (id, 1) $$;
        ALTER TABLE identified ENABLE ROW LEVEL SECURITY;
        CREATE POLICY own ON identified USING (id = current_setting('shop.tenant'));
        GRANT INSERT ON payout, "Numbered", identified TO pg_monitor;
        GRANT SELECT ON identified TO pg_monitor
        """);
    session = jdbc.getDataSource().getConnection();
    session.createStatement().execute("SET ROLE pg_monitor");
  }

  @AfterEach
  void closeSession() throws SQLException {
    session.close();
  }

  @Test
  void aStatementThatWouldFailForEveryMessageIsReported() throws SQLException {
    assertThat(misfits("-- Pays.\nINSERT INTO payuot VALUES (:#id)"))
        .startsWith("store.sql:2: relation \"payuot\" does not exist");
    assertThat(misfits("INSERT INTO payout (name) VALUES (:#id)")).contains("column \"name\"");
    assertThat(misfits("UPDATE payout SET role = :#role")).contains("column \"role\"");
    assertThat(misfits("SELECT book(:#id)")).contains("function book");
    assertThat(misfits("UPDATE payout SET id = :#id")).contains("denied for table payout");
    assertThat(misfits("SELECT 1; DELETE FROM secret WHERE id = :#id;")).contains("table secret");
    assertThat(misfits("INSERT INTO \"Numbered\" (id) VALUES (:#id)"))
        .contains("denied for sequence \"Numbered_n_seq\"");
    assertThat(misfits("INSERT INTO identified VALUES (1, :#id)")).contains("column \"n\"");
    assertThat(misfits("INSERT INTO identified (id) VALUES (:#id) ON CONFLICT (id) DO NOTHING"))
        .contains("no unique or exclusion constraint");
  }

  @Test
  void theSqlCheckIgnoresPermissionsThatCanOnlyBeKnownAtRuntime() throws SQLException {
    jdbc.execute(
"""
CREATE FUNCTION tenant() RETURNS text STABLE LANGUAGE plpgsql AS $$ BEGIN RAISE insufficient_privilege; END $$;
ALTER POLICY own ON identified USING (id = tenant())
""");

    assertThat(misfits("SELECT FROM identified")).isEmpty();
    assertThat(misfits("SELECT set_config('role', :#role, true)", "DELETE FROM secret")).isEmpty();
    assertThat(misfits("SELECT set_config('shop.tenant', :#id, true)", "DELETE FROM secret"))
        .contains("denied");
  }

  @Test
  void aProcedureWithoutExecutePermissionIsReported() throws SQLException {
    jdbc.execute("REVOKE EXECUTE ON PROCEDURE pay FROM PUBLIC");

    for (String call : List.of("CALL pay(:#id)", "-- Pays.\ncall PUBLIC.\"pay\" (:#id)")) {
      assertThat(misfits(call)).contains("denied for procedure pay");
    }
  }

  @Test
  void theCheckAcceptsSqlThatItCannotVerifyAndDoesNotExecuteIt() throws SQLException {
    assertThat(
            misfits(
                "INSERT INTO payout VALUES (:#id, :#total)",
                "INSERT INTO identified (id) VALUES (:#id)",
                "SELECT FROM identified WHERE id = :#id",
                "SELECT ';' /* ; */; INSERT INTO payout VALUES ('second', 1); CALL pay('third')",
                "CALL pay(:#id)",
                "DO $$ BEGIN INSERT INTO payout VALUES ('block', 1); END $$"))
        .isEmpty();
    assertThat(misfits("CREATE TEMP TABLE line (id text)", "INSERT INTO line VALUES (:#id)"))
        .isEmpty();
    assertThat(misfits("-- As the owner.\nSET LOCAL ROLE postgres", "DELETE FROM secret"))
        .isEmpty();
    assertThat(count("payout")).isZero();
  }

  private String misfits(String... statements) throws SQLException {
    List<Statement> all =
        Stream.of(statements).map(sql -> Statement.inFile(sql, '#', "store.sql")).toList();
    return Joiner.on('\n').join(StatementFit.misfits(new HandlerSql(all, session), session));
  }
}
