package io.twinbox.camel;

import io.twinbox.camel.Piece.Derived;
import io.twinbox.camel.Piece.Own;
import java.io.StringReader;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Keeps a value within its element, attribute or CDATA section. One that is well-formed stays as it
 * is, because an event may supply a part of the document.
 */
final class Xml {

  private final StringBuilder written = new StringBuilder();
  private final StringBuilder outline = new StringBuilder();

  private Xml() {}

  static String write(Text text) {
    Xml xml = new Xml();
    text.pieces().forEach(xml::add);
    return xml.written.toString();
  }

  private void add(Piece piece) {
    if (piece instanceof Text text && text.fullOutline().contains("<") && !inCdata()) {
      text.pieces().forEach(this::add);
    } else if (piece instanceof Own || outline.isEmpty()) {
      String text = piece instanceof Derived derived ? derived.in(Xml::write).raw() : piece.raw();
      written.append(text);
      outline.append(piece instanceof Own ? text : "_");
    } else {
      written.append(escape(piece.raw()));
      outline.append('_');
    }
  }

  private boolean inCdata() {
    return outline.lastIndexOf("<![CDATA[") > outline.lastIndexOf("]]>");
  }

  private String escape(String value) {
    if (inCdata()) {
      // The next value could complete the end of the section.
      return value.replace("]]>", "]]]]><![CDATA[>").replaceAll("]\\z", "]]]><![CDATA[");
    }
    boolean inTag = outline.lastIndexOf("<") > outline.lastIndexOf(">");
    String text =
        isWellFormed(inTag ? "<a b=\"%s\"/>" : "<a>%s</a>", inTag ? value.replace('"', '_') : value)
            ? value
            : value.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    if (!inTag) {
      return text;
    }
    return outline.lastIndexOf("\"") > outline.lastIndexOf("'")
        ? text.replace("\"", "&quot;")
        : text.replace("'", "&apos;");
  }

  private static boolean isWellFormed(String around, String value) {
    XMLInputFactory parsers = XMLInputFactory.newDefaultFactory();
    parsers.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
    try {
      XMLStreamReader parser =
          parsers.createXMLStreamReader(new StringReader(around.formatted(value)));
      while (parser.hasNext()) {
        parser.next();
      }
      return true;
    } catch (XMLStreamException e) {
      return false;
    }
  }
}
