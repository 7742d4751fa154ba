package io.twinbox.operate;

import java.lang.Runtime.Version;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.stereotype.Component;

/** Warns if other machines can reach a Base64 decoder with CVE-2026-114938 through the login. */
@Component
class JavaAdvisory implements ApplicationListener<WebServerInitializedEvent> {

  static final String WORKAROUND = "-XX:-UseBASE64Intrinsics";

  /** The first fixed version of each release. The releases between them have no fix. */
  private static final List<Version> FIXED =
      Stream.of("25.0.5.1", "27.0.1.1").map(Version::parse).toList();

  @Override
  public void onApplicationEvent(WebServerInitializedEvent started) {
    InetAddress address =
        Binder.get(started.getApplicationContext().getEnvironment())
            .bind("server.address", InetAddress.class)
            .orElse(null);
    List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
    if (isExposed(Runtime.version(), options, address)) {
      LoggerFactory.getLogger("io.twinbox.startup")
          .warn(
              "Java {} has CVE-2026-114938, so on some processors, anyone who can reach port {} may be able to run code. Update Java, or add {} to JDK_JAVA_OPTIONS. See SECURITY.md#update-java.",
              Runtime.version(),
              started.getWebServer().getPort(),
              WORKAROUND);
    }
  }

  /** The address is null if the server listens on all of them. */
  static boolean isExposed(Version java, List<String> options, InetAddress address) {
    return !isFixed(java)
        && !options.contains(WORKAROUND)
        && (address == null || !address.isLoopbackAddress());
  }

  private static boolean isFixed(Version java) {
    return FIXED.stream()
        .filter(fixed -> fixed.feature() >= java.feature())
        .findFirst()
        .map(fixed -> java.compareToIgnoreOptional(fixed) >= 0)
        .orElse(true);
  }
}
