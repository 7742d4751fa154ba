package io.twinbox.route.sql.tree;

import io.twinbox.route.sql.tree.Catalog.Table;
import io.twinbox.route.sql.tree.Effects.Access;
import io.twinbox.route.sql.tree.Effects.Action;
import io.twinbox.route.sql.tree.Effects.Search;
import io.twinbox.route.sql.tree.SqlModel.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides how a handler has to run, so that it has the same effect in a backlog as with one message
 * at a time. See "Concurrent messages" in docs/handlers.md.
 */
public final class Concurrency {

  public enum Mode {
    READ_COMMITTED,
    SERIALIZABLE,
    /** At READ COMMITTED, which sees what an application has changed while holding a lock. */
    ONE_AT_A_TIME
  }

  /** A mode, and the reason for it, which can follow the word "because". */
  public record Choice(Mode mode, String reason) {}

  /**
   * One use of a table, and who makes it.
   *
   * @param failsWithoutRow whether the message fails if the search finds no row
   * @param names returns the names of the parameters that a value is made of
   */
  private record Use(
      String who,
      Code code,
      Access access,
      boolean failsWithoutRow,
      Function<Value, Set<String>> names) {

    /** Returns whether this inserts the row that the other searches for by a unique key. */
    boolean insertsRowOf(Use search) {
      Map<Integer, Value> wanted = search.access.search().fixed();
      return table().uniqueKeys().stream()
          .filter(wanted.keySet()::containsAll)
          .anyMatch(key ->
              key.stream()
                  .allMatch(column -> {
                    Value inserted = access.inserted().getOrDefault(column, Value.unknown());
                    String spelling = wanted.get(column).spelling;
                    if (spelling != null || !isDirect()) {
                      // A variable's name means the same only within one function.
                      return code.equals(search.code)
                          && Objects.equals(spelling, inserted.spelling);
                    }
                    Set<String> given = names.apply(inserted);
                    Set<String> searched = search.names.apply(wanted.get(column));
                    return searched.isEmpty() ? given.isEmpty() : given.containsAll(searched);
                  }));
    }

    boolean isDirect() {
      return code.routine() == null;
    }

    Action action() {
      return access.action();
    }

    Table table() {
      return access.table();
    }

    String says(String what) {
      return who + " " + what.formatted(table().name());
    }
  }

  private final List<Use> uses = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private final List<Table> named = new ArrayList<>();
  private boolean takesLock;
  private boolean excludesReaders;

  /**
   * Adds one of the handler's steps. They must come in the order of the route.
   *
   * @param names the names of its parameters, in the order of the model's
   * @param mustChangeRows whether the step fails if one of its updates finds no row
   */
  public void add(
      String place, SqlModel model, List<String> names, boolean mustChangeRows, Catalog catalog) {
    for (Code code : model.reach(catalog)) {
      boolean isDirect = code.routine() == null;
      String who =
          isDirect || code.routine().name().isEmpty()
              ? place
              : "the function %s, which %s runs,".formatted(code.routine().name(), place);
      takesLock |= isDirect && code.effects().takesLock;
      excludesReaders |= code.effects().excludesReaders;
      if (code.effects().isOpaque) {
        addUnknown(who + " has code that may read any table");
      }
      for (Access access : code.effects().accesses) {
        named.add(access.table());
        Use use =
            new Use(
                who,
                code,
                access,
                mustChangeRows && isDirect && access.action() == Action.UPDATE,
                value -> model.namesIn(value, names));
        if (access.table().isView()) {
          addUnknown(use.says("uses the view %s, whose tables are unknown"));
        }
        // A name without a table is a variable, a query in WITH or a temporary table.
        if (access.table().oid() != 0) {
          uses.add(use);
        }
      }
    }
  }

  /** Adds a part of the handler that may read and write anything. */
  public void addUnknown(String description) {
    unknown.add(description);
  }

