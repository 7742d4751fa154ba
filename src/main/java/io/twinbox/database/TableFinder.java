package io.twinbox.database;

import java.util.List;

/** Lets {@link NameCheck} use the parser of produce, which this package must not import. */
public interface TableFinder {

  /** Returns the tables that a query reads, each as dataset.table. */
  List<String> tablesIn(String query);
}
