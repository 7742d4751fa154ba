package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.check.Rules;
import io.twinbox.errors.Finding;
import io.twinbox.testing.Checks;
import io.twinbox.testing.TwinboxTest;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.language.simple.SimpleLanguage;
import org.apache.camel.model.LoopDefinition;
import org.apache.camel.spi.DataFormat;
import org.apache.camel.support.service.ServiceSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests what an upgrade of Camel could change: its results, and our overrides of its defaults. */
class CamelDefaultsTest {

  private static final DataSource DATABASE = TwinboxTest.dataSource(TwinboxTest.createDatabase());

  private static final String AGGREGATE =
      "aggregationStrategy: '#class:org.apache.camel.processor.aggregate.GroupedBodyAggregationStrategy'";
  private static final String FAIL =
      "throwException: {exceptionType: java.lang.IllegalStateException, message: failed}";

  @TempDir private Path topicDir;
  private final DefaultCamelContext camel =
      (DefaultCamelContext) TopicCamel.create(new MockEnvironment(), DATABASE);

  @AfterEach
  void stop() {
    camel.stop();
  }

  private void write(String steps) throws Exception {
    Files.writeString(
        topicDir.resolve("handle.camel.yaml"),
        "- from:\n    uri: direct:handle\n    steps:\n"
            + steps.indent(6)
            + "- from:\n    uri: direct:fail\n    steps:\n      - "
            + FAIL);
  }

  private Exchange run(String steps) throws Exception {
    write(steps);
    ConsumerFolder folder = new ConsumerFolder(camel, topicDir);
    Rules.guard(folder, DATABASE, null);
    folder.start();
    camel.start();
    return new TransactionTemplate(new JdbcTransactionManager(DATABASE))
        .execute(transaction -> {
          transaction.setRollbackOnly();
          return camel
              .createProducerTemplate()
              .request("direct:handle", exchange -> exchange.getMessage().setBody("YQ=="));
        });
  }

  @Test
  void aHandlerDoesNotStartUnlessTwinboxHasReplacedCamelsSimpleLanguage() {
    CamelContext plain = new DefaultCamelContext();
    plain.getRegistry().bind("simple", new SimpleLanguage());
    assertThatThrownBy(() -> new ConsumerFolder(plain, topicDir))
        .hasMessageContaining("100.5 > 100");
  }

  /**
   * Camel 4.23 and 4.24 change these results. Some are odd, but released handlers compute amounts
   * with them. If a row fails after an upgrade, keep the old result.
   */
  @ParameterizedTest
  @CsvSource(
      delimiterString = " # ",
      quoteCharacter = '`',
      textBlock =
          """
          1.50    # simple: "${safeQuote(${body})}"         # ["1.50"]
          3       # simple: "${range(3)}"                   # [1, 2]
          3       # simple: "${range(0,3)}"                 # [0, 1, 2]
          "1;2:3" # simple: "${split(${body},'[;:]')}"      # [1, 2, 3]
          "1;2:3" # tokenize: {token: "[;:]"}               # [1, 2, 3]
          "1 000" # simple: "${body.replace(' ', '')}"      # [1000]
          "1,5"   # simple: "${body.replace(',', '.')}"     # [1.5]
          "1"     # simple: "${body.concat(' 0 ')}"         # [1 0 ]
          "1"     # simple: "${body.contains('1')}"         # [true]
          "1"     # simple: "${concat(${body},' 0 ')}"      # [1 0 ]
          """)
  void anExpressionKeepsItsResult(String json, String expression, String parts) throws Exception {
    Exchange exchange =
        run(
            """
            - setBody: {constant: '%s'}
            - unmarshal: {json: {}}
            - split: {%s, %s, steps: [{to: 'log:part'}]}
            """
                .formatted(json, expression, AGGREGATE));

    assertThat(exchange.getException()).isNull();
    assertThat(
            exchange.getMessage().getBody() instanceof List<?> list ? List.copyOf(list) : List.of())
        .hasToString(parts);
  }

