package io.twinbox.route.sql.tree;

import com.google.common.collect.Sets;
import io.twinbox.route.sql.tree.Catalog.Routine;
import io.twinbox.route.sql.tree.Catalog.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a statement or a function reads, writes, locks and calls. */
final class Effects {

  enum Action {
    READ(0),
    /** A read that does not look like one: by a policy, a rule, or a condition on the time. */
    IMPLIED_READ(0),
    /** A read that keeps others from changing or locking its rows. */
    LOCK(0),
    INSERT(4),
    INSERT_OR_SKIP(4),
    INSERT_OR_UPDATE(4 | 16),
    UPDATE(16),
    DELETE(8);

    /** The events on which triggers fire, as the bits of pg_trigger.tgtype. */
    final int events;

    Action(int events) {
      this.events = events;
    }

    boolean reads() {
      return this == READ || this == IMPLIED_READ;
    }

    boolean inserts() {
      return (events & INSERT.events) != 0;
    }

    boolean changesRows() {
      return (events & ~INSERT.events) != 0;
    }

    boolean writes() {
      return events != 0;
    }
  }

  /**
   * How a statement finds the rows that it locks, updates or deletes.
   *
   * @param filters the numbers of the columns on which that depends
   * @param fixed those of them that have to equal a given value, with that value
   */
  record Search(Set<Integer> filters, Map<Integer, Value> fixed) {}

  /**
   * One use of a table.
   *
   * @param search null for an insert, and for a read that has a tree
   * @param columns the numbers of the columns that it updates or reads, or {@link #ANY_COLUMN}
   * @param inserted the values of a new row's columns, as far as they are known
   */
  record Access(
      Action action,
      Table table,
      Search search,
      Set<Integer> columns,
      Map<Integer, Value> inserted) {

    static final Set<Integer> ANY_COLUMN = Set.of(0);

    Access {
      if (action.writes() && !columns.isEmpty() && !columns.equals(ANY_COLUMN)) {
        columns = Sets.union(columns, table.derivedColumns());
      }
    }

    static Access impliedRead(Table table) {
      return new Access(Action.IMPLIED_READ, table, null, Set.of(), Map.of());
    }

    boolean searchesByKey() {
      return table.uniqueKeys().stream().anyMatch(search.fixed().keySet()::containsAll);
    }

    /** Returns the columns that it reads, apart from keys, which only say which row is meant. */
    Set<Integer> valuesRead() {
      return IntStream.rangeClosed(1, table.columns().size())
          .filter(it -> columns.contains(it) || columns.containsAll(ANY_COLUMN))
          .filter(it -> table.uniqueKeys().stream().noneMatch(key -> key.contains(it)))
          .boxed()
          .collect(Collectors.toSet());
    }

    boolean updatesAnyOf(Set<Integer> others) {
      return (action == Action.UPDATE || action == Action.INSERT_OR_UPDATE)
          && (columns.equals(ANY_COLUMN)
              ? !others.isEmpty()
              : !Collections.disjoint(columns, others));
    }
  }

  /** Among the consequences of a write, the moment of that write itself. */
  static final Object WRITE = new Object();

  final List<Access> accesses = new ArrayList<>();
  final Set<Routine> calls = new LinkedHashSet<>();

  /** The accesses and calls, in the order in which they happen. */
  final List<Object> inOrder = new ArrayList<>();

  /** The names that hold the current time, including a function's variables. */
  final Set<String> times = new HashSet<>(Variables.TIMES);

  /** Whether it catches an error that a conflict can cause, and might go on with old data. */
  boolean catchesConflicts;

  /** Whether it asks for a lock, in contrast to the locks that every write takes. */
  boolean takesLock;

  /** Whether it may lock a whole table against readers, as TRUNCATE does. */
  boolean excludesReaders;

  /** Whether it runs code that cannot be read in advance, such as a string that it has built. */
  boolean isOpaque;

  /**
   * Whether it sends a notification, or calls a user's function that PostgreSQL allows to write.
   */
  boolean callsVolatile;

  void call(Routine routine) {
    callsVolatile |= routine.isBuiltIn() ? routine.name().equals("pg_notify") : !routine.isStable();
    if (routine.isBuiltIn()) {
      takesLock |= routine.name().contains("advisory") && !routine.name().contains("unlock");
    } else {
      calls.add(routine);
      inOrder.add(routine);
    }
  }

  void add(Access access) {
    accesses.add(access);
    inOrder.add(access);
  }
}
