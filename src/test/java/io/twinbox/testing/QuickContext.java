package io.twinbox.testing;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.io.Resource;
import org.springframework.core.type.classreading.CachingMetadataReaderFactory;
import org.springframework.core.type.classreading.MetadataReader;

/** A Spring context that starts faster by sharing class metadata with the JVM's other contexts. */
final class QuickContext extends AnnotationConfigApplicationContext {

  private static final Map<Resource, MetadataReader> CLASS_FILES =
      new ConcurrentHashMap<>() {
        @Override
        public void clear() {
          // Ignore Spring's request to clear the cache, so that later contexts can reuse it.
        }
      };

  QuickContext() {
    // Register the shared cache under this bean name, so that Spring Boot does not add its own.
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
