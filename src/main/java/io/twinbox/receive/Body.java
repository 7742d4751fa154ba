package io.twinbox.receive;

import io.twinbox.receive.Refusal.Reason;
import jakarta.servlet.http.HttpServletRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Semaphore;

/** Reads a request's body, within limits that a stranger's requests cannot exceed. */
final class Body implements AutoCloseable {

  static final int MAX_BYTES = 4_000_000;

  /** A usual webhook is smaller, so large requests cannot keep it out. */
  private static final int OWN_BYTES = 32_768;

  /** What all requests in this process may hold beyond their own bytes. */
  private static final Semaphore SHARED_BYTES = new Semaphore(4 * MAX_BYTES);

  private int borrowed;

  /** Takes memory only as bytes arrive, because a request may announce what it never sends. */
  byte[] read(HttpServletRequest request) throws Refusal {
    if (request.getContentLengthLong() > MAX_BYTES) {
      throw new Refusal(Reason.TOO_LARGE);
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] chunk = new byte[8_192];
    try {
      InputStream in = request.getInputStream();
      for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
        makeRoom(body.size() + length);
        body.write(chunk, 0, length);
      }
    } catch (IOException _) {
      throw new Refusal(Reason.INCOMPLETE);
    }
    return body.toByteArray();
  }

  private void makeRoom(int size) throws Refusal {
    if (size > MAX_BYTES) {
      throw new Refusal(Reason.TOO_LARGE);
    }
    int more = Math.max(0, size - OWN_BYTES - borrowed);
    if (!SHARED_BYTES.tryAcquire(more)) {
      throw new Refusal(Reason.BUSY);
    }
    borrowed += more;
  }

  @Override
  public void close() {
    SHARED_BYTES.release(borrowed);
  }
}
