package io.twinbox.operate;

import java.util.Map;

/**
 * One number in the result of a metric's SQL file.
 *
 * @param labels the other values of its row, in the order of their columns
 * @param value null if the file's statement has failed since the number was read
 */
record Sample(String column, Map<String, String> labels, Double value) {

  /** Returns the consumer that a built-in number is about, or an empty string. */
  String consumer() {
    return labels.getOrDefault("consume".equals(labels.get("part")) ? "name" : "consumer", "");
  }

  Sample unknown() {
    return new Sample(column, labels, null);
  }
}
