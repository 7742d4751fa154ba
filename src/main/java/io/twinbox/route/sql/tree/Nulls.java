package io.twinbox.route.sql.tree;

/** Where a value is null, from the fewest nulls to the most. */
public enum Nulls {
  NONE,
  /** It is an array with a null element. */
  IN_LIST,
  SOME_ROWS,
  ALL_ROWS
}
