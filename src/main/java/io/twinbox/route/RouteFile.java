package io.twinbox.route;

import com.google.common.collect.ImmutableSortedSet;

/** A consumer's two main route files, each with its entry URI and its allowed Camel components. */
enum RouteFile {
  /** The handler, which applies a message in the transaction that writes its key to the inbox. */
  HANDLE(
      "handle.camel.yaml",
      "direct:handle",
      true,
      "bean class dataformat direct jdbc language log micrometer sql validator xslt"),

  /** The route that calls an external service. It may run twice, so it must not write tables. */
  CALL(
      "call.camel.yaml",
      "direct:call",
      false,
      "bean class dataformat direct http https language log micrometer sql validator xslt");

  final String fileName;
  final String entry;
  final boolean inTransaction;
  final ImmutableSortedSet<String> components;

  RouteFile(String fileName, String entry, boolean inTransaction, String components) {
    this.fileName = fileName;
    this.entry = entry;
    this.inTransaction = inTransaction;
    this.components = words(components);
  }

  static ImmutableSortedSet<String> words(String text) {
    return ImmutableSortedSet.copyOf(text.strip().split("\\s+"));
  }
}
