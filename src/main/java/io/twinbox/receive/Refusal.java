package io.twinbox.receive;

import java.util.Locale;

/** Ends a request. It holds nothing of the request, which may be a stranger's. */
final class Refusal extends Exception {

  /** The function twinbox_receive_report and the manual know these reasons by their names. */
  enum Reason {
    NO_SIGNATURE(401),
    WRONG_SIGNATURE(401),
    WRONG_TIME(401),
    NO_KEY(400),
    NO_ATTRIBUTE(400),
    UNUSABLE_VALUE(400),
    INCOMPLETE(408),
    TOO_LARGE(413),
    BUSY(503),
    UNAVAILABLE(503);

    final int status;

    Reason(int status) {
      this.status = status;
    }
  }

  final int status;

  Refusal(Reason reason) {
    super(reason.name().toLowerCase(Locale.ROOT).replace('_', ' '), null, false, false);
    status = reason.status;
  }
}
