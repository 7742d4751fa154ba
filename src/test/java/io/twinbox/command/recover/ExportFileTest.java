package io.twinbox.command.recover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.testing.Manual;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExportFileTest {

  private static final String JSON = "{\"id\": \"ch_1\", \"name\": \"Zoë; }\"}";

  private static List<String> read(String file, Charset encoding) throws IOException {
    List<String> calls = new ArrayList<>();
    ExportFile.read(
        new ByteArrayInputStream(file.getBytes(encoding)),
        call -> calls.add(call.key() + "=" + call.response()));
    return calls;
  }

  private static String quote(String cell) {
    return '"' + cell.replace("\"", "\"\"") + '"';
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "E1,JSON\nE2,ok",
        "\nE1,JSON\r\n,\r\nE2,ok\r\n\r\n",
        "E1;JSON\rE2;ok\r",
        "E1\tJSON\t\nE2\tok\t\n",
        "idempotency_key (metadata),Result\nE1,JSON\nE2,ok",
        "Payments of December\n\nkey;response\nE1;JSON\nE2;ok",
        "Payments of December,,\nkey,response,\nE1,JSON,\nE2,ok,",
        "sep=;\nkey;response\nE1;JSON\nE2;ok",
        "api_key,Response,metadata[idempotency_key]\nx,JSON,E1\nx,ok,E2",
        "key,response\nE1,JSON\n\uFEFFkey,response\nE2,ok"
      })
  void differentSeparatorsHeadersAndEncodingsGiveTheSameRows(String file) throws IOException {
    for (String response : List.of(JSON, quote(JSON))) {
      String text = file.replace("JSON", response);
      assertThat(read(text, UTF_8))
          .containsExactly("E1=" + JSON, "E2=ok")
          .isEqualTo(read("\uFEFF" + text, UTF_16LE));
    }
  }

  @Test
  void aDataRowIsNeverMistakenForAHeaderOrATitle() throws IOException {
    assertThat(read("turkey,ok", UTF_8)).containsExactly("turkey=ok");
    assertThat(read("E1,invalid key", UTF_8)).containsExactly("E1=invalid key");
    assertThat(read("order 1,\norder 2,ok", UTF_8)).containsExactly("order 1=", "order 2=ok");
  }

  @Test
  void aParseErrorNamesTheLineAndTheCauseWithoutRevealingTheResponse() {
    Map.of(
            "E1,\"a\r\nb\"\r\n\r\nE2,\"secret",
            "Line 4 .* never closed.*",
            "E1,ok\nE2,{\"secret\": 1",
            "Line 2 .* cut off.*",
            "E1,\"{\\\"secret\\\": 1}\"",
            "Line 1 .* each quote twice.*",
            "E1, secret",
            "Line 1 .* spaces around.*",
            "E1,secret,more",
            "Line 1 .* 3 columns instead of 2.*",
            "key,response,at\nE1,secret,more,today",
            "Line 2 .* 4 columns instead of 3.*",
            "key,id,amount\nE1,secret,1",
            "Line 1 .* which columns.*",
            "E1,ok\nE2;secret",
            "Line 2 .* one column.*",
            "E1\nE2,secret",
            "Line 1 .* one column.*",
            "E1,ok\nE2,secret é",
            "Line 2 .* UTF-8.*")
        .forEach((file, message) ->
            assertThatIllegalArgumentException()
                .as(file)
                .isThrownBy(() -> read(file, ISO_8859_1))
                .withMessageMatching(message)
                .withMessageNotContaining("secret"));
  }

  @Test
  void randomlyGeneratedServiceResponsesAreReadFromCsvUnchanged() throws IOException {
    String characters = "a1 ,;\t|\"\\{}[]\r\né€";
    ObjectMapper json = new ObjectMapper();
    for (int seed = 0; seed < 1000; seed++) {
      Random random = new Random(seed);
      char separator = ",;\t|".charAt(random.nextInt(4));
      StringBuilder file = new StringBuilder();
      List<String> calls = new ArrayList<>();
      for (int row = 0; row < 5; row++) {
        StringBuilder text = new StringBuilder();
        random
            .ints(random.nextInt(12), 0, characters.length())
            .forEach(i -> text.append(characters.charAt(i)));
        boolean isJson = random.nextBoolean();
        String response =
            isJson ? json.writeValueAsString(List.of(1, Map.of("a", text))) : text.toString();
        file.append("E" + row + separator + (isJson ? response : quote(response)) + "\r\n");
        calls.add("E" + row + "=" + response);
      }
      assertThat(read(file.toString(), UTF_8)).as("seed %d", seed).isEqualTo(calls);
    }
  }

  @Test
  void aRowThatNeverEndsIsRefusedByItsLineAndALargeResponseIsRead() throws IOException {
    String large = "x".repeat(10_000_000);
    assertThat(read(("E1," + large + "\n").repeat(4), UTF_8)).hasSize(4);

    assertThatThrownBy(() -> read("E1,ok\nE2,\"" + large.repeat(4), UTF_8))
        .hasMessageMatching("Line 2 .* 30 million characters.* never closed.");
    assertThatThrownBy(() -> read("E1,ok\nE2" + ",".repeat(20_000), UTF_8))
        .hasMessageMatching("Line 2 .* 20,000 columns.*");
  }

  @Test
  void theManualsExportScriptComputesTheRightStartTimeDuringDaylightSavingTime() throws Exception {
    assumeTrue(
        new ProcessBuilder("bash", "-c", "command -v jq").start().waitFor() == 0,
        "jq is not installed");
    String since =
        Manual.block("restore-special-cases", "Find a call at Stripe", "bash")
            .lines()
            .filter(line -> line.startsWith("since="))
            .findAny()
            .orElseThrow();
    Instant start = Instant.parse("2026-07-01T08:00:00Z");
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-c", since + "; echo $since", "export.sh", start.toString());
    shell.environment().put("TZ", "Europe/Berlin");

    assertThat(shell.start().getInputStream()).hasContent(Long.toString(start.getEpochSecond()));
  }
}
