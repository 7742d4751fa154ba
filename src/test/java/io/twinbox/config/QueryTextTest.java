package io.twinbox.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

class QueryTextTest {

  @TempDir private Path folder;

  private QueryText read(String sql, String value) throws IOException {
    return new QueryText(
        Files.writeString(folder.resolve("query.sql"), sql),
        new MockEnvironment()
            .withProperty("twinbox.topic-dir", folder.toString())
            .withProperty("source.dataset", value));
  }

  @ParameterizedTest
  @CsvSource({
    "{{source.dataset}}.orders, shop, `shop`.orders",
    "{{source.dataset}}.orders, my-project.shop, `my-project.shop`.orders",
    "`{{source.dataset}}.orders_*`, example.com:data.shop, `example.com:data.shop.orders_*`",
    "my-{{source.dataset}}.shop_{{source.dataset}}_{{source.dataset}}.t, eu, `my-eu`.`shop_eu_eu`.t",
    "{{source.dataset}}-- orders, shop, `shop`-- orders",
    "WHERE {{source.dataset}}, TRUE, WHERE `TRUE`",
    "{{source.dataset}}, a-b, `a-b`"
  })
  void aPlaceholderIsReplacedWithItsValueAsAQuotedIdentifier(
      String sql, String value, String expected) throws IOException {
    assertThat(read(sql, value)).hasToString(expected);
  }

  @Test
  void placeholdersInStringsAndCommentsAreNotReplaced() throws IOException {
    String sql =
        """
        -- {{source.dataset}}
        SELECT '{{source.dataset}}', r"{{a}}", '''
        {{ ref('x') }}''' /* {{b}} */ # {{
        """;

    assertThat(read(sql, "shop")).hasToString(sql);
    assertThat(QueryText.settingsIn(folder.resolve("query.sql"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop` --", "shop.orders, secret", "a\nb", "a\\", "shop.", "$1"})
  void aSettingThatIsNotAValidIdentifierIsRejectedWithoutShowingItsValue(String value) {
    assertThatThrownBy(() -> read("SELECT 1\nFROM `{{source.dataset}}.orders`", value))
        .hasMessageContaining("query.sql:2: the setting source.dataset is not a name")
        .hasMessageNotContaining(value + "`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "${UNSET_DATASET}"})
  void aMissingSettingIsReportedWithItsFileAndLine(String value) {
    assertThatThrownBy(() -> read("SELECT 1\nFROM {{source.dataset}}.orders", value))
        .hasMessageContainingAll(
            "query.sql:2: the setting source.dataset is missing", "SOURCE_DATASET");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{{ source.dataset }}", "{{source.dataset:shop}}", "{{env:DATASET}}"})
  void unsupportedPlaceholderSyntaxIsRejected(String use) {
    assertThatThrownBy(() -> read("SELECT 1\nFROM " + use + ".orders", "shop"))
        .hasMessageContaining("query.sql:2: `{{` does not begin a setting");
  }

  @Test
  void placeholdersInAQueryUseTheTopicsSettingsAndNotTheConsumers() throws IOException {
    Files.writeString(folder.resolve("topic.properties"), "source.dataset=of_the_topic");
    Path query = Files.writeString(folder.resolve("query.sql"), "{{source.dataset}}");
    MockEnvironment consumer =
        new MockEnvironment()
            .withProperty("twinbox.topic-dir", folder.resolve("ledger").toString())
            .withProperty("source.dataset", "of_the_consumer");

    assertThat(new QueryText(query, consumer)).hasToString("`of_the_topic`");
  }

  @Test
  void anErrorPositionRefersToTheFileBeforePlaceholdersWereReplaced() throws IOException {
    QueryText text = read("SELECT 1\r\nFROM {{source.dataset}}.a, {{source.dataset}}.b x", "shop");

    assertThat(text).hasToString("SELECT 1\r\nFROM `shop`.a, `shop`.b x");
    assertThat(text.relocate("query.sql:1:8: 1")).isEqualTo("query.sql:1:8: 1");
    assertThat(text.relocate("query.sql:2:6: a")).isEqualTo("query.sql:2:6: a");
    assertThat(text.relocate("query.sql:2:18: b")).isEqualTo("query.sql:2:28: b");
    assertThat(text.relocate("query.sql:2:25: x")).isEqualTo("query.sql:2:49: x");
  }
}