  public Choice choose() {
    // A snapshot from before a lock would miss what the lock has waited for.
    return uses.stream()
        .filter(use -> use.isDirect() && !takesLock)
        .flatMap(use -> asksForSnapshot(use).stream())
        .map(reason -> new Choice(Mode.SERIALIZABLE, reason))
        .findFirst()
        .or(() ->
            Stream.concat(uses.stream().flatMap(use -> race(use).stream()), unknown.stream())
                .map(reason -> new Choice(Mode.ONE_AT_A_TIME, reason))
                .findFirst())
        .orElse(
            new Choice(
                Mode.READ_COMMITTED, "it reads no row that it can change without locking it"));
  }

  private Optional<String> asksForSnapshot(Use use) {
    if (use.action() == Action.READ) {
      return Optional.of(use.says("reads %s without a lock"));
    }
    return use.access().search() != null
            && any(use, it -> it.isDirect() && it.action() == Action.INSERT)
        ? Optional.of(use.says("searches %s, into which the handler also inserts"))
        : Optional.empty();
  }

  /** Returns how another message could make this use of a table see the wrong rows. */
  private Optional<String> race(Use use) {
    String problem = null;
    Search search = use.access().search();
    if (use.action().reads() && any(use, other -> other.action().writes())) {
      problem =
          "reads %s, which the handler also changes, and no lock is known to cover those rows";
    } else if (search != null && !(use.failsWithoutRow() && use.access().searchesByKey())) {
      // A search locks only the rows that it finds, so it can miss one that is about to match.
      if (any(use, other -> other.action().inserts() && !isSafe(use, other))) {
        problem = "searches %s, into which the handler also inserts, and no lock covers a new row";
      } else if (any(
          use, other -> other.access().updatesAnyOf(search.filters()) && !isSafe(use, other))) {
        problem = "searches %s by a column that the handler also changes";
      }
    }
    return Optional.ofNullable(problem).map(use::says);
  }

  /**
   * Returns whether a search for one row is safe from another message's write. An earlier insert of
   * the same key has waited for that row. And if an update skips the row, that is as if it had come
   * first.
   */
  private boolean isSafe(Use search, Use write) {
    return search.access().searchesByKey()
        && (write.equals(search)
            || (write.action().inserts()
                && isEarlier(write, search)
                && any(
                    search,
                    it ->
                        it.action() == write.action()
                            && isEarlier(it, search)
                            && it.insertsRowOf(search))));
  }

  private boolean isEarlier(Use one, Use other) {
    return uses.indexOf(one) < uses.indexOf(other);
  }

  private boolean any(Use ofTable, Predicate<Use> test) {
    return uses.stream()
        .anyMatch(
            other -> other.table().family().equals(ofTable.table().family()) && test.test(other));
  }

  /**
   * Returns the tables to lock before a message's transaction takes a snapshot, because they would
   * look empty if they were reloaded afterwards. At READ COMMITTED, only a stable function has a
   * snapshot from before its lock.
   */
  public List<String> readTables(Mode mode) {
    // Two messages that share a table would deadlock when both go on to lock it exclusively.
    return excludesReaders
        ? List.of()
        : lockNames(use ->
            mode == Mode.SERIALIZABLE
                ? readsRows(use)
                : !use.isDirect() && use.code().routine().isStable());
  }

  /** Returns whether the handler may read a table that {@link #readTables} cannot lock. */
  public boolean readsOtherTables() {
    return excludesReaders
        || !unknown.isEmpty()
        || uses.stream().anyMatch(use -> readsRows(use) && use.table().lockName() == null);
  }

  private static boolean readsRows(Use use) {
    return use.action().reads() || use.access().search() != null;
  }

  /** Returns the tables in which an application's writes can conflict, and can be locked out. */
  public List<String> contestedTables() {
    return lockNames(use -> use.action() != Action.INSERT && use.table().mayExclude());
  }

  private List<String> lockNames(Predicate<Use> test) {
    return uses.stream()
        .filter(test)
        .map(use -> use.table().lockName())
        .filter(Objects::nonNull)
        .distinct()
        .sorted()
        .toList();
  }

  List<Table> tables() {
    return named;
  }
}
