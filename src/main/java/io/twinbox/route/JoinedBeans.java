package io.twinbox.route;

import io.twinbox.database.JoinedDataSource;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.camel.spi.BeanRepository;

/** Wraps Camel's bean registry, so every lookup of the database gets a {@link JoinedDataSource}. */
record JoinedBeans(BeanRepository beans, JoinedDataSource database) implements BeanRepository {

  @SuppressWarnings("ReferenceEquality")
  private <T> T joined(T bean, Class<T> type) {
    if (bean != database.getTargetDataSource()) {
      return bean;
    }
    return type.isInstance(database) ? type.cast(database) : null;
  }

  @Override
  public Object lookupByName(String name) {
    return joined(beans.lookupByName(name), Object.class);
  }

  @Override
  public <T> T lookupByNameAndType(String name, Class<T> type) {
    return joined(beans.lookupByNameAndType(name, type), type);
  }

  @Override
  public <T> T findSingleByType(Class<T> type) {
    return joined(beans.findSingleByType(type), type);
  }

  @Override
  public <T> Map<String, T> findByTypeWithName(Class<T> type) {
    Map<String, T> found = new LinkedHashMap<>();
    // Use compute() rather than put(), to leave out beans for which joined() returns null.
    beans
        .findByTypeWithName(type)
        .forEach((name, bean) -> found.compute(name, (n, b) -> joined(bean, type)));
    return found;
  }

  @Override
  public <T> Set<T> findByType(Class<T> type) {
    return new LinkedHashSet<>(findByTypeWithName(type).values());
  }
}
