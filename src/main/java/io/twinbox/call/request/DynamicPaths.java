package io.twinbox.call.request;

import com.google.common.base.Strings;
import io.twinbox.expression.Expr;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.LineNumberAware;
import org.apache.camel.model.MulticastDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.SetHeaderDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.ToDynamicDefinition;
import org.apache.camel.model.TryDefinition;
import org.apache.camel.model.language.SimpleExpression;

/**
 * Turns a {@code toD} whose values are all in the URL's path into the header CamelHttpPath and a
 * {@code to}. The values are then escaped, and cannot choose the host or an option.
 */
public final class DynamicPaths {

  /**
   * Matches the fixed beginning of a URL, its path, and any fixed options. $ stands for a value.
   */
  private static final Pattern URL =
      Pattern.compile("((?:https?://)?(?:\\{\\{[^{}]*}}|[^$?/{])+)(/[^?]*+)(\\?[^$]*)?");

  private DynamicPaths() {}

  public static void rewrite(CamelContext camel, List<ProcessorDefinition<?>> steps) {
    // Camel would append the route's own path to that of the `toD`.
    if (steps.stream()
        .flatMap(step -> Steps.headers(step).stream())
        .anyMatch(header -> String.valueOf(header.getName()).matches("(?i)CamelHttp(Path|Uri)"))) {
      return;
    }
    for (ProcessorDefinition<?> step : steps.stream().distinct().toList()) {
      if (step instanceof ToDynamicDefinition toD
          && toD.getDisabled() == null
          && !(toD.getParent() instanceof MulticastDefinition)) {
        String uri = String.valueOf(toD.getUri());
        Matcher url =
            URL.matcher(
                Expr.of(uri).pieces().stream()
                    .map(it ->
                        it instanceof Expr.Text ? it.source() : "$".repeat(it.source().length()))
                    .collect(Collectors.joining()));
        if (url.matches() && Steps.name(url.group(1), camel).matches("https?:.+")) {
          replace(
              toD,
              uri.substring(url.start(2), url.end(2)),
              url.group(1) + Strings.nullToEmpty(url.group(3)));
        }
      }
    }
  }

  private static void replace(ToDynamicDefinition toD, String path, String uri) {
    ToDefinition to = new ToDefinition(uri);
    to.setId(toD.getId());
    to.setDescription(toD.getDescription());
    to.setVariableSend(toD.getVariableSend());
    to.setVariableReceive(toD.getVariableReceive());
    List<ProcessorDefinition<?>> parts =
        List.of(new SetHeaderDefinition(Exchange.HTTP_PATH, new SimpleExpression(path)), to);
    for (ProcessorDefinition<?> part : parts) {
      part.setParent(toD.getParent());
      LineNumberAware.trySetLineNumberAware(part, toD);
    }
    List<ProcessorDefinition<?>> siblings = Steps.sequence(toD);
    siblings.addAll(siblings.indexOf(toD), parts);
    siblings.remove(toD);
    if (toD.getParent() instanceof TryDefinition attempt) {
      // It keeps a second list of its steps.
      attempt.setOutputs(siblings);
    }
  }
}
