package io.twinbox.call;

import io.twinbox.call.walk.Request;
import io.twinbox.call.walk.Symbols;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.camel.util.StringHelper;

/**
 * Finds the fixed suffix, such as "-charge", that a route appends to the idempotency key. The
 * command {@code call-settle} needs it to recognise calls in a CSV export from the external
 * service, where the keys include the suffix.
 */
final class KeySuffix {

  private KeySuffix() {}

  /**
   * Returns the fixed text that the route appends to idempotency keys, or null if it is unknown.
   * Also returns null if the call may send several requests, because one row of the export would
   * then not prove that the whole call was made.
   */
  static String of(List<Request> requests) {
    Set<String> keys = new HashSet<>();
    for (Request request : requests) {
      if (request.way().previous() != null) {
        return null;
      }
      keys.addAll(request.keys());
      // The service may take its key from a field of which Twinbox does not know the name.
      if (request.keys().contains(Symbols.EVENT)
          && (request.url() + request.body()).contains(Symbols.OF_EVENT)) {
        keys.add(request.body());
      }
    }
    String suffix =
        keys.size() == 1 ? StringHelper.after(keys.iterator().next(), Symbols.EVENT) : null;
    return suffix == null
            || suffix.contains(Symbols.OF_MESSAGE)
            || !keys.contains(Symbols.EVENT + suffix)
        ? null
        : suffix;
  }
}
