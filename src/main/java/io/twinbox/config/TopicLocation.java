package io.twinbox.config;

import java.nio.file.Path;
import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.config.StandardConfigDataLocationResolver;
import org.springframework.boot.context.config.StandardConfigDataResource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.io.ResourceLoader;

/**
 * Resolves {@code topic:NAME} to a file in the topic's folder. Spring's own {@code file:} prefix
 * would misread a path with special characters, such as a comma or an asterisk.
 */
class TopicLocation implements ConfigDataLocationResolver<StandardConfigDataResource> {

  private static final String PREFIX = "topic:";

  private final StandardConfigDataLocationResolver files;

  TopicLocation(DeferredLogFactory logs, Binder binder, ResourceLoader resources) {
    files = new StandardConfigDataLocationResolver(logs, binder, resources);
  }

  @Override
  public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation name) {
    return name.hasPrefix(PREFIX);
  }

  @Override
  public List<StandardConfigDataResource> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation name) {
    return files.resolve(context, file(context, name));
  }

  @Override
  public List<StandardConfigDataResource> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation name, Profiles profiles) {
    return files.resolveProfileSpecific(context, file(context, name), profiles);
  }

  private static ConfigDataLocation file(
      ConfigDataLocationResolverContext context, ConfigDataLocation name) {
    String dir = context.getBinder().bind("twinbox.topic-dir", String.class).orElse(".");
    String path = Path.of(dir, name.getNonPrefixedValue(PREFIX)).toUri().getRawPath();
    return ConfigDataLocation.of("optional:file:" + path.replace("*", "%2A").replace(";", "%3B"));
  }
}
