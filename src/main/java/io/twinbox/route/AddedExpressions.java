package io.twinbox.route;

import static io.twinbox.errors.StartupException.require;

import io.twinbox.config.SecretNames;
import io.twinbox.expression.Expr;
import io.twinbox.expression.Expr.Read;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.spi.SimpleFunction;

/**
 * Refuses an expression of an added step unless it only reads.
 *
 * @param names what the added steps set, such as "variable.start" or "header.region"
 */
record AddedExpressions(CamelContext camel, EditableRoute route, List<String> names) {

  static final String ATTRIBUTE_OF_EVENT =
      "Set an attribute that depends on the event in query.sql, or with outbox_put.";

  /** The methods that only read. */
  private static final Set<String> METHODS =
      RouteFile.words(
          """
          as class contains containsKey empty endsWith equals equalsIgnoreCase isEmpty length name
          simpleName size startsWith strip substring toLowerCase toString toUpperCase trim
          """);

  /** The functions that write, run other code or print the whole message, besides the setters. */
  private static final Set<String> DENIED =
      RouteFile.words(
          """
          a2a bean camelContext clearAttachments exception exchange function listAdd listRemove load
          logExchange mapAdd mapRemove message messageAs messageHistory ref type xpath
          """);

  private static final Set<String> HARMLESS =
      RouteFile.words(
          """
          ${camelContext.name} ${camelContext.version} ${exception} ${exception.message}
          ${exception.stackTrace} ${exception.stacktrace} ${exchangeProperty.CamelExceptionCaught}
          ${messageHistory(false)}
          """);

  private static final Pattern MAY_HAVE_PASSWORD =
      Pattern.compile("(?i)(database|datasource|db)[._-]ur[il]|application[._-]json|java.*opt");

  void requireReadOnly(ProcessorDefinition<?> step, String expression) {
    String text = camel.resolvePropertyPlaceholders(expression);
    for (Expr part : Expr.of(text).all().toList()) {
      if (part instanceof Read read && read.scope().equals("header")) {
        require(
            route.routeSet.equals("consume")
                || read.root().matches("header\\.(Camel\\w+)?")
                || names.contains(read.root()),
            step,
            "this route handles many events at once, so its headers are not an event's attributes",
            ATTRIBUTE_OF_EVENT + " For your own values, use `setVariable`.");
      } else if (part instanceof Expr.Setting variable && !variable.kind().startsWith("prop")) {
        String name = variable.name().source();
        require(
            !SecretNames.isHidden(name) && !MAY_HAVE_PASSWORD.matcher(name).find(),
            step,
            "by its name, `%s` is a secret or contains one, which an added step could show"
                .formatted(name),
            "If it is no secret, read it under another name.");
      }
      require(
          (HARMLESS.contains(part.source()) || onlyReads(part))
              && !text.strip().startsWith("resource:"),
          step,
          "`%s` is not available in an added step".formatted(part.source()),
          "Read a header, a setting, ${exception.message}, or a variable or property that this file sets. Instead of a method, use a function such as ${replace(a,b,${header.type})}. Compute anything else in SQL or in the handler (docs/edit-built-in-routes.md#what-you-can-add).");
    }
  }

  /** Judges one node of a tree, without the expressions inside it. */
  private boolean onlyReads(Expr part) {
    return switch (part) {
      case Expr.Text text -> !text.source().contains("$init{");
      case Expr.Setting setting -> setting.all().skip(1).allMatch(Expr.Text.class::isInstance);
      case Read read ->
          read.name() instanceof Expr.Text && isVisible(read) && onlyReads(read.path());
      case Expr.Call call ->
          call.name().matches("(?!set[A-Z])[\\w-]+")
              && !DENIED.contains(call.name())
              && camel.getRegistry().findByType(SimpleFunction.class).stream()
                  .noneMatch(ofJar -> call.is(ofJar.getName()))
              && (call.path().isEmpty() || (call.is("convertTo") && onlyReads(call.path())));
      default -> !part.is("~>", "?~>");
    };
  }

  private static boolean onlyReads(List<Expr.Step> path) {
    return path.stream()
        .allMatch(it ->
            (it.isKey() || METHODS.contains(it.name()))
                && it.parts().stream().allMatch(Expr.Text.class::isInstance));
  }

  /** Twinbox's other variables may be used up by reading them. */
  private boolean isVisible(Read read) {
    return names.contains(read.root())
        || read.root()
            .matches(
                "body|header\\..*|variable\\.(response|run)|exchangeProperty\\.Camel(?!\\w*(Endpoint|Exception))\\w+");
  }
}
