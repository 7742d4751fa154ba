package io.twinbox.operate;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.util.Map;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogType;

public final class Chromium {

  private static final File PROGRAM = new File("/usr/bin/chromium");
  private static final File DRIVER = new File("/usr/bin/chromedriver");

  private Chromium() {}

  public static ChromeDriver start(String... arguments) {
    assumeTrue(PROGRAM.canExecute() && DRIVER.canExecute(), "Chromium is not installed");
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(PROGRAM)
            .addArguments(arguments)
            .addArguments("--headless=new", "--disable-gpu", "--disable-quic", "--no-first-run")
            .addArguments(
                "--disable-background-networking", "--disable-component-update", "--disable-sync");
    options.setCapability(ChromeOptions.LOGGING_PREFS, Map.of(LogType.BROWSER, "SEVERE"));
    if (System.getProperty("user.name").equals("root")) {
      // Chromium refuses to start as root unless its sandbox is turned off.
      options.addArguments("--no-sandbox");
    }
    ChromeDriver browser =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(DRIVER)
                .usingAnyFreePort()
                .build(),
            options);
    browser.manage().window().setSize(new Dimension(1400, 900));
    return browser;
  }
}
