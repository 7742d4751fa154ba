package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.errors.StartupException;
import io.twinbox.testing.TwinboxTest;
import org.junit.jupiter.api.Test;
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
}
