package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import java.util.List;
import org.postgresql.jdbc.AutoSave;
import org.postgresql.jdbc.PgConnection;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Refuses to start on a database that would lose acknowledged messages or apply them twice. */
@Component
@ConditionalOnRouteSet("consume")
class DatabaseCheck {

  DatabaseCheck(JdbcTemplate jdbc) {
    List<Finding> findings =
        jdbc.query(
            SqlResources.read("sql/consume/check-database.sql"),
            (row, number) -> new Finding("", 0, row.getString("problem"), row.getString("remedy")));
    ConnectionCallback<AutoSave> autosave =
        connection -> connection.unwrap(PgConnection.class).getAutosave();
    if (jdbc.execute(autosave) != AutoSave.NEVER) {
      findings.add(
          new Finding(
              "",
              0,
              "The driver's autosave is on: after a failed statement the rest of a handler's work would be committed",
              "Remove autosave from SPRING_DATASOURCE_URL."));
    }
    if (!findings.isEmpty()) {
      throw new StartupException(findings);
    }
  }
}
