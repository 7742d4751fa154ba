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
 * @param rule the name of the rule that has found it, or empty
 */
public record Finding(String file, int line, String problem, String remedy, String rule) {

  public Finding {
    file = UriPath.unescape(file).replaceFirst("^file:", "");
    problem = UriPath.unescape(problem).replaceFirst("\\.$", "");
  }

  public Finding(String file, int line, String problem, String remedy) {
    this(file, line, problem, remedy, "");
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
    // Further lines of a remedy are meant to be pasted, so the name ends the first one.
    int end = (remedy + "\n").indexOf('\n');
    return "%s%s. %s%s%s"
        .formatted(
            file.isEmpty() ? "" : place + ": ",
            problem,
            remedy.substring(0, end),
            rule.isEmpty() ? "" : " [" + rule + "]",
            remedy.substring(end));
  }
}
