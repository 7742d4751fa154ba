package io.twinbox.testing;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.io.Resource;
import org.springframework.core.type.classreading.CachingMetadataReaderFactory;
import org.springframework.core.type.classreading.MetadataReader;

/** A context that shares what Spring has read from class files with all others of this JVM. */
final class QuickContext extends AnnotationConfigApplicationContext {

  private static final Map<Resource, MetadataReader> CLASS_FILES =
      new ConcurrentHashMap<>() {
        @Override
        public void clear() {
          // Spring does this at the end of each start.
        }
      };

  QuickContext() {
    // Spring Boot would register a cache of its own, unless this name is taken.
    registerBean(
        "org.springframework.boot.autoconfigure.internalCachingMetadataReaderFactory",
        CachingMetadataReaderFactory.class,
        () -> new CachingMetadataReaderFactory(this));
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> Map<Resource, T> getResourceCache(Class<T> type) {
    return type == MetadataReader.class
        ? (Map<Resource, T>) CLASS_FILES
        : super.getResourceCache(type);
  }
}
