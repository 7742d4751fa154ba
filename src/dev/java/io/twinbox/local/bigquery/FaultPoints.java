package io.twinbox.local.bigquery;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;

/** The points at which the local BigQuery can be made to fail. By default, it never does. */
public class FaultPoints {

  /** The calls that it answers. */
  public enum Call {
    INSERT_JOB,
    GET_JOB,
    CANCEL_JOB,
    QUERY,
    QUERY_RESULTS,
    TABLE_DATA
  }

  volatile Duration queryDuration = Duration.ZERO;
  volatile int pageRows = Integer.MAX_VALUE;
  volatile boolean bytesHidden;
  volatile boolean rowsHidden;

  /** Throws if the call fails. Returns whether the connection is closed during the response. */
  boolean take(Call call) {
    return false;
  }

  ApiError takeJobError() {
    return null;
  }

  void chargeRows(int rows) {}

  String returned(String value) {
    return value;
  }

  JsonNode edited(JsonNode response) {
    return response;
  }
}
