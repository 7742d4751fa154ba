package io.twinbox.pubsub;

import io.twinbox.errors.Causes;
import java.util.regex.Pattern;

/** Describes an error from Pub/Sub, and what to do about it, in one line. */
public final class PubSubErrors {

  /** Matches a denial due to a missing IAM role, not to a disabled API, billing or a perimeter. */
  private static final Pattern LACKS_ROLE =
      Pattern.compile("PERMISSION_DENIED(: .*(?i:authorized|permission).*)?", Pattern.DOTALL);

  private PubSubErrors() {}

  public static String explain(Throwable failure, String role) {
    String answer = Causes.describe(failure).strip();
    return answer + (answer.matches(".*[.!?]") ? "" : ".") + advice(answer, role);
  }

  private static String advice(String answer, String role) {
    if (LACKS_ROLE.matcher(answer).matches()) {
      return " Grant %s to this process's service account.".formatted(role);
    }
    if (answer.contains("regional")) {
      return " Set PUBSUB_ENDPOINT, for example to europe-west4-pubsub.googleapis.com:443.";
    }
    if (answer.startsWith("NOT_FOUND")) {
      return " Create it, or correct its name.";
    }
    return "";
  }
}
