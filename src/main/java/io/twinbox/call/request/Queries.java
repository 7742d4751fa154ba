package io.twinbox.call.request;

import com.google.common.base.Splitter;
import com.google.common.escape.Escaper;
import com.google.common.escape.Escapers;
import com.google.common.net.PercentEscaper;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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

  private static final Escaper LETTERS = new PercentEscaper("%", false);

  private Queries() {}

  /**
   * Returns the fields of a step's URI that are not options, as written, or null. Camel decodes
   * them twice, and so turns %2B into a space.
   */
  static String asWritten(String uri, HttpEndpoint endpoint) {
    List<String> ofCamel = new ArrayList<>(fields(endpoint.getHttpUri().getRawQuery()));
    List<String> kept = new ArrayList<>();
    for (String field : fields(StringHelper.after(uri, "?"))) {
      ofCamel.stream()
          .filter(other -> name(other).equals(name(field)))
          .findFirst()
          .ifPresent(other -> {
            ofCamel.remove(other);
            kept.add(field.contains("=RAW") ? other : RESERVED.escape(field));
          });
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
    // The decoder garbles any letter that is not encoded yet. Camel writes a space as +.
    return PercentCodec.decode(
            LETTERS.escape(StringHelper.before(field, "=", field)), StandardCharsets.UTF_8)
        .replace('+', ' ');
  }
}
