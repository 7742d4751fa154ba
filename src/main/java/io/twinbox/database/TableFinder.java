package io.twinbox.database;

import java.util.List;

/** Lets {@link NameCheck} find a query's tables without depending on the SQL parser's package. */
public interface TableFinder {

  /** Returns the tables that a query reads, each as dataset.table. */
  List<String> tablesIn(String query);
}
