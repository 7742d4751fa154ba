package io.twinbox.errors;

import org.apache.camel.LineNumberAware;

/**
 * A mistake in a file. As text it is {@code file:line: problem. remedy}, which editors and CI turn
 * into a link.
 *
 * @param file empty if the mistake is in the environment or on the command line
 * @param line counted from 1, or 0 if the mistake concerns the whole file
 * @param problem what is wrong, without a full stop
 * @param remedy what to write instead, as a sentence
 */
public record Finding(String file, int line, String problem, String remedy) {

  public Finding {
    file = UriPath.unescape(file).replaceFirst("^file:", "");
    problem = UriPath.unescape(problem).replaceFirst("\\.$", "");
  }

  public Finding(String problem, String remedy) {
    this("", 0, problem, remedy);
  }

  public static Finding at(LineNumberAware step, String problem, String remedy) {
    return new Finding(step.getLocation(), step.getLineNumber(), problem, remedy);
  }

  /** The line of an offset. One outside the text is in its first or last line. */
  public static int line(CharSequence text, int offset) {
    return 1 + (int) text.chars().limit(Math.max(0, offset)).filter(c -> c == '\n').count();
  }

  @Override
  public String toString() {
    String place = line > 0 ? file + ":" + line : file;
    return "%s%s. %s".formatted(file.isEmpty() ? "" : place + ": ", problem, remedy);
  }
}
