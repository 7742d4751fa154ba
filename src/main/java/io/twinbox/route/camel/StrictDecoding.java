package io.twinbox.route.camel;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.apache.camel.Processor;
import org.apache.camel.support.ExchangeHelper;

/** Decodes bytes to text and rejects invalid bytes, which Camel would replace with U+FFFD. */
public final class StrictDecoding {

  private StrictDecoding() {}

  /** Makes a convertBodyTo step fail on invalid bytes. A null charset means the exchange's. */
  public static Processor wrap(Processor step, String charsetName) {
    Charset charset = charsetName == null ? null : Charset.forName(charsetName);
    return WatchedStep.before(
        step,
        exchange -> {
          if (exchange.getMessage().getBody() instanceof byte[] bytes) {
            decode(
                bytes, charset == null ? ExchangeHelper.getCharset(exchange) : charset, "The body");
          }
        });
  }

  public static String decode(byte[] bytes, Charset charset, String what) {
    try {
      return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      // Do not attach `e` as the cause. Error reports would show its message instead of this one,
      // which tells the user what to do.
      throw new IllegalArgumentException(
          "%s is not valid %s. Name its encoding in `convertBodyTo`, as in `charset: ISO-8859-1`"
              .formatted(what, charset));
    }
  }
}
