package io.twinbox.serve;

import java.util.Map;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.core.type.classreading.CachingMetadataReaderFactory;

/** A Spring context that reads no class file which another context has already read. */
public final class QuickContext extends AnnotationConfigApplicationContext {

  private final DefaultResourceLoader classFiles;

  /** Keeps what it reads in the caches of {@code classFiles}, which the caller may clear. */
  public QuickContext(DefaultResourceLoader classFiles) {
    this.classFiles = classFiles;
    super();
    // Under this name, the bean replaces Spring Boot's own cache.
    registerBean(
        "org.springframework.boot.autoconfigure.internalCachingMetadataReaderFactory",
        CachingMetadataReaderFactory.class,
        () -> new CachingMetadataReaderFactory(classFiles));
  }

  @Override
  public <T> Map<Resource, T> getResourceCache(Class<T> type) {
    return classFiles.getResourceCache(type);
  }
}
