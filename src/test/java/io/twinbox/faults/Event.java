package io.twinbox.faults;

/** A test event. The customer is its ordering key, unless the customer's name ends with a star. */
record Event(int number, String customer) {

  String orderingKey() {
    return customer.endsWith("*") ? "" : customer;
  }
}
