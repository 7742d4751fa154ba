package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Checks the phrases in stored error messages that Twinbox searches for to make decisions. Existing
 * databases and operators' scripts rely on these phrases, so they must not be reworded. New code
 * should read a dedicated column instead of the error text.
 */
class ErrorProtocolTest {

  private static final JdbcTemplate JDBC =
      new JdbcTemplate(TwinboxTest.dataSource(TwinboxTest.createDatabase()));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          # file          | error, or a part of it | filters that release the message
          call.sql        | 'Restored. The call '  | Restored,%restored%,Restored. The call
          call.sql        | 'is recent, and may have been made: look at the service' | recent,is recent,call is recent
          call.sql        | 'may have been made: look at the service' | have been made
          call.sql        | 'may have been made under another key, or waived: look at the service' | have been made
          inbox.sql       | 'Restored. It has no event_key, so the same event may also come under another id. | event_key,no event_key,another id
          lost-events.sql | 'Restored. A later event of its ordering key has overtaken it' | overtaken,overtaken it
          lost-events.sql | 'Restored. It is a dead event in the outbox' | dead event
          lost-events.sql | 'Restored. It has no key (twinbox.consume.key)' | Restored.
          read-batch.sql  | 'Restored. It has no key (twinbox.consume.key)' | Restored.
          """)
  void messagesBlockedByARestoreCanBeSelectedForReplayByTheirErrorText(
      String file, String error, String filters) throws IOException {
    String why =
        "operators quote this error in --error-like to release messages in doubt (inbox_replay_kind)";

    assertHasPhrase(file, error, why);
    assertThat(releasingFilters(filters.split(",", -1)))
        .as(why)
        .containsExactly(filters.split(",", -1));
  }

  @Test
  void ordinaryErrorMessagesCannotBeMistakenForErrorsCausedByADatabaseRestore() throws IOException {
    Stream.Builder<String> texts = Stream.<String>builder().add("service").add("key").add("%");
    for (Path file : sources(".*/(consume|handler/call|handler/request)/\\w+\\.java")) {
      Pattern.compile("\"(.*)\"")
          .matcher(code(file).replaceAll("(?s)\\blog\\.\\w+\\(.*?\\);", ""))
          .results()
          .forEach(literal -> texts.add(literal.group(1)));
    }

    assertThat(releasingFilters(texts.build().toArray(String[]::new)))
        .as(
            "These texts use a phrase that inbox_replay_kind reserves for restores. An operator who quotes it in --error-like would also repeat calls in doubt")
        .isEmpty();
  }

  @Test
  void allSqlFilesUseTheSameErrorPrefixForRestoredMessages() throws IOException {
    String why =
        "inbox-history waives a stored message's call only if its error begins with Restored";

    assertHasPhrase("inbox.sql", "'Restored from the outbox'", why);
    assertHasPhrase("inbox.sql", "reason LIKE 'Restored%'", why);
    assertHasPhrase("count-calls.sql", "reason NOT LIKE 'Restored%'", why);
  }

  @Test
  void sqlFilesAgreeOnTheErrorTextThatIdentifiesErasedMessages() throws IOException {
    String why = "inbox-discarded recognises erased messages by this error";

    assertHasPhrase("inbox.sql", "reason = 'erased'", why);
    assertHasPhrase("inbox-discarded.sql", "<> 'erased'", why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HttpFailure.java     | answered %d
          ObservedRequest.java | answered %d
          CallThrottle.java    | postponed, because %s
          CallReport.java      | (host %s)
          """)
  void failuresWithDifferentStatusesOrHostsFormDifferentGroups(String file, String phrase)
      throws IOException {
    String why =
        "twinbox_error_kind finds the status or host by this phrase, and operators repair a whole group of failures at once";

    assertHasPhrase(file, phrase, why);
    assertThat(
            JDBC.queryForObject(
                "SELECT twinbox_error_kind(?) <> twinbox_error_kind(?)",
                Boolean.class,
                phrase.formatted(402),
                phrase.formatted(503)))
        .as(why)
        .isTrue();
  }

  @Test
  void theErrorAboutAMissingMigrationKeepsTheWordingThatOtherCodeDependsOn() throws IOException {
    for (String file : List.of("Statement.java", "StatementFit.java", "HandlerReload.java")) {
      assertHasPhrase(
          file, "migrate the database", "HandlerReload looks for it in a finding's remedy");
    }
  }

  private static List<String> releasingFilters(String[] filters) {
    return JDBC.queryForList(
        "SELECT text FROM unnest(?) AS text WHERE inbox_replay_kind(text, false) = 'replay:error'",
        String.class,
        (Object) filters);
  }

  private static void assertHasPhrase(String fileName, String phrase, String why)
      throws IOException {
    assertThat(hasPhrase(fileName, phrase))
        .withFailMessage("%s must keep the phrase `%s`, because %s", fileName, phrase, why)
        .isTrue();
  }

  private static boolean hasPhrase(String fileName, String phrase) throws IOException {
    for (Path file : sources(".*/" + Pattern.quote(fileName))) {
      if (code(file).contains(phrase)) {
        return true;
      }
    }
    return false;
  }

  private static List<Path> sources(String pattern) throws IOException {
    try (Stream<Path> sql = Files.walk(Path.of("sql"));
        Stream<Path> java = Files.walk(Path.of("src/main/java"))) {
      return Stream.concat(sql, java).filter(file -> file.toString().matches(pattern)).toList();
    }
  }

  private static String code(Path file) throws IOException {
    return Files.readString(file)
        .replaceAll("(?m)^ *(--|//|/?\\*).*", "")
        .replaceAll("\"\\s*\\+ \"", "");
  }
}
