package io.twinbox.handler.camel;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.camel.component.jackson.JacksonDataFormat;
import org.apache.camel.spi.annotations.Dataformat;

/**
 * Camel's JSON format, which keeps decimals exact whatever options a step has.
 *
 * <p>Camel finds it by the file {@code META-INF/services/org/apache/camel/dataformat/jackson}.
 */
@Dataformat("jackson")
public final class ExactJson extends JacksonDataFormat {

  /** Jackson would silently drop all but the first of several objects. */
  @Override
  protected ObjectMapper createNewObjectMapper() {
    return super.createNewObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }

  @Override
  protected void doStart() throws Exception {
    super.doStart();
    // A copy, because the step may name a mapper that others use too.
    setObjectMapper(
        getObjectMapper().copy().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS));
  }
}
