package io.twinbox.faults;

/** A test event. Its ordering key is the customer, or empty if the customer ends with "*". */
record Event(int number, String customer) {

  String orderingKey() {
    return customer.endsWith("*") ? "" : customer;
  }
}
