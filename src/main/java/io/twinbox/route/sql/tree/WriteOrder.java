package io.twinbox.route.sql.tree;

import io.twinbox.route.sql.tree.Catalog.Routine;
import io.twinbox.route.sql.tree.Effects.Access;
import io.twinbox.route.sql.tree.Effects.Action;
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
        } else if (hasWritten
            && (access.action().reads() ? !isWrittenBack(access, effects) : mayMissRows(access))) {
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
        && !hasOnlyKey(access);
  }

  private static boolean hasOnlyKey(Access access) {
    return access.search() != null
        && access.searchesByKey()
        && access.table().uniqueKeys().contains(access.search().filters());
  }

  /** Returns whether the function goes on to update the row, which fails if it has changed. */
  private static boolean isWrittenBack(Access read, Effects function) {
    return hasOnlyKey(read)
        && function.accesses.stream()
            .filter(it -> it.action() == Action.UPDATE && it.table().equals(read.table()))
            .filter(it -> hasOnlyKey(it) && it.search().filters().equals(read.search().filters()))
            .anyMatch(update ->
                read.search().fixed().entrySet().stream()
                    .allMatch(key ->
                        Variables.isRepeated(
                            key.getValue().words,
                            update.search().fixed().get(key.getKey()).words,
                            true)));
  }
}
