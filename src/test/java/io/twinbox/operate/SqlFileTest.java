package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.operate.SqlFile.Field;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlFileTest {

  @TempDir Path topicDir;

  private SqlFile read(String text) throws IOException {
    return SqlFile.read(Files.writeString(topicDir.resolve("orders.operation.sql"), text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-- Lists orders.\n-- @id  The order\n-- @limit=20  At most\n",
        "\n\n-- Lists orders.\n-- @id  The order\n-- @limit=20  At most\n-- \n",
        "\uFEFF-- Lists\r\n-- orders.\r\n-- @id  The\r\n--      order\r\n-- @limit=20  At most\r\n",
        "  -- Lists orders.\n  -- @id  The order\n  -- @limit = 20  At most\n",
        "/*\n * Lists orders.\n * @id  The order\n * @limit= 20  At most\n */\n",
        "/* Lists orders. */\n\n"
            + "-- @id The order\n"
            + "-- @limit = 20 At most\n\n"
            + "-- About the statement\n"
      })
  void theDescriptionAndParametersAreReadFromAnyStyleOfHeaderComment(String header)
      throws IOException {
    SqlFile file = read(header + "SELECT ';' /* it */ ; -- the end\n");

    assertThat(file.mistake()).isNull();
    assertThat(file.description()).isEqualTo("Lists orders.");
    assertThat(file.fields())
        .containsExactly(new Field("id", null, "The order"), new Field("limit", "20", "At most"));
    assertThat(file.sql()).endsWith("SELECT ';'");
  }

  @Test
  void anOptionalParameterNeedsNoDefaultValue() throws IOException {
    assertThat(read("-- @error_like=  Only these\nSELECT 1").fields())
        .containsExactly(new Field("error_like", "", "Only these"));
  }

  @Test
  void aParameterDefaultInAnSqlHeaderMayBeQuotedOrNull() throws IOException {
    assertThat(
            read("-- @a='1 day'  A\n-- @b = \"x y\" B\n-- @c=NULL  C\n---- @d =  D\nSELECT 1")
                .fields())
        .containsExactly(
            new Field("a", "1 day", "A"),
            new Field("b", "x y", "B"),
            new Field("c", "", "C"),
            new Field("d", "", "D"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "@customer-id Whose | 1 | 2: cannot read `@customer-id`. Write `-- @name  What it is`; a"
            + " name has letters, digits and underscores.",
        "@id One | :id, :customer, ':x'::text | 3: the parameter `:customer` is not declared. Add"
            + " `-- @customer  What it is` to the comment at the top.",
        "@yes Whether | :yes | 2: the name `yes` is taken. Choose another one.",
      })
  void anInvalidUndeclaredOrReservedParameterNameIsReported(
      String parameter, String select, String message) throws IOException {
    assertThat(read("-- Lists orders.\n-- %s\nSELECT %s".formatted(parameter, select)).mistake())
        .hasToString(topicDir + "/orders.operation.sql:" + message);
  }
}
