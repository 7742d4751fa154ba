package io.twinbox.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

class StartLogTest {

  private final MockEnvironment settings = new MockEnvironment();

  @ParameterizedTest
  @CsvSource({
    "https://api.example.com, api.example.com",
    "https://user:se@cret@api.example.com:8443/secret?key=secret, api.example.com:8443",
    "http://mail_service?key=${secret}, mail_service",
    "https://se/cret@api.example.com,",
    "secret,"
  })
  void onlyTheHostOfAServiceIsNamed(String url, String host, @TempDir Path dir) throws IOException {
    Files.createFile(dir.resolve("call.camel.yaml"));
    settings.setProperty("twinbox.topic-dir", dir.toString());
    settings.setProperty("subscription.name", "mail");
    settings.setProperty("provider.url", url);

    assertThat(StartLog.routeSets(List.of("consume"), settings))
        .isEqualTo(
            "consume from the subscription mail" + (host == null ? "" : " with calls to " + host));
  }

  @Test
  void theDatabaseIsNamedWithoutItsParameters() {
    settings.setProperty("spring.datasource.url", "jdbc:postgresql://db/shop?password=secret");

    assertThat(StartLog.versionAndDatabase(settings)).endsWith(" jdbc:postgresql://db/shop");
  }
}
