package io.twinbox.database;

import io.twinbox.errors.StartupException;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The address by which {@code serve} tells its database from a snapshot of it. */
public final class DatabaseAddress {
  /** The internal property in which {@code serve} passes the address to its folders. */
  public static final String SETTING = "serve.database-address";

  private static final Pattern LOOPBACK =
      Pattern.compile("(?:localhost|127[\\d.]+|\\[::1]):(\\d+)/.*");
  private static final String IS_DIRECT =
      "SELECT ((inet_server_addr() << '127.0.0.0/8' OR inet_server_addr() = '::1') AND inet_server_port() = ?) IS TRUE";

  private DatabaseAddress() {}

  /** Returns the host, port and database. The rest of a URL can hold a secret. */
  public static String of(String url) {
    Properties parts = Objects.requireNonNullElseGet(Driver.parseURL(url, null), Properties::new);
    return "%s:%s/%s"
        .formatted(
            PGProperty.PG_HOST.getOrDefault(parts).toLowerCase(Locale.ROOT),
            PGProperty.PG_PORT.getOrDefault(parts),
            PGProperty.PG_DBNAME.getOrDefault(parts));
  }

  /** A proxy on loopback has the same address for every server, so only a name tells them apart. */
  static void requireNameBehindProxy(JdbcClient jdbc, RestoreProperties settings) {
    Matcher local = LOOPBACK.matcher(Objects.toString(settings.address(), ""));
    if (settings.hold()
        && settings.instance().isBlank()
        && local.matches()
        && !jdbc.sql(IS_DIRECT)
            .param(Integer.valueOf(local.group(1)))
            .query(Boolean.class)
            .single()) {
      throw new StartupException(
          "The database is behind a proxy on this machine, so a snapshot of it would not be put on hold, and could repeat calls",
          "Set TWINBOX_RESTORE_INSTANCE to any name, and give each copy of the server another one.");
    }
  }
}
