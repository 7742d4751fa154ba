package io.twinbox.local;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Receives trace spans over OTLP/HTTP, and decodes them by the field numbers in trace.proto. */
public final class LocalCollector implements AutoCloseable {

  public record Span(
      String trace,
      String id,
      String parent,
      String name,
      boolean error,
      Map<String, String> tags) {

    public String traceparent() {
      return "00-%s-%s-01".formatted(trace, id);
    }
  }

  private final List<ByteString> requests = new CopyOnWriteArrayList<>();
  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

  public LocalCollector() throws IOException {
    server.createContext(
        "/v1/traces",
        http -> {
          try (http) {
            requests.add(ByteString.readFrom(http.getRequestBody()));
            http.sendResponseHeaders(200, -1);
          }
        });
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns all received bytes as text, so that a test can assert that a value was not leaked. */
  public String text() {
    return ByteString.copyFrom(requests).toStringUtf8();
  }

  /** Returns the received spans in the order in which they ended. */
  public List<Span> spans() {
    return requests.stream()
        .flatMap(request -> field(request, 1, 2, 2))
        .map(LocalCollector::span)
        .toList();
  }

  private static Span span(ByteString span) {
    Map<String, String> tags = new HashMap<>();
    field(span, 9)
        .forEach(tag -> tags.put(first(tag, 1).toStringUtf8(), first(tag, 2, 1).toStringUtf8()));
    return new Span(
        hex(first(span, 1)),
        hex(first(span, 2)),
        hex(first(span, 4)),
        first(span, 5).toStringUtf8(),
        parse(first(span, 15)).getField(3).getVarintList().contains(2L),
        tags);
  }

  private static String hex(ByteString id) {
    return HexFormat.of().formatHex(id.toByteArray());
  }

  private static ByteString first(ByteString message, int... path) {
    return field(message, path).findFirst().orElse(ByteString.EMPTY);
  }

  private static Stream<ByteString> field(ByteString message, int... path) {
    Stream<ByteString> found = Stream.of(message);
    for (int number : path) {
      found =
          found.flatMap(outer -> parse(outer).getField(number).getLengthDelimitedList().stream());
    }
    return found;
  }

  private static UnknownFieldSet parse(ByteString message) {
    try {
      return UnknownFieldSet.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
