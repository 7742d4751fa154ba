package io.twinbox.route;

import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.expression.Expr;
import io.twinbox.expression.Html;
import io.twinbox.files.TopicFile;
import io.twinbox.route.camel.Steps;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.component.language.LanguageEndpoint;
import org.apache.camel.language.simple.types.SimpleIllegalSyntaxException;
import org.apache.camel.model.LogDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ThrowExceptionDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.LanguageExpression;
import org.apache.camel.spi.Resource;
import org.apache.camel.support.EndpointHelper;
import org.apache.camel.support.ResourceHelper;

/**
 * Replaces each {@code resource:file:…} in a step with the file's text, so that a template file is
 * checked, escaped and evaluated exactly like an inline template.
 */
record TemplateFiles(CamelContext camel, ProcessorDefinition<?> step, List<Finding> mistakes) {

  private static final Pattern BRACES = Pattern.compile("\\{\\{[^{}\\\\]*}}|\\\\?(\\{\\{|}})");
  private static final Pattern FILE = Pattern.compile("resource:((?:file|classpath):.+)");
  private static final Pattern LANGUAGE = Pattern.compile("language:/*(simple|constant)\\b");

  void inline() throws Exception {
    if (step instanceof LogDefinition log) {
      log.setMessage(message(log.getMessage()));
    } else if (step instanceof ThrowExceptionDefinition error) {
      error.setMessage(message(error.getMessage()));
    } else if (step instanceof ToDefinition to && to.getUri() != null) {
      exposeScript(to);
    }
    for (ExpressionDefinition expression : Steps.expressions(step)) {
      expression.setExpression(text(expression.getExpression(), expression.getLanguage()));
    }
  }

  /** Turns a {@code language:} step's script into an expression that the route checks can see. */
  private void exposeScript(ToDefinition to) throws Exception {
    String uri = EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, to.getUri());
    Matcher language = LANGUAGE.matcher(uri);
    if (language.lookingAt()
        && camel.getComponent("language").createEndpoint(uri) instanceof LanguageEndpoint endpoint
        && !endpoint.isBinary()) {
      String script =
          endpoint.getScript() == null ? endpoint.getResourceUri() : endpoint.getScript();
      if (script != null && script.matches("(file|classpath):.+")) {
        script = "resource:" + script;
      } else if (endpoint.getScript() == null
          || ResourceHelper.hasScheme(script)
          || script.startsWith("#")) {
        return;
      }
      endpoint.setCacheScript(true);
      endpoint.setExpression(
          new LanguageExpression(language.group(1), script) {
            // Skips Camel's default of also parsing the text as a predicate.
            @Override
            public void init(CamelContext context) {
              setExpressionValue(createExpression(context));
            }
          });
      to.setEndpoint(endpoint);
    }
  }

  /** Returns the text of a log or error message. Trims text from a file, as Camel does not. */
  private String message(String written) throws IOException {
    String text = text(written, "simple");
    return Objects.equals(text, written) ? written : text.trim();
  }

  private String text(String written, String language) throws IOException {
    Matcher name = FILE.matcher(String.valueOf(camel.resolvePropertyPlaceholders(written)).strip());
    if (!name.matches() || name.group().endsWith("?optional=true")) {
      return written;
    }
    String file = name.group(1);
    if (!(Expr.of(file) instanceof Expr.Text)) {
      mistakes.add(
          Finding.at(
              step,
              "the message chooses this file, so it is not checked, and values in it may stay unescaped",
              "Use `choice`, with one file in each branch. If the file is not a template, read it with ${load(file:…)}."));
      return written;
    }
    Resource resource = ResourceHelper.resolveResource(camel, file);
    if (!resource.exists()) {
      throw new StartupException(
          Finding.at(step, file + " does not exist", "Create it or correct its name."));
    }
    try (InputStream in = resource.getInputStream()) {
      String text = keepEscapedBraces(file, TopicFile.read(file, in));
      if (language.equals("simple")) {
        new SecretUses(camel, step).checkTemplate(text);
        check(file, camel.resolvePropertyPlaceholders(text));
      }
      return text;
    }
  }

  /**
   * Keeps escaped and unpaired braces as literal text, and refuses a {{name}} that is no setting.
   */
  private String keepEscapedBraces(String file, String text) {
    if (resolves(text)) {
      return text;
    }
    // Define two properties that expand to a literal {{ and }}. Camel's own way to escape them, a
    // backslash, fails next to other braces.
    camel.getPropertiesComponent().addInitialProperty("twinbox-open", "{{");
    camel.getPropertiesComponent().addInitialProperty("twinbox-close", "}}");
    return BRACES
        .matcher(text)
        .replaceAll(use -> {
          if (use.group(1) != null) {
            return "{{twinbox-%s?nested=false}}"
                .formatted(use.group(1).equals("{{") ? "open" : "close");
          }
          if (!resolves(use.group())) {
            throw new StartupException(
                file,
                Finding.line(text, use.start()),
                use.group() + " is not a setting",
                "Set it in topic.properties. To send it as it is, put a backslash before {{ and }}.");
          }
          return "$0";
        });
  }

  private boolean resolves(String text) {
    try {
      camel.resolvePropertyPlaceholders(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Parses a template file separately, so that an error names the line within the template. */
  private void check(String file, String text) {
    try {
      camel.resolveLanguage("simple").createExpression(text);
    } catch (RuntimeException e) {
      int line =
          e instanceof SimpleIllegalSyntaxException at ? Finding.line(text, at.getIndex()) : 1;
      throw new StartupException(file, line, Causes.describe(e), "Correct the template.");
    }
    if (file.matches("(?i).*\\.html?") && !Html.is(text)) {
      mistakes.add(
          new Finding(
              file,
              1,
              "the first tag is not one of HTML's common ones, so values would not be escaped",
              "Put `<html>` or `<div>` around the text."));
    }
  }
}
