package io.twinbox.handler.camel;

import org.apache.camel.CamelContext;

/**
 * In this mode, loading a route also reports mistakes that only some messages would run into. The
 * command {@code check} turns it on.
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
