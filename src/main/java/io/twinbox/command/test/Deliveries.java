package io.twinbox.command.test;

import com.google.common.collect.Maps;
import io.twinbox.call.request.BodyEncoder;
import io.twinbox.command.test.TestedCall.Request;
import io.twinbox.command.test.TestedCall.Response;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Delivers a test's events to the consumer, and checks the expected HTTP requests and errors. */
final class Deliveries {

  private static final String REJECTED = "the event is rejected: ";
  private static final Pattern LOCATION =
      Pattern.compile(".*?" + REJECTED + "((\\S+ in )?\\S+:\\d+: )*");

  private static final String DUPLICATE =
      "an event was skipped, because another one has the same message key %s (twinbox.consume.key)";

  private final TestFile file;
  private final Map<String, Object> test;
  private final Map<String, Map<String, Object>> sources;
  private final HandlerRunner handler;

  private final List<String> rejections = new ArrayList<>();
  private final List<String> wrongRequests = new ArrayList<>();

  private final Set<String> inbox = new HashSet<>();

  /** Notes about events that were skipped as duplicates. They are shown only if the test fails. */
  final Set<String> duplicates = new LinkedHashSet<>();

  /** Prepares a test. {@code sources} maps each event's id to the YAML node that defines it. */
  Deliveries(
      TestFile file,
      Map<String, Object> test,
      Map<String, Map<String, Object>> sources,
      HandlerRunner handler) {
    this.file = file;
    this.test = test;
    this.sources = sources;
    this.handler = handler;
  }

  /** Delivers the events, and retries rejected ones, which may succeed after others are applied. */
  void deliver(List<Map<String, Object>> events) {
    List<Map<String, Object>> waiting = new ArrayList<>(events);
    do {
      rejections.clear();
      wrongRequests.clear();
    } while (waiting.removeIf(this::isApplied));
    if (events.isEmpty() && test.get("request") != null) {
      wrongRequests.addAll(compare(test.get("request"), List.of()));
    }
  }

  List<String> mistakes() {
    List<String> mistakes = new ArrayList<>(rejections);
    if (test.containsKey("error")) {
      String error = Objects.toString(test.get("error"), "");
      if (error.isBlank()) {
        throw file.mistake(test, "`error` is empty. Write a part of the error that you expect");
      }
      if (!mistakes.removeIf(rejection -> containsError(rejection, error))
          && wrongRequests.isEmpty()) {
        mistakes.add(file.at(test.get("error"), "no event is rejected with this error"));
      }
    }
    mistakes.addAll(wrongRequests);
    return mistakes;
  }

  /**
   * Returns whether the handler's error message contains the text that the test expects. A match
   * that lies entirely within the message's "file:line" prefix does not count.
   */
  private static boolean containsError(String rejection, String error) {
    int location = rejection.length() - LOCATION.matcher(rejection).replaceFirst("").length();
    return rejection.indexOf(error, location - error.length() + 1) >= 0;
  }

  private boolean isApplied(Map<String, Object> event) {
    Map<String, Object> source = sources.get(event.get("id"));
    Object request = source.getOrDefault("request", test.get("request"));
    Object body = source.getOrDefault("response", test.get("response"));
    Object status = source.getOrDefault("response_status", test.get("response_status"));
    Object headers = source.getOrDefault("response_headers", test.get("response_headers"));
    String answer = body == null ? null : Rows.text(body);
    try {
      String key = handler.key(event);
      if (inbox.contains(key)) {
        duplicates.add(file.at(source, DUPLICATE.formatted(key)));
        // A duplicate event causes no HTTP request, so fail if the YAML test lists a `request`
        // under this event.
        if (!source.equals(test) && source.get("request") != null) {
          return !wrongRequests.addAll(compare(request, List.of()));
        }
        return true;
      }
      if (request != null || status != null || headers != null) {
        if (!handler.makesCalls()) {
          throw file.mistake(
              request == null ? source : request,
              "there is no call.camel.yaml that makes a request");
        }
        Response response = response(status, headers, answer);
        List<Request> requests = new ArrayList<>();
        List<String> differences;
        try {
          answer = handler.call(event, response, requests);
        } finally {
          differences = request == null ? List.of() : compare(request, requests);
          wrongRequests.addAll(differences);
        }
        if (!differences.isEmpty()) {
          return false;
        }
      } else if (handler.makesCalls()) {
        answer = handler.responseIfRequested(event, answer);
      }
      handler.apply(event, answer);
      inbox.add(key);
      return true;
    } catch (IllegalStateException e) {
      rejections.add(file.at(source, REJECTED + e.getMessage()));
      return false;
    }
  }

  private Response response(Object status, Object headers, String body) {
    String code = Objects.toString(status, "200");
    if (!code.matches("[2-5]\\d\\d")) {
      throw file.mistake(status, "`response_status` must be a number from 200 to 599");
    }
    return new Response(
        Integer.parseInt(code),
        Maps.transformValues(Maps.filterValues(file.map(headers), Objects::nonNull), Rows::text),
        Objects.toString(body, ""));
  }

  private List<String> compare(Object expected, List<Request> requests) {
    List<?> parts = expected instanceof List<?> list ? list : List.of(expected);
    Set<String> headers = new HashSet<>();
    Set<String> fields = new HashSet<>();
    List<Map<String, String>> wanted = new ArrayList<>();
    for (Object part : parts) {
      Map<String, Object> request =
          new LinkedHashMap<>(file.map(part, "method", "path", "headers", "body", "form"));
      headers.addAll(file.map(request.get("headers")).keySet());
      Map<String, String> form = BodyEncoder.fields(file.map(request.get("form")));
      fields.addAll(form.keySet());
      request.put("form", form);
      wanted.add(request(request));
    }
    return Rows.compare(
        wanted,
        requests.stream().map(request -> request(request.parts(headers, fields))).toList(),
        (row, difference) -> file.at(row < 0 ? expected : parts.get(row), "request" + difference));
  }

  private static Map<String, String> request(Object parts) {
    Map<String, String> request = Rows.parse(Rows.text(parts), "headers");
    // Drop an empty `headers: {}` or `form: {}`, which means that there is nothing to compare.
    request.remove("headers");
    request.remove("form");
    return request;
  }
}
