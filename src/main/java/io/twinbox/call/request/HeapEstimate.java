package io.twinbox.call.request;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;

/** Estimates how much heap the routes need to work with a payload or a response. */
public final class HeapEstimate {

  /** Heap bytes needed per byte of text, as decoding, parsing and SQL binding each make copies. */
  public static final int COPIES = 8;

  /** A parsed document needs at most this many times the memory of its text. */
  public static final int MAX_GROWTH = 40;

  private static final JsonFactory JSON = new JsonFactory();

  private HeapEstimate() {}

  public static long ofPayload(ByteString payload) {
    return (long) payload.size() * COPIES + parsedSize(payload, 1);
  }

  /** Counts a parsed response twice, because it is copied when it is turned into JSON again. */
  static long ofResponse(ByteString response) {
    return (long) response.size() * COPIES + parsedSize(response, 2);
  }

  /** Estimates the heap for a parsed JSON document's maps, lists and values, without their text. */
  private static long parsedSize(ByteString payload, int copies) {
    long bytes = 0;
    try (JsonParser json = JSON.createParser(payload.newInput())) {
      JsonToken previous = null;
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        bytes +=
            switch (token) {
              case START_OBJECT -> 60;
              case FIELD_NAME -> previous == JsonToken.START_OBJECT ? 120 : 45;
              case START_ARRAY -> 84;
              case END_ARRAY -> previous == JsonToken.START_ARRAY ? -56 : 0;
              case VALUE_STRING, VALUE_NUMBER_FLOAT -> 44;
              case VALUE_NUMBER_INT -> json.getTextLength() > 2 ? 20 : 4;
              default -> 0;
            };
        previous = token;
      }
      return bytes * copies;
    } catch (IOException e) {
      // The payload is not JSON, so estimate from its size.
      return Math.max(bytes, payload.size() * (long) COPIES);
    }
  }
}
