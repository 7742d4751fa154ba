package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.camel.support.GZIPHelper;
import org.apache.hc.client5.http.classic.ExecChain;
import org.apache.hc.core5.concurrent.Cancellable;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.BasicHttpEntity;
import org.apache.hc.core5.util.Timeout;
import org.springframework.http.HttpHeaders;
import org.springframework.util.unit.DataSize;

/** Sends one request, and reads its response within a deadline and a size limit. */
final class Transfer {

  private final ExecChain.Scope scope;
  private final DataSize limit;
  private final LongConsumer reserveHeap;
  private final Timeout timeout;
  private CompletableFuture<Boolean> deadline;
  private long deadlineNanos;
  private ByteString body = ByteString.EMPTY;
  private String excess;
  boolean mayBeDamaged;

  Transfer(ExecChain.Scope scope, DataSize limit, LongConsumer reserveHeap) {
    this.scope = scope;
    this.limit = limit;
    this.reserveHeap = reserveHeap;
    this.timeout = scope.clientContext.getRequestConfigOrDefault().getResponseTimeout();
  }

  /** Returns the response's text, or only its beginning if it is too large. */
  String text() {
    return body.toString(UTF_8);
  }

  /** Returns which limit the response has exceeded, or null. */
  String excess() {
    return excess;
  }

  ClassicHttpResponse send(ClassicHttpRequest request, ExecChain chain)
      throws IOException, HttpException {
    startDeadline(Timeout.isPositive(timeout) ? timeout.toNanoseconds() : 0);
    try {
      ClassicHttpResponse response = chain.proceed(request, scope);
      HttpEntity entity = response.getEntity();
      if (entity != null) {
        read(entity);
        ContentType type = ContentType.parseLenient(entity.getContentType());
        if (ResponseText.isText(type)) {
          mayBeDamaged = !body.isValidUtf8();
          body = ResponseText.toUtf8(body, type);
          if (type != null
              && type.getParameter("charset") != null
              && !UTF_8.equals(type.getCharset())) {
            type = type.withCharset(UTF_8);
            response.setHeader(HttpHeaders.CONTENT_TYPE, type);
          }
        }
        response.setEntity(new BasicHttpEntity(body.newInput(), body.size(), type));
      }
      return response;
    } catch (IOException | IllegalStateException e) {
      scope.execRuntime.discardEndpoint();
      if (deadline.isCompletedExceptionally()) {
        throw new SocketTimeoutException(
            "The request timed out after %d ms".formatted(timeout.toMilliseconds()));
      }
      throw e;
    } finally {
      deadline.complete(true);
    }
  }

  /** Enforces a total deadline, because the client's timeout restarts with each byte received. */
  private void startDeadline(long nanos) {
    deadline = new CompletableFuture<>();
    deadlineNanos = System.nanoTime() + nanos;
    if (Timeout.isPositive(timeout)) {
      var _ =
          deadline
              .orTimeout(nanos, TimeUnit.NANOSECONDS)
              .exceptionally(late -> ((Cancellable) scope.originalRequest).cancel());
    }
  }

  private void read(HttpEntity entity) throws IOException {
    // Decompress here whatever the client has left to Camel, which would do so without a limit.
    InputStream in = GZIPHelper.uncompressGzip(entity.getContentEncoding(), entity.getContent());
    for (byte[] part = in.readNBytes(ResponseMemory.SMALL); part.length > 0; ) {
      body = body.concat(ByteString.copyFrom(part));
      long size = Math.max(body.size(), entity.getContentLength());
      if (size > limit.toBytes() || size * HeapEstimate.COPIES > ResponseMemory.MAX_BYTES) {
        giveUp(size);
        return;
      } else if (body.size() > ResponseMemory.SMALL) {
        reserve(part.length);
      }
      part = in.readNBytes(ResponseMemory.SMALL);
    }
    in.close();
    long needed = body.size() > ResponseMemory.SMALL ? HeapEstimate.ofResponse(body) : 0;
    if (needed > ResponseMemory.MAX_BYTES) {
      giveUp(body.size());
    } else if (needed > 0) {
      reserve(needed - body.size());
    }
  }

  /** Stops the clock while it waits, because the service is not to blame for that time. */
  private void reserve(long bytes) {
    long left = deadlineNanos - System.nanoTime();
    if (deadline.complete(true)) {
      reserveHeap.accept(bytes);
      startDeadline(left);
    }
  }

  private void giveUp(long size) {
    // Close the connection. Closing the stream would first read the rest of the response.
    scope.execRuntime.discardEndpoint();
    body = body.substring(0, Math.min(body.size(), ResponseMemory.SMALL));
    excess =
        size > limit.toBytes()
            ? "is larger than twinbox.consume.max-response-size allows (%d KB)"
                .formatted(limit.toKilobytes())
            : "needs more than half of the heap, which the container's memory or -Xmx limits";
  }
}
