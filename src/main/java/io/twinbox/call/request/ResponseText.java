package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.twinbox.expression.Xml;
import java.io.IOException;
import java.io.UnsupportedEncodingException;
import java.nio.charset.Charset;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.XmlStreamReader;
import org.apache.hc.core5.http.ContentType;

/** Converts a response to UTF-8 without a byte order mark, which every step and handler reads. */
final class ResponseText {
  private ResponseText() {}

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
    return charset.equals(UTF_8) && !hasDeclaration
        ? bytes
        : ByteString.copyFromUtf8(
            Xml.DECLARATION
                .matcher(bytes.toString(charset))
                .replaceFirst(
                    it -> it.group().replaceFirst("(?i)(?<=[\"'])(?!utf-8)[\\w.-]+$", "UTF-8")));
  }
}
