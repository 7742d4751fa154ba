package io.twinbox.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.config.SettingsCheck;
import io.twinbox.errors.Finding;
import io.twinbox.local.InvoicesSample;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

@Tag("slow")
class ReleasedTopicsTest extends TwinboxTest {

  @ParameterizedTest
  @ValueSource(strings = {"24832b8", "aaee968"})
  void aTopicFolderOfAReleasedVersionRunsUnchanged(String version) throws Exception {
    jdbc.execute(Files.readString(Path.of("topics/invoices/business-tables.sql")));
    pubSub.createTopic(PROJECT, "invoices");
    pubSub.createSubscription(PROJECT, "invoices-ledger", "invoices");
    try (LocalBigQuery bigQuery = LocalBigQuery.start(PROJECT)) {
      InvoicesSample.addTo(bigQuery, 20);

      start(
          "produce,dispatch,consume,maintain",
          "twinbox.topic-dir=src/test/resources/released/%s-topic".formatted(version),
          "topic.name=invoices",
          "subscription.name=invoices-ledger",
          "twinbox.produce.interval=1h",
          "bigquery.emulator.host=" + bigQuery.url());

      eventually().until(() -> count("ledger_entry") == 20);
    }
  }

  @Test
  void settingsFromTheFirstReleaseAreNotReportedAsTypos() throws Exception {
    Map<String, Object> settings =
        Files.readAllLines(Path.of("src/test/resources/released/24832b8.settings")).stream()
            .filter(name -> !name.startsWith("#"))
            .collect(Collectors.toMap(name -> name, name -> "x"));
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("24832b8", settings));

    assertThat(SettingsCheck.check(environment))
        .extracting(Finding::toString)
        .contains(
            "The setting twinbox.dispatch.lease was removed. Set twinbox.dispatch.claim-timeout.")
        .noneMatch(finding -> finding.contains("Did you mean"));
  }
}
