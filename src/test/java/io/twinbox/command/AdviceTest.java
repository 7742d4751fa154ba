package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.config.SettingNames;
import io.twinbox.database.Pause;
import io.twinbox.database.SqlResources;
import java.io.IOException;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import picocli.CommandLine;

class AdviceTest extends CommandTestBase {
  @Test
  void everyKindOfTroubleHasAdviceWhoseCommandsExist() throws IOException {
    jdbc.execute(SqlResources.read("every-trouble.sql"));
    assertThat(rows("overview", "health", "advice"))
        .hasSizeGreaterThan(17)
        .allMatch(it -> it.matches("ok null|(delayed|needs repair) .{30,}"));
    assertThat(rows("overview", "state", "detail", "advice"))
        .anyMatch(it ->
            it.matches(
                "rejected .*no event_key.*2026-01-05.*produce-clear-rejects --topic=orders --source='web shop'.*"));

    String texts =
        SqlResources.read("io/twinbox/operate/advice.properties")
            .replace("{selection}", "--topic=orders");
    CommandLine line = Commands.line(environment(), options -> {}, null);
    assertThat(Pattern.compile("`twinbox (.+?)`").matcher(texts).results())
        .isNotEmpty()
        .allMatch(command -> line.parseArgs(command.group(1).split(" ")).hasSubcommand());
  }

  @Test
  void aStepThatGivesSomethingUpIsNeverFirstAndSaysWhenItIsRight() {
    assertThat(SettingNames.load("io/twinbox/operate/advice.properties").values())
        .map(text -> text.toString().split("Only if", 2)[0])
        .noneMatch(String::isBlank)
        .noneMatch(Pattern.compile("reconcile-accept|-discard|receives-all").asPredicate());
  }

  @Test
  @Tag("slow")
  void aRouteThatSomebodyStopsIsShownAndAuditedButAShutdownIsNot() throws Exception {
    createTopicAndSubscription();
    ConfigurableApplicationContext pod = start("consume");
    pod.getBean(CamelContext.class).getRouteController().stopRoute("consume");
    pod.getBean(Pause.class).refresh();
    assertThat(rows("overview", "name", "state", "health")).contains("ledger stopped delayed");

    pod.getBean(CamelContext.class).getRouteController().startRoute("consume");
    pod.getBean(Pause.class).refresh();
    assertThat(rows("overview", "health")).containsOnly("ok");
    stop(pod);
    assertThat(rows("audit", "action", "ids"))
        .containsExactly("start_route consume ledger", "stop_route consume ledger");
  }

  @ParameterizedTest
  @CsvSource({
    "twinbox.subscription.receives-all=, 1",
    "twinbox.subscription.receives-all=false, 0",
    "twinbox.reconcile.scheduled=false, 0"
  })
  @Tag("slow")
  void aConsumerRecordsWhetherItShouldReceiveEveryEvent(String setting, int watched) {
    createTopicAndSubscription();
    start("consume", setting);
    assertThat(count("transactional_inbox_consumer WHERE receives_all")).isEqualTo(watched);
  }
}
