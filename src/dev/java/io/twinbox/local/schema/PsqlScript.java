package io.twinbox.local.schema;

import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.Includes;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits files into statements as psql does, with its variables and includes. */
final class PsqlScript {

  /**
   * One SQL statement of a script.
   *
   * @param text the SQL without comments and with single spaces, for pattern matching
   * @param data the rows of a COPY, or null
   */
  record Step(Path file, int line, String sql, String text, String data) {

    Step(Path file, int line, String sql, String data) {
      this(file, line, sql, new SqlText(sql).uncommented().strip().replaceAll("\\s+", " "), data);
    }

    boolean is(Pattern pattern) {
      return pattern.matcher(text).lookingAt();
    }

    Step with(String other) {
      return new Step(file, line, other, data);
    }

    String at(int offset) {
      return file + ":" + (line + Finding.line(sql, offset) - 1);
    }
  }

  /** Thrown for a script that may be valid in psql, but that Twinbox cannot run. */
  static final class UnsupportedException extends IllegalArgumentException {
    UnsupportedException(String message) {
      super(message);
    }
  }

  private static final Pattern VARIABLE = Pattern.compile(":(['\"]?)(\\w+)\\1");
  private static final Pattern ARGUMENT =
      Pattern.compile("'((?:[^']|'')*+)'|:['\"]?\\w+['\"]?|[^\\s']+");
  private static final Pattern ROUTINE =
      pattern("CREATE\\s+(OR\\s+REPLACE\\s+)?(FUNCTION|PROCEDURE)\\b");
  private static final Pattern COPY = pattern("COPY .* FROM STDIN\\b");
  private static final Pattern COPY_FILE = pattern("(.+ FROM) +(?:'(.+?)'|([^\\s;]+))(.*)");
  private static final Pattern END_OF_DATA = Pattern.compile("(?m)^\\\\\\.$|\\z");

  /** Matches the comment that starts a migration's "down" part in goose, dbmate and other tools. */
  private static final Pattern DOWN =
      pattern(
          "--\\s*(\\+(goose|migrate)\\s+Down\\b|migrate:down\\b|//@UNDO\\b|!Downs\\b"
              + "|-- create above / drop below ----)");

  /** These are node-pg-migrate's markers. Without the first, the second is a plain comment. */
  private static final Pattern UP_MIGRATION = pattern("(?m)^\\h*--[\\h-]*Up\\h+Migration");

  private static final Pattern DOWN_MIGRATION = pattern("--[\\h-]*Down\\h+Migration");

  private static final Pattern END_OF_DOWN =
      pattern("(?m)^--\\s*(\\+(goose|migrate)\\s+Up\\b|migrate:up\\b)|" + UP_MIGRATION + "|\\z");

  private static final String OUTPUT_COMMANDS =
      "(un)?restrict|q?echo|warn|timing|pset|encoding|d.*|[aotx]";

  /** The statements, grouped by connection. Each file, migration or \connect starts a group. */
  final List<List<Step>> sessions = new ArrayList<>();

  private final Map<String, String> variables = new HashMap<>();
  private final Deque<Path> includeStack = new ArrayDeque<>();
  private final Map<Path, Path> includedBy = new HashMap<>();

  PsqlScript(List<Path> files, String consumer) {
    variables.put("consumer", consumer);
    files.forEach(this::add);
  }

  /** Parses a file into statements, grouped by session, unless another script included it. */
  List<List<Step>> add(Path file) {
    int first = sessions.size();
    if (!includedBy.containsKey(Folders.absolute(file))) {
      readSession(file, text(file));
    }
    return List.copyOf(sessions.subList(first, sessions.size()));
  }

  private static String text(Path file) {
    if (TopicFile.beginning(file).startsWith("PGDMP")) {
      throw new IllegalArgumentException(
          "%s:1: this is an archive of pg_dump. Turn it into SQL: pg_restore --schema-only --file=schema.sql %1$s"
              .formatted(file));
    }
    return TopicFile.read(file);
  }

  static Pattern pattern(String regex) {
    return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  }

  private void readSession(Path file, String text) {
    sessions.add(new ArrayList<>());
    read(file, text);
    sessions.add(new ArrayList<>());
  }

  private void read(Path file, String text) {
    includeStack.push(Folders.absolute(file));
    new Reader(file, text).readAll();
    includeStack.pop();
  }

  private void include(Path path, String place) {
    Path real = Folders.absolute(path);
    if (!Files.exists(path) || includeStack.contains(real)) {
      throw new IllegalArgumentException(
          "%s: %s %s"
              .formatted(
                  place, path, includeStack.contains(real) ? "includes itself" : "does not exist"));
    }
    // Skip a file that another consumer's script has already included. In a local run, all
    // consumers share one database, so the file would create its tables twice.
    if (!includedBy
        .computeIfAbsent(real, key -> includeStack.getLast())
        .equals(includeStack.getLast())) {
      return;
    }
    if (!Files.isDirectory(path)) {
      read(path, text(path));
      return;
    }
    for (Path migration : migrations(path, place)) {
      String text = TopicFile.read(migration);
      for (Map.Entry<String, String> placeholder : variables.entrySet()) {
        text = text.replace("${" + placeholder.getKey() + "}", placeholder.getValue());
      }
      readSession(migration, text);
    }
  }

