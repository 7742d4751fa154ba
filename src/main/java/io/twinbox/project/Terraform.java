package io.twinbox.project;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.twinbox.errors.Finding;
import io.twinbox.files.TopicFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Terraform file, or a block or a value in it. Expressions are not evaluated.
 *
 * @param file the whole text, with spaces in place of comments
 * @param code the same, with spaces also in place of the content of strings
 */
public record Terraform(String file, String code, int start, int end) {

  private static final String STRING = "\"(?:\\\\.|\\$\\{[^}]*+}|[^\"\\\\\\n])*+\"";
  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile(
          "(%s|(?s:<<-?(\\w+)\\R.*?\\n\\s*\\2\\b))|#.*|//.*|(?s:/\\*.*?\\*/)".formatted(STRING));
  private static final Pattern LIST = Pattern.compile("\\[(?:[\\s,]|\"[^\"$]*+\")*+]");

  /** Reads a file. One that does not exist is empty. */
  public static Terraform read(Path path) {
    String text = Files.isRegularFile(path) ? TopicFile.read(path) : "";
    StringBuilder file = new StringBuilder(text);
    StringBuilder code = new StringBuilder(text);
    for (MatchResult part : STRING_OR_COMMENT.matcher(text).results().toList()) {
      String blank = CharMatcher.isNot('\n').replaceFrom(part.group(), ' ');
      if (part.group(1) == null) {
        file.replace(part.start(), part.end(), blank);
      }
      code.replace(
          part.start(), part.end(), part.group(1) == null ? blank : '"' + blank.substring(1));
    }
    return new Terraform(file.toString(), code.toString(), 0, text.length());
  }

  /** Returns the values and blocks with this name, at any depth. A block includes its labels. */
  public Stream<Terraform> all(String name) {
    return Pattern.compile(
            "(?<![\\w.\"-])(\"?)\\Q%s\\E\\1(?:\\s*=(?!=)\\s*|[ \\t]+(?=[\"{]))".formatted(name))
        .matcher(file)
        .region(start, end)
        .results()
        .filter(found -> code.charAt(found.start()) != ' ')
        .map(found -> valueAt(found.end()));
  }

  public Optional<Terraform> get(String name) {
    return all(name).findFirst();
  }

  /** Returns the object with this key, such as a topic's entry. */
  public Optional<Terraform> entry(String key) {
    return all(key).filter(value -> value.text().startsWith("{")).findFirst();
  }

  private Terraform valueAt(int from) {
    int depth = 0;
    int at = from;
    for (; at < end && (depth > 0 || ",\n}])".indexOf(code.charAt(at)) < 0); at++) {
      depth +=
          "{[(".indexOf(code.charAt(at)) >= 0 ? 1 : "}])".indexOf(code.charAt(at)) >= 0 ? -1 : 0;
    }
    return new Terraform(file, code, from, at);
  }

  public String text() {
    return file.substring(start, end).strip();
  }

  /** Returns the text of a value, or an empty string if it is not there. */
  public String text(String name) {
    return get(name).map(Terraform::text).orElse("");
  }

  /** Returns the items of a list, or nothing if Terraform has to compute them. */
  public Optional<List<String>> strings() {
    return Optional.of(text())
        .filter(LIST.asMatchPredicate())
        .map(
            Splitter.on(CharMatcher.anyOf("[]\",").or(CharMatcher.whitespace())).omitEmptyStrings()
                ::splitToList);
  }

  public int line() {
    return Finding.line(file, start);
  }
}
