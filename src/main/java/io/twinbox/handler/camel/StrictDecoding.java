package io.twinbox.handler.camel;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.apache.camel.AsyncCallback;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.support.ExchangeHelper;
import org.apache.camel.support.processor.DelegateAsyncProcessor;

/** A step that converts the body to a string. Camel would replace invalid bytes with U+FFFD. */
public final class StrictDecoding extends DelegateAsyncProcessor {

  private final Charset charset;

  /**
   * @param charset null for that of the exchange
   */
  public StrictDecoding(Processor step, String charset) {
    super(step);
    this.charset = charset == null ? null : Charset.forName(charset);
  }

  @Override
  public boolean process(Exchange exchange, AsyncCallback callback) {
    try {
      if (exchange.getMessage().getBody() instanceof byte[] bytes) {
        decode(bytes, charset == null ? ExchangeHelper.getCharset(exchange) : charset, "The body");
      }
    } catch (IllegalArgumentException e) {
      exchange.setException(e);
      callback.done(true);
      return true;
    }
    return super.process(exchange, callback);
  }

  public static String decode(byte[] bytes, Charset charset, String what) {
    try {
      return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      // Without the cause, whose message would be shown instead.
      throw new IllegalArgumentException(
          "%s is not valid %s. Name its encoding in `convertBodyTo`, as in `charset: ISO-8859-1`"
              .formatted(what, charset));
    }
  }
}
