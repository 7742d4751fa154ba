package io.twinbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.cli.Shell;
import io.twinbox.testing.Patience;
import io.twinbox.testing.Pom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the release archive outside the checkout, through a symlink and a path with spaces. */
@Tag("slow")
class ArchiveIT {
  @TempDir private static Path home;

  @BeforeAll
  static void unpack() throws IOException {
    Path archive = Path.of("target/twinbox-%s.tar.gz".formatted(Pom.version())).toAbsolutePath();
    run(
        0,
        """
        mkdir bin 'my tools'
        tar -xzf %s --strip-components=1 -C 'my tools'
        ln -s '../my tools/bin/twinbox' bin/twinbox
        """
            .formatted(Shell.quote(archive)));
  }

  @Test
  void theManualLinksOnlyToFilesInTheArchive() throws IOException {
    Pattern link = Pattern.compile("]\\((?!https?:)([^)#]+)");
    Path top = home.resolve("my tools");
    try (Stream<Path> files = Files.walk(top, 2)) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        link.matcher(Files.readString(page))
            .results()
            .forEach(target -> assertThat(page.resolveSibling(target.group(1))).exists());
      }
    }
  }

  @Test
  void theArchiveHasWhatItsDockerfileCopies() throws IOException {
    Path top = home.resolve("my tools");
    assertThat(
            Pattern.compile("(?m)^COPY ([^-]\\S*)")
                .matcher(Files.readString(top.resolve("Dockerfile")))
                .results()
                .map(copy -> copy.group(1)))
        .contains("target/twinbox.jar")
        .allSatisfy(file -> {
          assertThat(top.resolve(file)).hasSameBinaryContentAs(Path.of(file));
          assertThat(top.resolve(".dockerignore")).content().contains("\n!" + file + "\n");
        });
    assertThat(top.resolve("src/main/bin/twinbox")).isExecutable();
  }

  @Test
  void aNewProjectPassesItsChecksAndTestsAndRuns() throws IOException {
    assertThat(run(0, "twinbox init 'our shop'")).contains("\n  twinbox test 'our shop'\n");
    String inProject = "cd 'our shop'; exec twinbox ";
    assertThat(run(2, "export TWINBOX_CONSUMER=other; " + inProject + "reconcile --topic orders"))
        .contains("Unset it");
    assertThat(run(0, inProject + "check --strict")).contains("ledger: no mistakes found");
    assertThat(run(0, inProject + "test --consumer ledger"))
        .endsWith(" passed\n")
        .doesNotContain("WARNING");

    run(
        0,
        """
        cd 'our shop/topics/orders'
        echo twinbox.consume.max-attempts=1 >>ledger/topic.properties
        echo twinbox.produce.interval=5m >>topic.properties
        """);
    Path log = home.resolve("run.log");
    Process running = start(inProject + "run --server.port=0", log);
    try {
      Patience.whileAProcessStarts()
          .untilAsserted(() -> assertThat(log).content().contains("Ctrl-C"));
      run(
          0,
          inProject
              + """
              emit --topic orders '{"id": "A-1", "amount": "12.50"}' --attribute type=created --event-key INV-1\
              """);
      Patience.whileAProcessStarts()
          .untilAsserted(() ->
              assertThat(run(0, inProject + "search --for INV-1"))
                  .containsPattern("orders-ledger\\s+(state +)?applied"));

      run(0, inProject + "emit orders invalid");
      Patience.whileAProcessStarts()
          .untilAsserted(() -> assertThat(log).content().contains("Dead letters"));
      assertThat(run(0, inProject + "--consumer=ledger inbox-dead --json"))
          .contains("\"attempts\" : 1,");
      assertThat(log).content().contains("add --twinbox.produce.interval=5m");
    } finally {
      running.destroy();
    }
    assertThat(exitCode(running)).isEqualTo(143);
    // `status` must fail now, because stopping the launcher must also stop the local PostgreSQL.
    run(3, inProject + "status");
  }

  @Test
  void theLauncherCreatesOneJvmClassCacheAndStillStartsIfTheCacheIsDamaged() throws IOException {
    String version = "Twinbox " + Pom.version() + "\n";
    assertThat(run(0, "unset CI; twinbox --version & twinbox --version; wait $!"))
        .isEqualTo(version + version);
    Patience.whileAProcessStarts().until(() -> run(0, "ls .cache/twinbox").matches("\\d+\\.jsa\n"));
    // SQLException is not in the JDK's default class data archive. If the JVM loads it from an
    // archive, that must be the archive that Twinbox has written.
    assertThat(
            run(
                0,
                "JDK_JAVA_OPTIONS=-verbose:class twinbox --version | grep ' java.sql.SQLException '"))
        .contains("shared objects file");

    assertThat(
            run(
                0,
                """
                chmod u+w .cache/twinbox/*
                dd if=/dev/zero of="$(ls .cache/twinbox/*)" bs=1024 seek=2000 count=9000 conv=notrunc 2>/dev/null
                twinbox --version
                rm -r .cache
                """))
        .isEqualTo(version);
    assertThat(run(0, "CI= HOME=/dev/null twinbox --version")).isEqualTo(version);
  }

  @Test
  void aServiceWritesNoCacheButUsesThatOfRunAndStillStartsIfThatIsDamaged() throws IOException {
    String own = "export XDG_CACHE_HOME=$HOME/service; ";
    run(0, own + "CI= twinbox serve --help");
    assertThat(home.resolve("service")).doesNotExist();
    // The training must not use the user's settings.
    run(0, own + "CI= TWINBOX_MIGRATIONS=only twinbox run --help");
    Patience.whileAProcessStarts()
        .until(() -> run(0, own + "ls $XDG_CACHE_HOME/twinbox").matches("\\d+\\.aot\n"));

    String origin =
        "cd /; JDK_JAVA_OPTIONS=-verbose:class twinbox serve --help | grep ' java.sql.SQLException '";
    assertThat(run(0, own + origin)).contains("shared objects file");
    assertThat(run(0, own + "JAVA_TOOL_OPTIONS=-Xshare:off twinbox serve --help"))
        .contains("Usage");
    String damage =
        """
        chmod u+w $XDG_CACHE_HOME/twinbox/*
        dd if=/dev/zero of="$(ls $XDG_CACHE_HOME/twinbox/*)" bs=1024 seek=2000 count=9000 conv=notrunc 2>/dev/null
        """;
    assertThat(run(0, own + damage + "twinbox serve --help")).startsWith("Usage");
  }

  /** The jars of all releases have the same date. This Java fails, so each cache's lock stays. */
  @Test
  void anUpgradeInTheSameFolderGetsANewCache() throws IOException {
    String upgrade =
        """
        mkdir -p same/bin same/libexec
        cp 'my tools/bin/twinbox' same/bin
        echo 'echo openjdk full version \\"25\\"; exit 1' >same/bin/java
        chmod +x same/bin/java
        for release in 1 2; do
          echo $release >same/libexec/twinbox-dev.jar
          touch -t 198002010000 same/libexec/twinbox-dev.jar
          CI= JAVA_HOME=same XDG_CACHE_HOME=same same/bin/twinbox status >/dev/null || true
        done
        ls same/twinbox
        """;

    assertThat(run(0, upgrade).lines()).hasSize(2).allMatch(it -> it.endsWith(".jsa.lock"));
  }

  @Test
  void onlyAServiceUsesTheOptimisingCompiler() throws IOException {
    String level =
        "JDK_JAVA_OPTIONS=-XX:+PrintFlagsFinal twinbox %s --help | grep ' TieredStopAtLevel '";

    assertThat(run(0, level.formatted("serve"))).contains("= 4 ");
    assertThat(run(0, level.formatted("check"))).contains("= 1 ");
  }

  @Test
  void withoutASuitableJavaTheLauncherSaysWhatToInstall() throws IOException {
    assertThat(run(127, "JAVA_HOME=/none twinbox"))
        .contains(
            "needs Java 25", "/none/bin/java (from JAVA_HOME) is not installed", "apt install");
    assertThat(
            run(
                127,
                """
                mkdir -p old/bin
                printf '#!/bin/sh\\necho %s' "'java full version \\"1.8.0\\"'" >old/bin/java
                chmod +x old/bin/java
                JAVA_HOME=old twinbox
                """))
        .contains("is version 1.8.0");
  }

  @Test
  void aNonAsciiArgumentIsPreservedEvenIfTheLocaleIsNotUtf8() throws IOException {
    for (String locale : List.of("LC_ALL=C", "LANG=C.UTF-8 LC_TIME=xx_XX")) {
      assertThat(run(2, locale + " twinbox $'M\\303\\274ller/2'"))
          .contains("Unknown command Müller/2");
    }
  }

  @Test
  void bashCompletesCommandsAndOptions() throws IOException {
    assertThat(
            run(
                0,
                """
                set +e
                source 'my tools/completion.sh'
                for COMP_LINE in 'twinbox inbox-rep' 'twinbox search --cons'; do
                  COMP_WORDS=($COMP_LINE)
                  COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                  _complete_twinbox 2>/dev/null
                  echo "${COMPREPLY[@]}"
                done
                """))
        .isEqualTo("inbox-replay\n--consumer\n");
  }

  private static String run(int exitCode, String script) throws IOException {
    Path log = Files.createTempFile(home, "output", ".log");
    int actual = exitCode(start(script, log));
    String output = Files.readString(log);
    assertThat(actual).as("%s", output).isEqualTo(exitCode);
    return output;
  }

  private static int exitCode(Process process) {
    Patience.whileAProcessStarts().until(() -> !process.isAlive());
    return process.exitValue();
  }

  private static Process start(String script, Path log) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("bash", "-ec", script).directory(home.toFile());
    Map<String, String> variables = shell.environment();
    variables.clear();
    variables.put("HOME", home.toString());
    variables.put("PATH", home + "/bin:" + System.getenv("PATH"));
    variables.put("JAVA_HOME", System.getProperty("java.home"));
    variables.put("CI", "true");
    return shell.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }
}