  @Test
  void anErrorInABeanFailsTheHandler() throws Exception {
    Exchange exchange = run("- bean: {beanType: '%s'}".formatted(Broken.class.getName()));

    assertThat(exchange.getException()).hasRootCauseInstanceOf(NoClassDefFoundError.class);
  }

  public static final class Broken implements Runnable {
    @Override
    public void run() {
      throw new NoClassDefFoundError("a missing jar");
    }
  }

  @Test
  void aMulticastFailsIfOneOfItsBranchesFails() throws Exception {
    Exchange exchange =
        run("- multicast: {%s, steps: [{to: 'direct:fail'}, {to: 'log:b'}]}".formatted(AGGREGATE));
    assertThat(exchange.getException()).hasRootCauseMessage("failed");
  }

  @Test
  void aFailedEnrichStepFailsTheHandlerEvenWithTheOptionAggregateOnException() throws Exception {
    Exchange exchange =
        run(
            "- enrich: {%s, aggregateOnException: true, constant: 'direct:fail'}"
                .formatted(AGGREGATE));
    assertThat(exchange.getException()).hasMessage("failed");
  }

  @Test
  void aLoopIsNotCutShortByAShutdown() throws Exception {
    run("- loop: {constant: '1', breakOnShutdown: true, steps: [{to: 'log:a'}]}");
    LoopDefinition loop = (LoopDefinition) camel.getRouteDefinitions().get(0).getOutputs().get(0);
    assertThat(loop.getBreakOnShutdown()).isEqualTo("false");
  }

  @Test
  void aStreamedQuerySeesTheHandlersUncommittedChanges() throws Exception {
    Exchange exchange =
        run(
            """
            - to: sql:INSERT INTO effect VALUES ('own')
            - to: sql:SELECT what FROM effect?outputType=StreamList
            - setBody:
                simple: ${body.next()[what]}
            """);
    assertThat(exchange.getMessage().getBody()).isEqualTo("own");
  }

  @Test
  void aHandlerDoesNotEscapeValuesInHtml() throws Exception {
    Exchange exchange = run("- setBody: {constant: a<br>b}\n- setBody: {simple: '<p>${body}</p>'}");
    assertThat(exchange.getMessage().getBody()).isEqualTo("<p>a<br>b</p>");
  }

  @Test
  void anEnvironmentVariableDoesNotOverrideAPropertyOfTheSameName() throws Exception {
    camel.getPropertiesComponent().addInitialProperty("path", "setting");
    Exchange exchange = run("- setBody: {constant: '{{path}}'}");
    assertThat(exchange.getMessage().getBody()).isEqualTo("setting");
  }

  @Test
  void aDataFormatIsAcceptedOnceItIsOnTheClassPath(@TempDir Path jar) throws Exception {
    String steps = "- unmarshal: {base64: {}}\n- to: dataformat:base64:marshal";
    write(steps);
    assertThat(Checks.ofFiles(topicDir, null, warning -> {}))
        .extracting(Finding::toString)
        .first()
        .asString()
        .contains(
            "`base64` is not part of Twinbox's image",
            "org.apache.camel:camel-base64:" + camel.getVersion());

    Path services = jar.resolve("META-INF/services/org/apache/camel/dataformat");
    Files.writeString(
        Files.createDirectories(services).resolve("base64"), "class=" + Added.class.getName());
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader image = new URLClassLoader(new URL[] {jar.toUri().toURL()}, before)) {
      Thread.currentThread().setContextClassLoader(image);
      assertThat(Checks.ofFiles(topicDir, null, warning -> {})).isEmpty();
      assertThat(run(steps).getMessage().getBody(String.class)).isEqualTo("<a>");
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  public static final class Added extends ServiceSupport implements DataFormat {
    @Override
    public Object unmarshal(Exchange exchange, InputStream in) throws Exception {
      return new String(Base64.getDecoder().decode(in.readAllBytes()), StandardCharsets.UTF_8);
    }

    @Override
    public void marshal(Exchange exchange, Object body, OutputStream out) throws Exception {
      out.write(("<" + body + ">").getBytes(StandardCharsets.UTF_8));
    }
  }
}
