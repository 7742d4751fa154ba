package io.twinbox.route.sql.tree;

import io.twinbox.route.sql.tree.Catalog.Routine;
import io.twinbox.route.sql.tree.Effects.Access;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Follows a handler's SQL in the order in which it runs, to find a read after a write. That write
 * may have waited for an application's lock, and the read has to see what the application did.
 */
final class WriteOrder {

  private final Set<List<Object>> followed = new HashSet<>();
  private final Set<String> readFirst = new HashSet<>();
  private boolean hasWritten;

  /** The name of a table that is read after a write, or null. */
  String lateRead;

  void follow(Effects effects, Catalog catalog) {
    for (Object step : effects.inOrder) {
      hasWritten |= step.equals(Effects.WRITE);
      if (!followed.add(List.of(step, hasWritten))) {
        continue;
      }
      if (step instanceof Routine routine) {
        follow(SqlModel.effectsOf(routine, catalog), catalog);
        hasWritten |= routine.isTwinbox();
      } else if (step instanceof Access access && access.table().oid() != 0) {
        if (access.action().reads() && !hasWritten) {
          readFirst.add(access.table().family());
        } else if (hasWritten && (access.action().reads() || mayMissRows(access))) {
          lateRead = access.table().name();
        }
        if (access.action().writes()) {
          follow(catalog.consequences(access), catalog);
        }
      }
    }
  }

  /** A search is a read too, unless it only returns to a row, or to a table that was read first. */
  private boolean mayMissRows(Access access) {
    return access.search() != null
        && !readFirst.contains(access.table().family())
        && !(access.searchesByKey()
            && access.table().uniqueKeys().contains(access.search().filters()));
  }
}
