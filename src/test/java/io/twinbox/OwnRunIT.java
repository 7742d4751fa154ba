package io.twinbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

@Tag("slow")
class OwnRunIT {

  @Test
  void ifTwoProjectsRunLocallyEachCommandUsesTheDatabaseOfItsOwnProject(@TempDir Path home)
      throws IOException {
    Path first = home.resolve("first");
    Path copy = home.resolve("50% of a#b?c&d");
    run(0, home, "init", "first");
    run(0, first, "add", "orders", "mail");
    FileSystemUtils.copyRecursively(first, copy);

    try (TwinboxProcess one = TwinboxProcess.devJar("run").in(first).start();
        TwinboxProcess two = TwinboxProcess.devJar("run", copy + "/topics").in(home).start()) {
      awaitOutput(one, "Ctrl-C");
      awaitOutput(two, "Ctrl-C");

      run(0, copy.resolve("topics/orders"), "emit", "orders", "{}", "--attribute=type=unknown");
      awaitOutput(two, "Dead letters of orders-ledger", "Dead letters of orders-mail");
      assertThat(two.output()).contains("WARN [orders-ledger] ", "WARN [orders-mail] ");
      assertThat(run(0, copy, "status")).contains("orders-mail");
      String sql = "SELECT count(*), current_setting('data_directory') FROM pubsub_outbox";
      String[] row = run(0, first, "sql", sql).lines().toList().get(1).split(" +", 2);
      assertThat(row[0]).isEqualTo("0");

      int port = Integer.parseInt(one.output().replaceAll("(?s).*:(\\d+)/postgres.*", "$1"));
      one.kill9();
      Patience.whileAProcessStarts().until(() -> Files.notExists(Path.of(row[1])));
      Patience.whileAProcessStarts()
          .untilAsserted(() ->
              assertThatIOException().isThrownBy(() -> new Socket("127.0.0.1", port).close()));
      assertThat(run(2, first, "emit", "orders", "{}")).contains("first is not running");
      assertThat(run(3, first, "status")).contains("first is not running");
    }
  }

  @Test
  @Tag("slow")
  void aDatabaseRestoreCanBePractisedInTheLocalRun(@TempDir Path home) {
    Path shop = home.resolve("shop");
    run(0, home, "init", "shop");
    String[] emit = {
      "emit",
      "orders",
      "{\"id\": \"A\", \"amount\": 1}",
      "--attribute=type=created",
      "--event-key=A"
    };

    try (TwinboxProcess local = TwinboxProcess.devJar("run").in(shop).start()) {
      awaitOutput(local, "Ctrl-C");
      run(0, shop, "rewind", "--save");
      String id = run(0, shop, emit);
      run(0, shop, "rewind");

      assertThat(run(0, shop, "sql", "SELECT id FROM pubsub_outbox")).doesNotContain(id.strip());
      assertThat(run(0, shop, emit)).isEqualTo(id);
      assertThat(run(0, shop, "restore", "--reason=test", "--yes")).contains("The hold has ended");
    }
  }

  private static void awaitOutput(TwinboxProcess run, String... texts) {
    Patience.whileAProcessStarts()
        .failFast(() -> assertThat(run.isAlive()).as(run::output).isTrue())
        .untilAsserted(() -> assertThat(run.output()).contains(texts));
  }

  private static String run(int exitCode, Path folder, String... arguments) {
    try (TwinboxProcess command = TwinboxProcess.devJar(arguments).in(folder).start()) {
      assertThat(command.exitCode()).as(command::output).isEqualTo(exitCode);
      return command.output();
    }
  }
}
