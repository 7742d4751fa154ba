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

/**
 * Decides how a handler has to run, so that it has the same effect in a backlog as with one message
 * at a time. See "Concurrent messages" in docs/handlers.md.
 */
public final class Concurrency {

  public enum Mode {
    READ_COMMITTED,
    SERIALIZABLE,
    /** At READ COMMITTED, which sees what an application has changed while holding a lock. */
    ONE_AT_A_TIME,
    /** Neither level is safe. */
    REFUSED
  }

  /** A mode, and the reason for it, which can follow the word "because". */
  public record Choice(Mode mode, String reason) {}

  /**
   * One use of a table, and who makes it.
   *
   * @param failsWithoutRow whether the message fails if the search finds no row
   * @param mayHaveLock whether this is in a function or trigger, and one of those of its statement
   *     asks for a lock
   */
  private record Use(
      String who,
      Code code,
      Access access,
      boolean failsWithoutRow,
      boolean mayHaveLock,
      RowKeys keys) {

    boolean searchesOneRow() {
      return hasKey(key -> key.stream().allMatch(it -> keys.isSingle(wanted(it))));
    }

    /** Returns whether an earlier statement has inserted the rows that this searches for by key. */
    boolean searchesRowsOf(Use insert) {
      Map<Integer, Value> inserted = insert.access.inserted();
      // A variable means the same only within one function, and one statement has one snapshot.
      return code.equals(insert.code) != isDirect()
          && hasKey(key ->
              key.stream()
                  .allMatch(it ->
                      inserted.containsKey(it)
                          && keys.isAmong(wanted(it), insert.keys, inserted.get(it))));
    }

    private boolean hasKey(Predicate<Set<Integer>> test) {
      return table().uniqueKeys().stream()
          .filter(access.search().fixed().keySet()::containsAll)
          .anyMatch(test);
    }

    private Value wanted(int column) {
      return access.search().fixed().get(column);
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
  private final WriteOrder order = new WriteOrder();
  private boolean stepAsksForLock;
  private boolean excludesReaders;

  /**
   * A function or trigger that asks for a lock, and one that catches a conflict. Each may be null.
   */
  private String locker;

  private String catcher;

  /**
   * Adds one of the handler's steps. They must come in the order of the route.
   *
   * @param names see {@link RowKeys}. That of a list begins with "in:"
   * @param mustChangeRows whether the step fails if one of its updates finds no row
   */
  public void add(
      String place, SqlModel model, List<String> names, boolean mustChangeRows, Catalog catalog) {
    for (Analysis statement : model.statements) {
      order.follow(statement.effects(), catalog);
      add(
          place,
          SqlModel.reach(statement, catalog),
          new RowKeys(model.parameters, names),
          mustChangeRows);
    }
  }

  private void add(String place, List<Code> reached, RowKeys keys, boolean mustChangeRows) {
    boolean locksInside =
        reached.stream().anyMatch(it -> it.routine() != null && it.effects().takesLock);
    for (Code code : reached) {
      boolean isDirect = code.routine() == null;
      String who =
          isDirect || code.routine().name().isEmpty()
              ? place
              : "the function %s, which %s runs,".formatted(code.routine().name(), place);
      stepAsksForLock |= isDirect && code.effects().takesLock;
      locker = !isDirect && code.effects().takesLock ? who : locker;
      catcher = code.effects().catchesConflicts ? who : catcher;
      excludesReaders |= code.effects().excludesReaders;
      if (code.effects().isOpaque) {
        addUnknown(who + " has code that may read any table");
      }
      for (Access access : code.effects().accesses) {
        Use use =
            new Use(
                who,
                code,
                access,
                mustChangeRows && isDirect && access.action() == Action.UPDATE,
                locksInside && !isDirect,
                keys);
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

  /**
   * A serializable transaction misses what it has waited for, and one at READ COMMITTED can
   * overwrite an application's update.
   */
  public Choice choose() {
    Optional<String> read = first(this::asksForSnapshot);
    if (read.isPresent() && locker == null) {
      return new Choice(Mode.SERIALIZABLE, read.get());
    }
    Optional<String> overwrite = read.flatMap(_ -> first(this::mayOverwrite));
    if (overwrite.isPresent()) {
      return new Choice(
          Mode.REFUSED, "%s asks for a lock, but %s".formatted(locker, overwrite.get()));
    }
    Optional<String> race = first(this::race);
    if (race.isEmpty() && unknown.isEmpty()) {
      return new Choice(
          Mode.READ_COMMITTED, "it reads no row that it can change without locking it");
    }
    if (stepAsksForLock || locker != null || !unknown.isEmpty()) {
      return new Choice(Mode.ONE_AT_A_TIME, unknown.isEmpty() ? race.get() : unknown.getFirst());
    }
    if (order.lateRead != null) {
      return new Choice(
          Mode.ONE_AT_A_TIME,
          "%s. It reads %s after a write, which may have waited for your application's lock"
              .formatted(race.get(), order.lateRead));
    }
    return catcher == null
        ? new Choice(Mode.SERIALIZABLE, race.get())
        : new Choice(
            Mode.ONE_AT_A_TIME,
            "%s. And %s catches errors that a conflict can cause".formatted(race.get(), catcher));
  }

  /** Returns whether only the lock of a function or trigger keeps it from being serializable. */
  public boolean readsBesideLock() {
    return locker != null && first(this::asksForSnapshot).isPresent();
  }

  private Optional<String> first(Function<Use, Optional<String>> problem) {
    return uses.stream().flatMap(use -> problem.apply(use).stream()).findFirst();
  }

  /** At SERIALIZABLE, a later write would fail if somebody else had changed the row since. */
  private Optional<String> mayOverwrite(Use read) {
    Set<Integer> values = read.access().valuesRead();
    Predicate<Use> mayRelyOnThem =
        it ->
            it.action().changesRows()
                && !it.code().effects().excludesReaders
                && !(isEarlier(it, read) && (it.isDirect() || read.isDirect()))
                // A function that locks has its own view of the row, but may be handed a value.
                && (!it.mayHaveLock()
                    || it.action() == Action.DELETE
                    || it.access().updatesAnyOf(values));
    return read.action() == Action.READ
            && !read.mayHaveLock()
            && !values.isEmpty()
            && any(read, mayRelyOnThem)
        ? Optional.of(read.says("reads %s without one, before the handler changes that table"))
        : Optional.empty();
  }

  private Optional<String> asksForSnapshot(Use use) {
    if (!use.isDirect() || stepAsksForLock) {
      return Optional.empty();
    }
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
    } else if (search != null && !(use.failsWithoutRow() && use.searchesOneRow())) {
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
   * Returns whether a search by key is safe from another message's write. An earlier insert of the
   * same key has waited for that row. And if an update skips the row, that is as if it had come
   * first.
   */
  private boolean isSafe(Use search, Use write) {
    if (write.equals(search)) {
      return search.searchesOneRow();
    }
    return write.action().inserts()
        && isEarlier(write, search)
        && any(
            search,
            it ->
                it.action() == write.action()
                    && isEarlier(it, search)
                    && search.searchesRowsOf(it));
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
}
