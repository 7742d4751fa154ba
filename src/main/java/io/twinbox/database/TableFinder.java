package io.twinbox.database;

import java.util.List;

/** Gives {@link NameCheck} the SQL parser of the package produce without a dependency on it. */
public interface TableFinder {

  /** Returns the tables that a query reads, each as dataset.table. */
  List<String> tablesIn(String query);
}
