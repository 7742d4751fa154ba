package io.twinbox.route;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.camel.Exchange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

class LargeXmlTest {

  @Test
  void xmlWithDeepNestingManyAttributesAndMuchEscapedTextIsRead(@TempDir Path dir) {
    String xml =
        "<doc %s><amount>5</amount>%s%s%s</doc>"
            .formatted(
                IntStream.range(0, 300).mapToObj("a%d=''"::formatted).collect(joining(" ")),
                "<part>".repeat(150),
                "&lt;".repeat(150_000),
                "</part>".repeat(150));
    try (Handlers handlers =
        new Handlers(new MockEnvironment(), TwinboxTest.dataSource(TwinboxTest.createDatabase()))) {
      handlers.load(dir, "- setBody: {xpath: {expression: /doc/amount, resultType: String}}");

      Exchange result = handlers.run(xml, Map.of());

      assertThat(result.getException()).isNull();
      assertThat(result.getMessage().getBody()).isEqualTo("5");
    }
  }
}
