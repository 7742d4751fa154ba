package io.twinbox.handler.camel;

import org.apache.camel.CamelContext;

/**
 * Turns on extra validation of routes for the command {@code check}. It finds mistakes that affect
 * only some messages, such as a function that truncates decimals.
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
