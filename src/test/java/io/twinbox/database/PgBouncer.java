package io.twinbox.database;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.local.FreePort;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.StringUtils;

/** Runs PgBouncer in front of a test database. {@code -Dpgbouncer} overrides Debian's binary. */
final class PgBouncer implements AutoCloseable {

  private static final String PROGRAM = System.getProperty("pgbouncer", "/usr/sbin/pgbouncer");

  private final int port = FreePort.next();
  private final URI database;
  private final Path folder;
  private final String moreSettings;
  private Process process;

  PgBouncer(String databaseUrl, String mode, String... settings) throws IOException {
    assumeTrue(Files.isExecutable(Path.of(PROGRAM)), "PgBouncer is not installed");
    database = URI.create(databaseUrl.substring("jdbc:".length()));
    moreSettings = String.join("\n", settings);
    folder = Files.createTempDirectory("pgbouncer");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(
        folder.resolve("users"),
        "\"%s\" \"%s\"\n".formatted(LocalPostgres.USER, LocalPostgres.PASSWORD));
    start(mode);
  }

  String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + database.getPath();
  }

  void restart(String mode) throws IOException {
    process.destroyForcibly().onExit().join();
    start(mode);
  }

  /** Changes the pool mode while the connections stay open. */
  void reload(String mode) throws IOException {
    configure(mode);
    int earlier = linesWith("SIGHUP");
    new ProcessBuilder("kill", "-HUP", String.valueOf(process.pid())).start().onExit().join();
    awaitLine("SIGHUP", earlier);
  }

  private void start(String mode) throws IOException {
    configure(mode);
    process =
        new ProcessBuilder(PROGRAM, folder.resolve("pgbouncer.ini").toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    awaitLine("process up", 0);
  }

  private void configure(String mode) throws IOException {
    Files.writeString(
        folder.resolve("pgbouncer.ini"),
        """
        [databases]
        * = host=%s port=%d
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %d
        unix_socket_dir =
        auth_type = trust
        auth_file = %s
        ignore_startup_parameters = options, extra_float_digits
        default_pool_size = 50
        pool_mode = %s
        %s
        %s
        """
            .formatted(
                database.getHost(),
                database.getPort(),
                port,
                folder.resolve("users"),
                mode,
                // PgBouncer refuses to run as root, so switch to the user nobody.
                System.getProperty("user.name").equals("root") ? "user = nobody" : "",
                moreSettings));
  }

  private void awaitLine(String text, int earlier) {
    Patience.whileAProcessStarts()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> linesWith(text) > earlier);
  }

  private int linesWith(String text) throws IOException {
    return StringUtils.countOccurrencesOf(Files.readString(folder.resolve("log")), text);
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    FileSystemUtils.deleteRecursively(folder);
  }
}
