package io.twinbox.camel;

import org.apache.camel.CamelContext;

/** Makes a Camel context also report what fails only with some messages. The command check does. */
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
