package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.route.RunMode;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConflictsTest {

  private static final RunMode HANDLER =
      new RunMode(Mode.SERIALIZABLE, "", "", List.of(), false, List.of("account"));

  private final SQLException conflict = new SQLException("conflict", "40001");
  private long nanoTime;
  private final Conflicts conflicts = new Conflicts("ledger", () -> nanoTime);

  /** Attempts a thousand messages, and returns how many have run alone, which never lose. */
  private long aloneOfAThousand(IntPredicate loses) {
    return IntStream.range(0, 1000)
        .filter(i -> {
          Turn turn = conflicts.turnFor(HANDLER, "key-" + i);
          conflicts.count(turn, "key-" + i, !turn.isAlone() && loses.test(i) ? conflict : null);
          return turn.isAlone();
        })
        .count();
  }

  @Test
  void messagesRunAloneOnlyWhileManyOfThemConflict() {
    assertThat(aloneOfAThousand(i -> i % 5 == 0)).isZero();
    assertThat(aloneOfAThousand(i -> i % 5 != 0)).isGreaterThan(900);

    aloneOfAThousand(_ -> false);

    assertThat(aloneOfAThousand(_ -> false)).isZero();
  }

  @Test
  void tablesAreLockedAgainSomeTimeAfterThatHasTimedOut() {
    for (int i = 0; i < 6; i++) {
      conflicts.count(conflicts.turnFor(HANDLER, "key"), "key", conflict);
    }
    assertThat(conflicts.turnFor(HANDLER, "key").locksTables()).isTrue();

    conflicts.leaveTablesAlone();
    assertThat(conflicts.turnFor(HANDLER, "key").locksTables()).isFalse();

    nanoTime += Duration.ofMinutes(1).toNanos();
    assertThat(conflicts.turnFor(HANDLER, "key").locksTables()).isTrue();
  }
}
