package io.twinbox.operate;

import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.springframework.jmx.export.annotation.AnnotationJmxAttributeSource;
import org.springframework.jmx.export.naming.MetadataNamingStrategy;

/** Adds a folder's path to the names of its MBeans, so that several folders can share a JVM. */
public final class FolderNaming extends MetadataNamingStrategy {

  private final String folder;

  public FolderNaming(String folder) {
    super(new AnnotationJmxAttributeSource());
    this.folder = folder.replaceFirst("^\\./", "");
  }

  @Override
  public ObjectName getObjectName(Object bean, String key) throws MalformedObjectNameException {
    return new ObjectName(super.getObjectName(bean, key) + ",folder=" + quoteIfNeeded(folder));
  }

  static String quoteIfNeeded(String value) {
    return value.matches("[^,=:\"*?\n]+") ? value : ObjectName.quote(value);
  }
}
