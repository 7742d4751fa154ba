package io.twinbox.local.schema;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A psql or JDBC connection URL, split into the parts of a JDBC URL.
 *
 * @param database the database's name, or an empty string if the URL has none
 * @param parameters the query string, which includes the password and must not be printed
 */
record ServerUrl(String address, String database, String parameters) {

  private static final Pattern URL =
      Pattern.compile(
          "(?:jdbc:)?postgres(?:ql)?://(?:([^:@/]+)(?::([^/]*))?@)?([^@/?]+)(?:/([^?@]*))?(?:\\?(.*))?");

  static ServerUrl parse(String url, String name) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          name + " must be a URL such as postgresql://USER@HOST:5432/DATABASE");
    }
    // The driver uses the last of duplicate parameters, so put the defaults first.
    String parameters =
        "?"
            + parameter(
                "user=",
                encoded(System.getenv().getOrDefault("PGUSER", System.getProperty("user.name"))))
            + parameter("password=", encoded(System.getenv("PGPASSWORD")))
            + parameter("user=", parts.group(1))
            + parameter(
                "password=",
                parts.group(2) == null
                    ? null
                    : parts.group(2).replace("+", "%2B").replace("&", "%26"))
            + parameter("", parts.group(5));
    return new ServerUrl(
        "jdbc:postgresql://%s/".formatted(parts.group(3)),
        Objects.toString(parts.group(4), ""),
        parameters);
  }

  /** Returns a URL for psql that is safe to print: it has the user, but not the password. */
  String psqlUrl(String otherDatabase) {
    String user = parameters.replaceFirst("(?s).*[?&]user=([^&]*).*", "$1");
    return address.replace("jdbc:postgresql://", "postgresql://" + user.replace("@", "%40") + "@")
        + otherDatabase;
  }

  private static String parameter(String name, String value) {
    return value == null ? "" : name + value + "&";
  }

  private static String encoded(String value) {
    return value == null ? null : URLEncoder.encode(value, StandardCharsets.UTF_8);
  }
}
