package io.twinbox.call.request;

import com.google.common.base.Splitter;
import com.google.common.escape.Escaper;
import com.google.common.escape.Escapers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.camel.Exchange;
import org.apache.camel.Message;
import org.apache.camel.component.http.HttpEndpoint;
import org.apache.camel.util.StringHelper;
import org.apache.hc.core5.net.PercentCodec;

/** Builds a request's query string from all that the route has set. Camel would send only one. */
final class Queries {
  /**
   * Camel leaves these characters as they are, but servers reject them or take them for separators.
   */
  private static final Escaper RESERVED =
      Escapers.builder().addEscape('[', "%5B").addEscape(']', "%5D").addEscape(';', "%3B").build();

  /** Matches a value in RAW(…), which can contain an ampersand. */
  private static final Pattern RAW = Pattern.compile("=RAW(\\(.*?\\)|\\{.*?})(?=&|$)");

  private Queries() {}

  /**
   * Returns the fields of a step's URI that are not options, as written, or null. Camel decodes
   * them twice, and so turns %2B into a space.
   */
  static String asWritten(String uri, HttpEndpoint endpoint) {
    List<String> ofCamel = new ArrayList<>(fields(endpoint.getHttpUri().getRawQuery()));
    List<String> kept = new ArrayList<>();
    for (String field : fields(StringHelper.after(RAW.matcher(uri).replaceAll("=RAW"), "?"))) {
      String own =
          ofCamel.stream()
              .filter(other -> name(other).equals(name(field)))
              .findFirst()
              .orElse(null);
      // Camel removes its options, and changes or drops the names that no option could have.
      if (own == null && name(field).strip().matches("[\\w.-]*")) {
        continue;
      }
      if (own == null && field.endsWith("=RAW")) {
        throw new IllegalArgumentException(
            "Camel drops the field %s. Set it in the header CamelHttpQuery".formatted(name(field)));
      }
      ofCamel.remove(own);
      kept.add(field.endsWith("=RAW") ? own : RESERVED.escape(field));
    }
    return kept.isEmpty() ? null : String.join("&", kept);
  }

  /** If several query strings have a field, the one that Camel prefers supplies its values. */
  static void merge(Message message, String ofEndpoint) {
    List<String> queries =
        Stream.of(
                StringHelper.after(message.getHeader(Exchange.HTTP_URI, String.class), "?"),
                StringHelper.after(message.getHeader(Exchange.HTTP_PATH, String.class), "?"),
                ofEndpoint,
                message.getHeader(Exchange.HTTP_QUERY, String.class),
                message.getHeader(Exchange.HTTP_RAW_QUERY, String.class))
            .filter(Objects::nonNull)
            .toList();
    if (queries.size() > 1 || ofEndpoint != null) {
      List<String> merged = new ArrayList<>();
      for (String query : queries) {
        Set<String> names = fields(query).stream().map(Queries::name).collect(Collectors.toSet());
        merged.removeIf(field -> names.contains(name(field)));
        merged.addAll(fields(query));
      }
      message.setHeader(Exchange.HTTP_RAW_QUERY, String.join("&", merged));
    }
  }

  private static List<String> fields(String query) {
    return Splitter.on('&').omitEmptyStrings().splitToList(Objects.toString(query, ""));
  }

  private static String name(String field) {
    // The decoder takes each character for a byte.
    byte[] name = StringHelper.before(field, "=", field).getBytes(StandardCharsets.UTF_8);
    return PercentCodec.decode(
        new String(name, StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }
}
