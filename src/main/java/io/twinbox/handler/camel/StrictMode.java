package io.twinbox.handler.camel;

import org.apache.camel.CamelContext;

/**
 * A mode in which loading a route also reports mistakes that would affect only some messages. The
 * command {@code check} turns the mode on.
 */
public final class StrictMode {

  private static final String OPTION = "twinbox.strict";

  private StrictMode() {}

  public static void turnOn(CamelContext camel) {
    camel.getGlobalOptions().put(OPTION, "");
  }

  public static boolean isOn(CamelContext camel) {
    return camel.getGlobalOption(OPTION) != null;
  }
}
