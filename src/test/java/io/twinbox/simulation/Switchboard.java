package io.twinbox.simulation;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;

/** A JDBC driver that connects to the outbox or inbox database of the current simulation. */
public final class Switchboard implements Driver {

  interface Line {
    Connection connect() throws SQLException;
  }

  private static final Map<String, Line> LINES = new ConcurrentHashMap<>();

  static String add(String name, Line line) {
    String url = "jdbc:simulation:" + name;
    LINES.put(url, line);
    return url;
  }

  @Override
  public Connection connect(String url, Properties info) throws SQLException {
    return acceptsURL(url) ? LINES.get(url).connect() : null;
  }

  @Override
  public boolean acceptsURL(String url) {
    return LINES.containsKey(url);
  }

  @Override
  public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) {
    return new DriverPropertyInfo[0];
  }

  @Override
  public int getMajorVersion() {
    return 1;
  }

  @Override
  public int getMinorVersion() {
    return 0;
  }

  @Override
  public boolean jdbcCompliant() {
    return false;
  }

  @Override
  public Logger getParentLogger() {
    return Logger.getGlobal();
  }
}
