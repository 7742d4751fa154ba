package io.twinbox.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.files.SqlText.Dialect;
import io.twinbox.testing.TwinboxTest;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

class SqlTextTest {

  private static final int STATEMENTS = 2_000;
  private static final String TRICKY = "'\"`$-/*#\\;?:@{}\n aE1ü";

  private final Random random = new Random(22);

  private record Part(String text, String code, String uncommented) {

    static Part code(String text) {
      return new Part(text, text, text);
    }

    static Part literal(String text) {
      return new Part(text, blank(text), text);
    }

    static Part comment(String text) {
      return new Part(text, blank(text), blank(text));
    }

    static Part identifier(String quote, String name) {
      String text = quote + name + quote;
      return new Part(text, quote + name.replaceAll("[^\\wü\n]", " ") + quote, text);
    }

    private static String blank(String text) {
      return text.replaceAll("[^\n]", " ");
    }
  }

  private String tricky(String without) {
    return random
        .ints(random.nextInt(8), 0, TRICKY.length())
        .mapToObj(TRICKY::charAt)
        .filter(c -> without.indexOf(c) < 0)
        .map(String::valueOf)
        .collect(Collectors.joining());
  }

  private Part postgresql() {
    String tag = List.of("$$", "$a$", "$_ü1$").get(random.nextInt(3));
    return switch (random.nextInt(8)) {
      case 0 -> Part.literal("'" + tricky("").replace("'", "''") + "'");
      case 1 -> Part.literal("e'" + tricky("").replace("\\", "\\\\").replace("'", "\\'") + "'");
      case 2 -> Part.literal(tag + tricky("$") + tag);
      case 3 -> Part.comment("--" + tricky("\n"));
      case 4 -> Part.comment("/* " + tricky("*/") + "/* " + tricky("*/") + "*/ '*/");
      case 5 -> Part.identifier("\"", tricky("\""));
      default -> code();
    };
  }

  private Part bigQuery() {
    String escaped = tricky("").replaceAll("([\\\\'\"`])", "\\\\$1");
    return switch (random.nextInt(9)) {
      case 0 -> Part.literal("'" + escaped + "'");
      case 1 -> Part.literal("rb\"" + escaped + "\"");
      case 2 -> Part.literal("'''" + tricky("'\\") + "' " + escaped + "'''");
      case 3 -> Part.literal("\"\"\"" + escaped + "\"\"\"");
      case 4 -> Part.comment("--" + tricky("\n"));
      case 5 -> Part.comment("#" + tricky("\n"));
      case 6 -> Part.comment("/*" + tricky("*/") + "/* " + tricky("*/") + "*/");
      case 7 -> Part.identifier("`", tricky("`\\"));
      default -> code();
    };
  }

  private Part code() {
    return Part.code(
        List.of("SELECT", "a$b$c", "$1", "1", "@since", "-", ";", "e", "ü").get(random.nextInt(9)));
  }

  private void check(Dialect dialect) {
    for (int i = 0; i < STATEMENTS; i++) {
      List<Part> parts =
          IntStream.range(0, random.nextInt(6))
              .mapToObj(n -> dialect == Dialect.BIGQUERY ? bigQuery() : postgresql())
              .toList();
      String sql = parts.stream().map(Part::text).collect(Collectors.joining("\n"));
      SqlText text = new SqlText(sql, dialect);
      assertThat(text.code())
          .as(sql)
          .isEqualTo(parts.stream().map(Part::code).collect(Collectors.joining("\n")));
      assertThat(text.uncommented())
          .as(sql)
          .isEqualTo(parts.stream().map(Part::uncommented).collect(Collectors.joining("\n")));
    }
  }

  @Test
  void postgresqlCommentsAndLiteralsAreDistinguishedFromCode() {
    check(Dialect.POSTGRESQL);
  }

  @Test
  void bigQueryCommentsAndLiteralsAreDistinguishedFromCode() {
    check(Dialect.BIGQUERY);
  }

  @Test
  void maskingSqlStringsAndCommentsKeepsTheLengthOfRandomInput() {
    for (int i = 0; i < STATEMENTS; i++) {
      String sql = tricky("") + tricky("") + tricky("");
      for (Dialect dialect : Dialect.values()) {
        assertThat(new SqlText(sql, dialect).code()).hasSameSizeAs(sql);
      }
    }
  }

  @Test
  void removingCommentsDoesNotChangeAStatementsResultInPostgresql() {
    JdbcTemplate jdbc = new JdbcTemplate(TwinboxTest.dataSource(TwinboxTest.createDatabase()));
    for (int i = 0; i < 300; i++) {
      String sql =
          IntStream.range(0, 5)
              .mapToObj(n -> postgresql())
              .filter(part -> part.code().isBlank())
              .map(part -> part.uncommented().isBlank() ? part.text() : part.text() + " ||")
              .collect(Collectors.joining("\n", "SELECT ", "\n''"))
              // Replace question marks, which JDBC would treat as parameters.
              .replace("?", "!");
      assertThat(jdbc.queryForObject(new SqlText(sql).uncommented(), String.class))
          .as(sql)
          .isEqualTo(jdbc.queryForObject(sql, String.class));
    }
  }

  @Test
  void aTrailingSemicolonAndTrailingCommentsAreRemoved() {
    assertThat(new SqlText("SELECT ';' -- a\n; /* ; */\n-- b;\n").withoutEnd())
        .isEqualTo("SELECT ';'");
    assertThat(new SqlText(" -- nothing").withoutEnd()).isEmpty();
  }
}
