package io.twinbox.local.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.testing.TwinboxProcess;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the PostgreSQL in twinbox-dev.jar, whichever version other tests use. */
@Tag("slow")
class BundledPostgresIT extends ProjectWithSchema {

  private String test(int exitCode, String... environment) {
    try (TwinboxProcess test =
        TwinboxProcess.devJar("test", project.toString()).with(environment).start()) {
      assertThat(test.exitCode()).as(test::output).isEqualTo(exitCode);
      return test.output();
    }
  }

  @Test
  void theBundledPostgresIsVersion18AndStartsDespiteAnUnknownLocale() throws IOException {
    tables(
        """
        CREATE TABLE line (
          item    text UNIQUE NULLS NOT DISTINCT,
          version int DEFAULT CAST(current_setting('server_version_num') AS int) / 10000)
        """);
    expect("line: [{version: 18}]");
    assertThat(test(0, "LC_ALL", "", "LC_CTYPE", "UTF-8")).contains("1 passed");
  }

  @Test
  void runningAsRootFailsWithAdviceIfPostgresCannotDropRootPrivileges() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "Only root needs unshare");
    tables("CREATE TABLE line (item text)");
    Files.writeString(project.resolve("unshare"), "#!/bin/sh\nexit 1").toFile().setExecutable(true);
    assertThat(test(1, "PATH", project + ":" + System.getenv("PATH")))
        .contains("it does not run as root", "Run Twinbox as another user", "--dev-server");
  }
}
