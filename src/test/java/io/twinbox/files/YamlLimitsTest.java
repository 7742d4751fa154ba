package io.twinbox.files;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class YamlLimitsTest {

  private static void assertRejected(String yaml, String message) {
    assertThatThrownBy(() -> YamlLimits.check("a.yaml", yaml)).hasMessageStartingWith(message);
  }

  @Test
  void aFileMayReachEachLimitButNotExceedIt() {
    String aliases = "- &list [1]\n- &text a\n" + "- [*list, *text]\n".repeat(50);
    YamlLimits.check("a.yaml", aliases);
    assertRejected(aliases + "- *list", "a.yaml:53: this file has more than 50 aliases");

    YamlLimits.check("a.yaml", "- ".repeat(1000) + "a");
    assertRejected("- ".repeat(1001) + "a", "a.yaml:1: this file has more than 1000 levels");

    String large = ("#".repeat(1023) + "\n").repeat(3 * 1024);
    YamlLimits.check("a.yaml", large);
    assertRejected(large + "a", "a.yaml:1: this file has more than 3145728 characters");
  }

  @Test
  void aliasesThatExpandExponentiallyAreRejected() {
    StringBuilder yaml = new StringBuilder("- &a0 [1]\n");
    for (int i = 0; i < 25; i++) {
      yaml.append("- &a%d [*a%d, *a%2$d]\n".formatted(i + 1, i));
    }

    assertRejected(yaml.toString(), "a.yaml:20: this file has more than 3000000 values");
  }

  @Test
  void aControlCharacterIsReportedWithItsLine() {
    assertRejected("a: 1\nb: \b", "a.yaml:2: YAML does not allow the character U+0008");
  }
}
