package io.twinbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.Pom;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JarIT extends TwinboxTest {

  @Test
  @Tag("slow")
  void theJarDispatchesAndConsumes() {
    createTopicAndSubscription();
    try (TwinboxProcess twinbox =
        configure(TwinboxProcess.jar("jar"), "dispatch,consume").start()) {
      twinbox.ready();
      put("one");

      eventually().untilAsserted(() -> assertThat(effects()).containsExactly("one"));
    }
  }

  @Test
  void theJarRefusesASettingsFileThatItWouldIgnore() {
    try (TwinboxProcess twinbox =
        TwinboxProcess.java("file", "-jar", "target/twinbox.jar")
            .with("TWINBOX_ENV_FILE", "a.env")
            .start()) {
      assertThat(twinbox.exitCode()).isEqualTo(2);
      assertThat(twinbox.output()).contains("--env-file");
    }
  }

  @Test
  void theJarPrintsTheVersionOfThePom() throws IOException {
    try (TwinboxProcess twinbox =
        TwinboxProcess.java("version", "-jar", "target/twinbox.jar", "--version").start()) {
      assertThat(twinbox.exitCode()).isZero();
      assertThat(twinbox.output()).contains("Twinbox " + Pom.version());
    }
  }
}
