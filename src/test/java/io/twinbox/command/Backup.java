package io.twinbox.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Backs up a database with pg_dump. If pg_dump is missing, or refuses the server because it is
 * newer, the backup is a copy of the database on the same server.
 */
final class Backup {

  private record Result(int exitCode, String output) {}

  private final String url;
  private final String name;
  private final Path file;
  private final JdbcTemplate server;
  private final boolean isDump;

  Backup(String url, Path file) throws InterruptedException {
    this.url = url;
    this.file = file;
    name = url.substring(url.lastIndexOf('/') + 1);
    server = new JdbcTemplate(TwinboxTest.dataSource(url.replace(name, "postgres")));
    isDump = dump();
    if (!isDump) {
      System.out.println("pg_dump is missing or too old, so the backup is a copy of the database.");
      copy();
    }
  }

  void restore() throws IOException, InterruptedException {
    server.execute("DROP DATABASE %s (FORCE)".formatted(name));
    if (!isDump) {
      server.execute("CREATE DATABASE %1$s TEMPLATE %1$s_backup".formatted(name));
      return;
    }
    server.execute("CREATE DATABASE %s TEMPLATE template0".formatted(name));
    Result result = run("pg_restore", file.toString());
    if (result.exitCode() != 0) {
      // One error is harmless: pg_restore 17 and newer send a setting that older servers lack.
      assertThat(result.output())
          .contains("SET transaction_timeout")
          .endsWith("errors ignored on restore: 1\n");
    }
  }

  private boolean dump() throws InterruptedException {
    try {
      Result result = run("pg_dump", "--format=custom", "--file=" + file);
      if (result.exitCode() != 0) {
        assertThat(result.output()).contains("server version mismatch");
      }
      return result.exitCode() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  private void copy() {
    server.execute("ALTER DATABASE %s ALLOW_CONNECTIONS false".formatted(name));
    server.queryForList(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = ?", name);
    server.execute("CREATE DATABASE %1$s_backup TEMPLATE %1$s".formatted(name));
    server.execute("ALTER DATABASE %s ALLOW_CONNECTIONS true".formatted(name));
  }

  private Result run(String program, String... arguments) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(
            program, "--username=" + LocalPostgres.USER, "--dbname=" + url.replace("jdbc:", ""));
    builder.command().addAll(List.of(arguments));
    builder.environment().put("LC_ALL", "C");
    builder.environment().put("PGPASSWORD", LocalPostgres.PASSWORD);
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output);
  }
}
