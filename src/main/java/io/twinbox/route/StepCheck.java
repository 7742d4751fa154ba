package io.twinbox.route;

import io.twinbox.errors.Finding;
import io.twinbox.expression.Brackets;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.camel.CamelContext;
import org.apache.camel.LineNumberAware;
import org.apache.camel.NoSuchLanguageException;
import org.apache.camel.model.BeanDefinition;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.DataFormatDefinition;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.ExpressionNode;
import org.apache.camel.model.FilterDefinition;
import org.apache.camel.model.LogDefinition;
import org.apache.camel.model.LoopDefinition;
import org.apache.camel.model.MarshalDefinition;
import org.apache.camel.model.MulticastDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.UnmarshalDefinition;
import org.apache.camel.model.WhenDefinition;
import org.apache.camel.support.CamelContextHelper;
import org.apache.camel.util.StringHelper;

/** Rejects unsupported steps in a handler, and configures the allowed steps to propagate errors. */
final class StepCheck {

  /** The allowed steps, which all run on the transaction's thread and propagate errors. */
  private static final Set<String> STEPS =
      RouteFile.words(
          """
          bean choice claimCheck convertBodyTo convertHeaderTo convertVariableTo delay doCatch doFinally doTry enrich
          filter log loop marshal multicast otherwise pipeline process removeHeader removeHeaders removeProperties
          removeProperty removeVariable rollback script setBody setExchangePattern setHeader setHeaders setProperty
          setVariable setVariables sort split step stop throttle throwException to transform transformDataType
          unmarshal validate when
          """);

  private static final String OTHER_THREAD =
      "runs on another thread, outside the message's transaction. Use `to`.";
  private static final String HANDLED =
      "handles errors, so a message that failed would be acknowledged. Remove it: Twinbox rolls back, stores the message and retries it later. For an error you expect, use `doTry`.";
  private static final String ALREADY_IN_TRANSACTION =
      "is not needed: the handler already runs in the transaction that records the message key. Remove it and keep its steps.";
  private static final String DYNAMIC =
      "lets the message choose an endpoint. For a URL, set the header CamelHttpUri before `to`"
          + " (docs/email-and-webhooks.md#send-webhooks), or CamelHttpPath and CamelHttpQuery for its path and query. For other endpoints, use `choice`.";

  private static final String LIST_OF_ENDPOINTS =
      "finds its endpoints only when it runs, so they cannot be checked. Write a `to` step for each, in a `choice` if they depend on the message.";

  private static final Map<String, String> REFUSED =
      Map.ofEntries(
          Map.entry("wireTap", OTHER_THREAD),
          Map.entry("threads", OTHER_THREAD),
          Map.entry("onException", HANDLED),
          Map.entry("errorHandler", HANDLED),
          Map.entry(
              "circuitBreaker",
              "may run its steps on another thread, and its fallback would hide their failure. Remove it and keep its steps: Twinbox retries a failed message, and slows down for a failing service."),
          Map.entry("transacted", ALREADY_IN_TRANSACTION),
          Map.entry("policy", ALREADY_IN_TRANSACTION),
          Map.entry("idempotentConsumer", ALREADY_IN_TRANSACTION),
          Map.entry("toD", DYNAMIC),
          Map.entry("recipientList", LIST_OF_ENDPOINTS),
          Map.entry("routingSlip", LIST_OF_ENDPOINTS),
          Map.entry("dynamicRouter", DYNAMIC),
          Map.entry("aggregate", "keeps acknowledged messages in memory. Collect them in a table."),
          Map.entry(
              "onCompletion",
              "runs after the commit, or never if the process is killed. Use a step of the"
                  + " route."));

  private final CamelContext camel;
  private final EndpointCheck endpoints;
  private final List<Finding> findings;

  StepCheck(CamelContext camel, EndpointCheck endpoints, List<Finding> findings) {
    this.camel = camel;
    this.endpoints = endpoints;
    this.findings = findings;
  }

  void check(ProcessorDefinition<?> step) throws Exception {
    try {
      checkKind(step);
    } catch (NoSuchLanguageException e) {
      findings.add(
          missing(
              step,
              e.getLanguage(),
              (e.getLanguage().matches("jsonpath|jq")
                      ? "After `unmarshal: {json: {}}`, write `simple: ${body[lines][0][sku]}` for $.lines[0].sku. Or "
                      : "Use constant, simple or xpath, or ")
                  + Jars.howToAdd(camel, e.getLanguage())));
    }
  }

  private void checkFormat(ProcessorDefinition<?> step, DataFormatDefinition format) {
    String name = format == null ? null : format.getDataFormatName();
    if (name != null
        && camel.getRegistry().lookupByName(name) == null
        && camel.createDataFormat(name) == null) {
      findings.add(missing(step, name, "Use another format, or " + Jars.howToAdd(camel, name)));
    }
  }

  static Finding missing(LineNumberAware step, String name, String remedy) {
    return Finding.at(step, "`%s` is not part of Twinbox's image".formatted(name), remedy);
  }

  private void checkKind(ProcessorDefinition<?> step) throws Exception {

    if (!STEPS.contains(step.getShortName())) {
      findings.add(refused(step, step.getShortName()));
    } else if (step instanceof ToDefinition to) {
      endpoints.check(to, to.getEndpointUri());
    } else if (step instanceof EnrichDefinition enrich) {
      String uri = Steps.constant(enrich.getExpression());
      if (uri == null) {
        findings.add(refused(step, "toD"));
      } else {
        endpoints.check(step, uri);
      }
    } else if (step instanceof ExpressionNode node && node.getExpression() != null) {
      // Parse the expression now. Camel would report a syntax error later, without a line number.
      if (step instanceof FilterDefinition) {
        node.getExpression().createPredicate(camel);
      } else {
        node.getExpression().createExpression(camel);
      }
    } else if (step instanceof BeanDefinition bean && bean.getBeanType() != null) {
      camel
          .getClassResolver()
          .resolveMandatoryClass(CamelContextHelper.parseText(camel, bean.getBeanType()));
    } else if (step instanceof LogDefinition log) {
      Brackets.requirePairs(log.getMessage());
    } else if (step instanceof ChoiceDefinition choice) {
      for (WhenDefinition when : choice.getWhenClauses()) {
        when.getExpression().createPredicate(camel);
      }
    }
    if (step instanceof MarshalDefinition marshal) {
      checkFormat(step, marshal.getDataFormatType());
    } else if (step instanceof UnmarshalDefinition unmarshal) {
      checkFormat(step, unmarshal.getDataFormatType());
    }
  }

  /**
   * Sets options so that split, multicast and enrich steps cannot swallow a failure, and a shutdown
   * cannot end a loop early.
   */
  static void configure(ProcessorDefinition<?> step) {
    if (step instanceof EnrichDefinition enrich) {
      enrich.setAggregateOnException("false");
    } else if (step instanceof SplitDefinition split) {
      split.setStopOnException("true");
    } else if (step instanceof MulticastDefinition multicast) {
      multicast.setStopOnException("true");
    } else if (step instanceof LoopDefinition loop) {
      loop.setBreakOnShutdown("false");
    }
  }

  static Finding refused(LineNumberAware step, String name) {
    String why =
        REFUSED.getOrDefault(
            name,
            "is not supported in handlers. Supported steps: " + String.join(", ", STEPS) + ".");
    return Finding.at(
        step,
        "`%s` %s".formatted(name, StringHelper.before(why, ". ")),
        StringHelper.after(why, ". "));
  }
}
