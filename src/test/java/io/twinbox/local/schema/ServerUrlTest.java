package io.twinbox.local.schema;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerUrlTest {

  @ParameterizedTest
  @CsvSource({
    "postgresql://developer@db:5432, developer",
    "postgresql://developer:a&user=secret@db:5432/shop, developer",
    "jdbc:postgresql://db:5432/shop?password=secret&user=ci@shop.iam, ci%40shop.iam"
  })
  void theUrlForPsqlHasTheUserButNotThePassword(String url, String user) {
    assertThat(ServerUrl.parse(url, "--dev-server").psqlUrl("trial"))
        .isEqualTo("postgresql://%s@db:5432/trial", user);
  }
}
