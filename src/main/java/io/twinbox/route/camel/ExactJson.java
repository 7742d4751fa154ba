package io.twinbox.route.camel;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.camel.component.jackson.JacksonDataFormat;
import org.apache.camel.spi.annotations.Dataformat;

/**
 * Extends Camel's JSON data format to keep decimals exact, whatever options a step has.
 *
 * <p>The class is registered in {@code META-INF/services/org/apache/camel/dataformat/jackson}.
 */
@Dataformat("jackson")
public final class ExactJson extends JacksonDataFormat {

  /** Rejects input after the first JSON value, which Jackson would otherwise silently drop. */
  @Override
  protected ObjectMapper createNewObjectMapper() {
    return super.createNewObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }

  @Override
  protected void doStart() throws Exception {
    super.doStart();
    // Configure a copy of the ObjectMapper, because other steps may share the original.
    setObjectMapper(
        getObjectMapper().copy().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS));
  }
}
