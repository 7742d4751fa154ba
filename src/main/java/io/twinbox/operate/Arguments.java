package io.twinbox.operate;

import com.google.common.base.Strings;
import io.twinbox.errors.SqlState;
import java.sql.Types;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;

/** Turns what people type or paste into the parameters of an operation. */
final class Arguments {
  /** The parameters with which the console turns the pages of a list, and searches it. */
  static final List<String> PAGE = List.of("page_start", "page_search");

  private Arguments() {}

  /** Adds the arguments to the parameters. One that is missing or empty has its default. */
  static MapSqlParameterSource bind(
      SqlFile file, Map<String, String> arguments, MapSqlParameterSource parameters) {
    // With Types.OTHER, PostgreSQL infers the type of a parameter and parses its value.
    PAGE.forEach(
        name -> parameters.addValue(name, Strings.emptyToNull(arguments.get(name)), Types.OTHER));
    for (SqlFile.Field field : file.fields()) {
      String value = arguments.get(field.name());
      if (value == null || value.isBlank()) {
        if (field.required()) {
          throw new IllegalArgumentException(
              "%s is missing: %s".formatted(field.name(), field.description()));
        }
        value = Strings.emptyToNull(field.defaultValue());
      } else if (!field.name().equals("ids")) {
        value = value.strip();
      } else if (!file.isBuiltIn()) {
        // Our own operations leave this to twinbox_ids, which knows the keys.
        value = value.strip().replaceAll("\\s*\\R\\s*", ",");
      }
      parameters.addValue(field.name(), value, Types.OTHER);
    }
    return parameters;
  }

  /** Returns an error that names the argument which PostgreSQL could not read, if there is one. */
  static RuntimeException explain(
      DataAccessException failure, SqlFile file, MapSqlParameterSource parameters) {
    if (SqlState.isDataException(failure) && !SqlState.isRaised(failure)) {
      String message = SqlOperations.message(failure);
      for (SqlFile.Field field : file.fields()) {
        Object value = parameters.getValue(field.name());
        if (message.contains("\"" + value + "\"")
            || message.startsWith(field.name().toUpperCase(Locale.ROOT) + " ")) {
          return new IllegalArgumentException(
              "'%s' is not a valid value for %s. %s."
                  .formatted(value, field.name(), field.description()));
        }
      }
    }
    return failure;
  }
}
