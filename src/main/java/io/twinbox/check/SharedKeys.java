package io.twinbox.check;

import com.google.common.collect.Multimaps;
import io.twinbox.call.walk.CallKeys;
import io.twinbox.call.walk.KeyCheck;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCheck;
import io.twinbox.route.UnsetSettings;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds consumers of one topic that send a service the same idempotency keys. */
final class SharedKeys implements TopicCheck.Listener {
  private static final String REMEDY =
      "Give the newer consumer its own suffix: `${header.Idempotency-Key}/NAME`. If it is in production, follow docs/call-an-external-service.md#change-a-call-that-is-live."
          + KeyCheck.EXCEPTION;

  private final List<CallKeys.Request> requests = new ArrayList<>();
  private boolean lacksSettings;

  private SharedKeys() {}

  static List<Finding> find(List<Path> folders) {
    List<Path> calling =
        folders.stream()
            .filter(Folders::hasCall)
            .filter(dir -> !ProjectCheck.setting(dir, "topic.name").isEmpty())
            .toList();
    List<Finding> findings = new ArrayList<>();
    for (Collection<Path> alike :
        Multimaps.index(calling, SharedKeys::eventKeys).asMap().values()) {
      Map<CallKeys.Request, Path> earlier = new LinkedHashMap<>();
      for (Path dir : alike.size() > 1 ? alike : List.<Path>of()) {
        for (CallKeys.Request request : requestsOf(dir)) {
          earlier.forEach((other, otherDir) -> {
            if (request.collidesWith(other) && !otherDir.equals(dir)) {
              findings.add(
                  Finding.at(
                      request.step(),
                      otherDir
                          + " sends the same idempotency key, so the service may skip one of the requests",
                      REMEDY));
            }
          });
          earlier.put(request, dir);
        }
      }
    }
    return findings.stream().distinct().toList();
  }

  private static List<String> eventKeys(Path dir) {
    return Stream.of("topic.name", "twinbox.consume.key", "twinbox.consume.key-attribute")
        .map(name -> ProjectCheck.setting(dir, name))
        .toList();
  }

  /** Returns nothing for a folder with a mistake, which the folder's own check reports. */
  private static List<CallKeys.Request> requestsOf(Path dir) {
    SharedKeys listener = new SharedKeys();
    try {
      TopicCheck.check(dir, null, listener);
    } catch (SQLException e) {
      throw new IllegalStateException("No database was asked", e);
    }
    return listener.requests;
  }

  @Override
  public void lacks(UnsetSettings settings) {
    lacksSettings = !settings.addresses().isEmpty() || !settings.others().isEmpty();
  }

  @Override
  public void accepts(ConsumerFolder routes) {
    if (!lacksSettings) {
      requests.addAll(CallKeys.of(routes.camel(), routes.callDefinitions()));
    }
  }
}
