package io.twinbox.faults;

/** A customer's events are ordered by their numbers, unless its name ends with a star. */
record Event(int number, String customer) {

  String orderingKey() {
    return customer.endsWith("*") ? "" : customer;
  }
}
