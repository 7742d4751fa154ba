package io.twinbox.call.request;

import java.util.Map;
import org.apache.camel.impl.engine.DefaultHeadersMapFactory;
import org.apache.camel.util.CaseInsensitiveMap;

/** Creates header maps that abort the call when any expression reads a {@link Credential}. */
final class GuardedHeaders extends DefaultHeadersMapFactory {

  private static final class Headers extends CaseInsensitiveMap {

    Headers(Map<String, Object> headers) {
      super(headers);
    }

    @Override
    public Object get(Object name) {
      Object value = super.get(name);
      if (value instanceof Credential credential) {
        credential.refuseAsData();
      }
      return value;
    }
  }

  @Override
  public Map<String, Object> newMap() {
    return newMap(Map.of());
  }

  @Override
  public Map<String, Object> newMap(Map<String, Object> headers) {
    return new Headers(headers);
  }

  @Override
  public boolean isInstanceOf(Map<String, Object> headers) {
    return headers instanceof Headers;
  }
}