  private static List<Path> migrations(Path folder, String place) {
    List<Path> files = Includes.files(folder).toList();
    List<Path> order = FlywayFolder.inOrder(files, place);
    if (order.isEmpty()) {
      order = NumberedMigrations.inOrder(folder, files, place);
    } else if (order.stream().noneMatch(file -> file.getParent().equals(folder))) {
      NumberedMigrations.refuseBeside(order.getFirst(), folder, place);
    }
    if (order.isEmpty()) {
      throw new IllegalArgumentException(
          "%s: %s has no migrations, such as 001_tables.sql or V1__tables.sql. Name the folder that has them, or include each file in its order."
              .formatted(place, folder));
    }
    return order;
  }

  private String value(Matcher variable) {
    String value = variables.get(variable.group(2));
    String quote = variable.group(1);
    return value == null ? variable.group() : quote + value.replace(quote, quote + quote) + quote;
  }

  private final class Reader {

    private final Path file;
    private final String text;
    private final IntUnaryOperator endOfToken;
    private final StringBuilder sql = new StringBuilder();
    private int position;
    private int line = 1;
    private int firstLine;

    /** The number of open parentheses. A semicolon inside them does not end the statement. */
    private int depth;

    private int blocks;

    Reader(Path file, String text) {
      this.file = file;
      this.text = text;
      endOfToken = SqlText.tokens(text);
    }

    void readAll() {
      while (position < text.length()) {
        if (sql.isEmpty()) {
          firstLine = line;
        }
        Matcher variable = text.charAt(position) == ':' ? VARIABLE.matcher(text) : null;
        if (text.startsWith("::", position)) {
          sql.append(take(position + 2));
        } else if (variable != null && variable.region(position, text.length()).lookingAt()) {
          take(variable.end());
          sql.append(value(variable));
        } else if (text.charAt(position) == '\\') {
          command(takeLine().strip());
        } else {
          add(take(endOfToken.applyAsInt(position)));
        }
      }
      endStatement();
    }

    private String take(int end) {
      String taken = text.substring(position, end);
      line += Finding.line(taken, taken.length()) - 1;
      position = end;
      return taken;
    }

    private String takeLine() {
      int end = text.indexOf('\n', position);
      return take(end < 0 ? text.length() : end);
    }

    private void add(String token) {
      if (DOWN.matcher(token).lookingAt()
          || (DOWN_MIGRATION.matcher(token).lookingAt() && UP_MIGRATION.matcher(text).find())) {
        endStatement();
        Matcher end = END_OF_DOWN.matcher(text);
        take(end.find(position) ? end.start() : position);
        return;
      }
      if (sql.isEmpty() && (token.isBlank() || token.startsWith("--") || token.startsWith("/*"))) {
        return;
      }
      if (token.equals(";") && depth <= 0 && blocks <= 0) {
        endStatement();
        return;
      }
      sql.append(token);
      switch (token.toLowerCase(Locale.ROOT)) {
        case "(" -> depth++;
        case ")" -> depth--;
        case "atomic" -> blocks += depth == 0 && opensBody() ? 1 : 0;
        case "case" -> blocks += blocks > 0 ? 1 : 0;
        case "end" -> blocks -= blocks > 0 ? 1 : 0;
        default -> {}
      }
    }

    private boolean opensBody() {
      String code = new SqlText(sql.toString()).code();
      return ROUTINE.matcher(code).lookingAt() && code.matches("(?is).*\\bBEGIN\\s+ATOMIC");
    }

    private void endStatement() {
      if (!sql.isEmpty()) {
        addStep(sql.toString(), null);
      }
      sql.setLength(0);
      depth = 0;
      blocks = 0;
    }

    private void addStep(String statement, String data) {
      Step step = new Step(file, firstLine, statement, data);
      if (data == null && step.is(COPY)) {
        takeLine();
        take(Math.min(position + 1, text.length()));
        Matcher end = END_OF_DATA.matcher(text);
        step =
            new Step(file, firstLine, statement, take(end.find(position) ? end.start() : position));
        takeLine();
      }
      sessions.getLast().add(step);
    }

    private void command(String command) {
      String[] parts = (command.substring(1) + " ").split("\\s+", 2);
      String name = parts[0];
      List<String> arguments = new ArrayList<>();
      for (Matcher word = ARGUMENT.matcher(parts[1]); word.find(); ) {
        Matcher variable = VARIABLE.matcher(word.group());
        arguments.add(
            word.group(1) != null
                ? word.group(1).replace("''", "'")
                : variable.matches() ? value(variable) : word.group());
      }
      String first = arguments.isEmpty() ? "" : arguments.remove(0);
      Matcher copy = COPY_FILE.matcher(parts[1]);
      if (name.matches("ir?|include(_relative)?") && !first.isEmpty()) {
        include(Includes.resolve(file, name, first.replaceFirst(";$", "")), file + ":" + line);
      } else if (name.equals("set")) {
        variables.put(first, String.join("", arguments));
      } else if (name.equals("unset")) {
        variables.remove(first);
      } else if (name.matches("c|connect")) {
        sessions.add(new ArrayList<>());
      } else if (name.matches("q|quit")) {
        position = text.length();
      } else if (name.equalsIgnoreCase("copy") && copy.matches()) {
        String source = copy.group(copy.start(2) < 0 ? 3 : 2);
        addStep(
            "COPY %s STDIN %s".formatted(copy.group(1), copy.group(4)),
            source.equalsIgnoreCase("stdin")
                ? null
                : TopicFile.read(Includes.resolve(file, "i", source)));
      } else if (!name.matches(OUTPUT_COMMANDS)) {
        throw new UnsupportedException(
            "%s:%d: psql's command \\%s is not supported. Write plain SQL, such as a DO block."
                .formatted(file, line, name));
      }
    }
  }
}
