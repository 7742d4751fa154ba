package io.twinbox.config;

import io.twinbox.errors.StartupException;
import io.twinbox.files.TopicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;

/** Reads {@code topic.properties} as UTF-8. Spring would read it as Latin-1. */
@Order(Ordered.HIGHEST_PRECEDENCE)
class TopicPropertiesLoader extends PropertiesPropertySourceLoader {

  @Override
  public List<PropertySource<?>> load(String name, Resource resource, Charset encoding)
      throws IOException {
    if (!PropertiesFileCheck.FILE.equals(resource.getFilename())) {
      return super.load(name, resource, encoding);
    }
    try (InputStream in = resource.getInputStream()) {
      String text = TopicFile.read(PropertiesFileCheck.FILE, in);
      return super.load(name, withText(PropertiesFileCheck.rename(text)), StandardCharsets.UTF_8);
    } catch (StartupException | IllegalStateException e) {
      // Ignore the malformed file here. SettingsCheck reports it later, with all other mistakes.
      return List.of();
    }
  }

  private static Resource withText(String text) {
    return new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)) {
      @Override
      public String getFilename() {
        return PropertiesFileCheck.FILE;
      }
    };
  }
}
