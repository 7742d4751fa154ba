package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CutStringsTest {

  private static final List<String> CHARACTERS = List.of("a", "u", "\"", "\\", "\u0001", "ü", "€");

  @Test
  void stringsAboveTheByteLimitAreTruncatedAtACharacterBoundary() throws IOException {
    ObjectMapper json = new ObjectMapper();
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      String text =
          random
              .ints(random.nextInt(20), 0, CHARACTERS.size())
              .mapToObj(CHARACTERS::get)
              .collect(Collectors.joining());
      byte[] bytes = json.writeValueAsBytes(List.of(text, "next"));

      String[] read =
          json.readValue(new CutStrings(new ByteArrayInputStream(bytes), 12), String[].class);

      assertThat(text).startsWith(read[0]);
      assertThat(read[0].getBytes(StandardCharsets.UTF_8).length)
          .as(text)
          .isBetween(Math.min(12, text.getBytes(StandardCharsets.UTF_8).length), 14);
      assertThat(read[1]).isEqualTo("next");
    }
  }
}
