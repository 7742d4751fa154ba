package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.expression.Xml;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.UnsupportedEncodingException;
import java.net.URLEncoder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.List;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.XmlStreamReader;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;

/** Converts a response to UTF-8 without a byte order mark, which every step and handler reads. */
public final class ResponseText {
  /** Replaces an invalid byte. Unlike U+FFFD, this noncharacter is never a part of a valid text. */
  static final String INVALID = "\uFDE2";

  private static final String ENCODED_INVALID = URLEncoder.encode(INVALID, UTF_8);

  private ResponseText() {}

  /** Fails a step that would use a damaged response. The call itself has succeeded. */
  public static void requireIntact(Object response) {
    if (response instanceof String text
        && (text.contains(INVALID) || text.contains(ENCODED_INVALID))) {
      throw new RetryException(
          Retry.NEVER,
          "A response has bytes that are invalid in its charset, so its text would be used with wrong letters. The service has received the request. Ask it to name its charset, and run call-answer with the right text");
    }
  }

  static void requireIntact(ClassicHttpRequest request) throws IOException {
    HttpEntity body = request.getEntity();
    requireIntact(
        request.getPath()
            + List.of(request.getHeaders())
            + (body == null ? "" : new String(EntityUtils.toByteArray(body), UTF_8)));
  }

  static String decode(ByteString bytes, Charset charset) {
    try {
      return charset
          .newDecoder()
          .onMalformedInput(CodingErrorAction.REPLACE)
          .onUnmappableCharacter(CodingErrorAction.REPLACE)
          .replaceWith(INVALID)
          .decode(bytes.asReadOnlyByteBuffer())
          .toString();
    } catch (CharacterCodingException e) {
      throw new UncheckedIOException(e);
    }
  }

  static boolean isText(ContentType type) {
    return type == null || type.getMimeType().matches("(?i)text/.*|.*(json|xml|urlencoded)");
  }

  /** The byte order mark decides, then the header's charset, then an XML declaration (RFC 7303). */
  static ByteString toUtf8(ByteString body, ContentType type) throws IOException {
    BOMInputStream in =
        BOMInputStream.builder()
            .setInputStream(body.newInput())
            .setByteOrderMarks(
                ByteOrderMark.UTF_8,
                ByteOrderMark.UTF_16LE,
                ByteOrderMark.UTF_16BE,
                ByteOrderMark.UTF_32LE,
                ByteOrderMark.UTF_32BE)
            .get();
    ByteString bytes = body.substring(in.hasBOM() ? in.getBOM().length() : 0);
    Charset named =
        in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : ContentType.getCharset(type, null);
    Charset charset;
    try {
      charset =
          named != null
              ? named
              : Charset.forName(XmlStreamReader.builder().setInputStream(in).get().getEncoding());
    } catch (UnsupportedEncodingException e) {
      // The request has succeeded. A failure here would count as a lost response, and repeat it.
      return bytes;
    }
    boolean hasDeclaration = bytes.startsWith(ByteString.copyFromUtf8("<?xml"));
    // .NET declares UTF-16 in documents that it then sends in UTF-8.
    charset = hasDeclaration && charset.name().startsWith("UTF") ? UTF_8 : charset;
    // A response without a Content-Type may be binary.
    return charset.equals(UTF_8) && !hasDeclaration && (type == null || bytes.isValidUtf8())
        ? bytes
        : ByteString.copyFromUtf8(
            Xml.DECLARATION
                .matcher(decode(bytes, charset))
                .replaceFirst(
                    it -> it.group().replaceFirst("(?i)(?<=[\"'])(?!utf-8)[\\w.-]+$", "UTF-8")));
  }
}
