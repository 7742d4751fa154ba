package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.consume.DeadLetters;
import io.twinbox.consume.Deliveries;
import io.twinbox.start.HandlerReload;
import io.twinbox.testing.TwinboxTest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.ProducerTemplate;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;

/** Handler errors that can only be found while a message is processed. */
class HandlerInTransactionTest extends TwinboxTest {

  private static final String POST = "- to: \"sql:insert into effect values ('posted')\"\n";
  private static final String CAUGHT =
      """
      - doTry:
          steps:
            - to: "%s"
          doCatch:
            - exception: [java.lang.Exception]
              steps:
                - log: never mind
      """;

  /** Handlers and the errors that they must fail with. */
  private static final Map<String, String> FAILING = new LinkedHashMap<>();

  static {
    FAILING.put(POST + "- rollback:\n    markRollbackOnly: true", "marks the message for rollback");
    FAILING.put(CAUGHT.formatted("sql:select 1 / 0") + POST, "division by zero");
    FAILING.put(
        """
        - choice:
            when:
              - simple: ${body} != ''
                steps:
                  - to: sql:select 1 / 0
        """,
        "handle.camel.yaml:8: ERROR: division by zero");
    FAILING.put(
        """
        - split:
            tokenize: ","
            steps:
              - to:
                  uri: sql
                  parameters: {query: "file:{{twinbox.topic-dir}}/divide.sql"}
        """,
        "divide.sql in handle.camel.yaml:7: ERROR: division by zero");
    FAILING.put(POST + CAUGHT.formatted("sql:select 1 / 0"), "division by zero");
    FAILING.put(POST + CAUGHT.formatted("sql:select :#missing"), "Cannot find key [missing]");
    FAILING.put(
        POST
            + CAUGHT
                .formatted("")
                .replace("- to: \"\"", "- enrich:\n            constant: sql:select :#missing"),
        "Cannot find key [missing]");
    FAILING.put(
        POST
            + CAUGHT
                .formatted("jdbc:dataSource")
                .replace("- to:", "- setBody:\n          constant: select 1 / 0\n      - to:"),
        "division by zero");
    FAILING.put(
        "- setHeader:\n    name: ids\n    simple: ${empty(list)}\n"
            + "- to: sql:select 1 where 1 in (:#in:ids)",
        "The list ids is empty, and PostgreSQL does not accept IN (). Write = ANY (:#ids)");
    FAILING.put(
        "- setBody:\n    constant: insert into effect values ('by jdbc')\n- to: jdbc:dataSource\n"
            + "- throwException:\n    exceptionType: java.lang.IllegalStateException\n    message: too late",
        "too late");
    FAILING.put(
        POST
            + """
            - split:
                tokenize: ","
                aggregationStrategy: "#class:org.apache.camel.processor.aggregate.GroupedBodyAggregationStrategy"
                steps:
                  - filter:
                      simple: ${body} == 'b'
                      steps:
                        - throwException:
                            exceptionType: java.lang.IllegalArgumentException
                            message: b is wrong
            """,
        "b is wrong");
    FAILING.put(
        "- bean:\n    beanType: io.twinbox.route.HandlerInTransactionTest$Later\n"
            + POST
            + "- to: sql:select 1 / 0",
        "division by zero");
  }

  @Test
  void aFailedMessageLeavesNoTraceAndIsNotAcknowledged() throws Exception {
    createTopicAndSubscription();
    topicFile("divide.sql", "SELECT 1 / 0");
    ApplicationContext twinbox = start("consume", "twinbox.reload=true");
    SoftAssertions all = new SoftAssertions();
    for (Map.Entry<String, String> handler : FAILING.entrySet()) {
      handle(twinbox, handler.getKey());
      all.assertThat(apply(twinbox)).as(handler.getKey()).contains(handler.getValue());
      all.assertThat(effects()).as(handler.getKey()).isEmpty();
      all.assertThat(count("transactional_inbox")).as(handler.getKey()).isZero();
    }
    all.assertAll();

    for (String step :
        List.of(
            "- to: sql:select cast(:#${body} as numeric)",
            "- unmarshal:\n    json:\n      unmarshalType: java.util.List",
            "- convertBodyTo:\n    type: java.lang.Integer")) {
      handle(twinbox, step);
      assertThat(apply(twinbox, "{\"card\": 4111}")).isNotNull().doesNotContain("4111");
    }

    handle(twinbox, POST + "- stop: {}\n" + POST);
    assertThat(apply(twinbox)).isNull();
    assertThat(effects()).containsExactly("posted");

    assertThatThrownBy(
            () -> twinbox.getBean(ProducerTemplate.class).sendBody("direct:handle", "by Hawtio"))
        .rootCause()
        .hasMessageContaining("outside the message's transaction");
  }

  private void handle(ApplicationContext twinbox, String steps) throws Exception {
    topicFile(
        "handle.camel.yaml", "- from:\n    uri: direct:handle\n    steps:\n" + steps.indent(6));
    assertThat(twinbox.getBean(HandlerReload.class).reload(twinbox.getBean(CamelContext.class)))
        .isEmpty();
  }

  /** Applies a message as the consume route does, and returns why it failed, or null. */
  private static String apply(ApplicationContext twinbox) {
    return apply(twinbox, "a,b,c");
  }

  private static String apply(ApplicationContext twinbox, String payload) {
    Exchange exchange =
        twinbox
            .getBean(ProducerTemplate.class)
            .request("direct:apply", Deliveries.fresh("id", payload));
    Exception failure = exchange.getException();
    return failure == null ? null : DeadLetters.reason(exchange, failure);
  }

  /** Would continue on another thread, outside the transaction. */
  public static final class Later {
    public CompletableFuture<String> later(String body) {
      return CompletableFuture.supplyAsync(() -> body);
    }
  }
}
