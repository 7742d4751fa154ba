package io.twinbox.command.cli;

import io.twinbox.command.test.TestDatabase;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option --dev-server, which names a server to use instead of the embedded PostgreSQL. */
public final class DevServer {

  @Option(
      names = "--dev-server",
      paramLabel = "URL",
      defaultValue = "${env:TWINBOX_DEV_SERVER}",
      description =
          "On your machine: create the temporary database on this PostgreSQL server, such as postgresql://postgres@localhost, instead of starting one (default: TWINBOX_DEV_SERVER)")
  private String url;

  public String url() {
    return url == null || url.isBlank() ? null : url;
  }

  public TestDatabase database(LocalBackends local, Path folder, Remarks remarks) {
    return local.database(folder, url(), remarks::warn, remarks::note);
  }
}
