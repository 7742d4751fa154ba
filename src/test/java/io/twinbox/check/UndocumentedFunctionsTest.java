package io.twinbox.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UndocumentedFunctionsTest {

  @Test
  void undocumentedBigQueryFunctionsAreReportedButNotInStringsOrComments(@TempDir Path folder)
      throws IOException {
    Path query =
        Files.writeString(
            folder.resolve("query.sql"),
            """
            SELECT zeroifnull (a),
              SAFE.ARRAY_INCLUDES(b, 1),
              tools.array_sum(b), `my-project.tools`.iferror(a), pi, ARRAY_FIRST(b), JSON_EXTRACT_STRING_ARRAY(c),
              'ARRAY_SUM(b)' -- IFERROR(a)
            """);

    assertThat(UndocumentedFunctions.in(query)).map(Finding::line).containsExactly(1, 2);
  }
}
