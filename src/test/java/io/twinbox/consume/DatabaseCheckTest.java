package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.twinbox.errors.StartupException;
import io.twinbox.testing.TwinboxTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

class DatabaseCheckTest extends TwinboxTest {

  private void check(String options) {
    new DatabaseCheck(new JdbcTemplate(dataSource(databaseUrl + options)));
  }

  @Test
  void databasesThatCouldLoseOrRepeatMessagesAreRejected() {
    assertThatCode(() -> check("")).doesNotThrowAnyException();

    assertThatThrownBy(() -> check("?options=-c%20synchronous_commit=off"))
        .isInstanceOf(StartupException.class)
        .hasMessageStartingWith("synchronous_commit is off");
    assertThatThrownBy(() -> check("?autosave=always")).hasMessageContaining("autosave is on");
    assertThatThrownBy(
            () -> check("?options=-c%20default_transaction_isolation=repeatable%5C%20read"))
        .hasMessageContaining("REPEATABLE READ");

    jdbc.execute("ALTER TABLE transactional_inbox DROP CONSTRAINT transactional_inbox_pkey");
    assertThatThrownBy(() -> check("")).hasMessageContaining("no primary key");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aStricterIsolationLevelOfTheDatabaseIsReported(CapturedOutput log) {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setDataSource(
          dataSource(
              databaseUrl + "?options=-c%20default_transaction_isolation=repeatable%5C%20read"));
      pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
      new DatabaseCheck(new JdbcTemplate(pool));
    }

    assertThat(log).contains("level is REPEATABLE READ, but handlers run in READ COMMITTED");
    assertThat(log).contains("hikari.transaction-isolation=TRANSACTION_SERIALIZABLE");
  }
}
