package io.twinbox.check;

import com.google.common.collect.Multimaps;
import io.twinbox.call.walk.Request;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCamel;
import io.twinbox.route.UnsetSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Two consumers of one topic send a service the same idempotency keys.
 *
 * <pre>{@code
 * both call: to: https://pay.example/charges
 * refused mail/call: to: https://pay.example/mails
 * accepted mail/call: to: https://mail.example/mails
 * }</pre>
 */
final class SharedKeys implements Rule {
  private static final String REMEDY =
      "Give the newer consumer its own suffix: `${header.Idempotency-Key}/NAME`. If it is in production, follow docs/call-an-external-service.md#change-a-call-that-is-live."
          + UnusableKey.EXCEPTION;

  @Override
  public void project(Project project, Report report) {
    List<Path> calling =
        project.folders().stream()
            .filter(dir -> Folders.hasCall(dir) && !project.setting(dir, "topic.name").isEmpty())
            .toList();
    for (Collection<Path> alike :
        Multimaps.index(calling, dir -> eventKeys(project, dir)).asMap().values()) {
      List<Map.Entry<Path, Request>> earlier = new ArrayList<>();
      for (Path dir : alike.size() > 1 ? alike : List.<Path>of()) {
        for (Request request : requestsOf(project.settings(dir), dir)) {
          earlier.stream()
              .filter(
                  other -> !other.getKey().equals(dir) && request.collidesWith(other.getValue()))
              .forEach(other ->
                  report
                      .at(request)
                      .add(
                          other.getKey()
                              + " sends the same idempotency key, so the service may skip one of the requests",
                          REMEDY));
          earlier.add(Map.entry(dir, request));
        }
      }
    }
  }

  private static List<String> eventKeys(Project project, Path dir) {
    return Stream.of("topic.name", "twinbox.consume.key", "twinbox.consume.key-attribute")
        .map(name -> project.setting(dir, name))
        .toList();
  }

  /** Returns nothing for a folder with a mistake, which the folder's own rules report. */
  private static List<Request> requestsOf(ConfigurableEnvironment settings, Path dir) {
    try (CamelContext camel = TopicCamel.create(settings, TopicCheck.NO_DATABASE)) {
      ConsumerFolder folder = new ConsumerFolder(camel, dir);
      UnsetSettings unset = UnsetSettings.of(folder, settings);
      unset.fillForCheck(settings);
      folder.read(TopicCheck.NO_DATABASE, null);
      return unset.addresses().isEmpty() && unset.others().isEmpty()
          ? folder.requests()
          : List.of();
    } catch (Exception e) {
      return List.of();
    }
  }
}
