package io.twinbox.produce;

import com.google.common.collect.Lists;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Iterates over a query result in order while prefetching several pages in parallel, because
 * BigQuery takes longer to return a page than PostgreSQL takes to store it.
 */
final class ReadAhead implements Iterator<ReadAhead.Page> {

  /** How many requests run ahead. This also bounds memory, as a response has at most 10 MB. */
  static final int REQUESTS = 6;

  /** The target page size. Larger pages would exceed PostgreSQL's work_mem and spill to disk. */
  static final long PAGE_BYTES = 2_000_000;

  /** Each request asks for several pages, so that a fast database does not wait for BigQuery. */
  static final int PAGES_PER_REQUEST = 2;

  /** Storing these rows should take as long as the next request. */
  private static final int FIRST_ROWS = 10_000;

  /** The estimated memory overhead of a row, in addition to its values. */
  private static final int ROW_BYTES = 200;

  private static final int MAX_EMPTY_RESPONSES = 5;

  /** Fetches result rows from a start index. It may return fewer rows than requested. */
  interface Source {
    Page rows(long index, long count);
  }

  record Page(List<Object[]> rows, long totalRows) {

    long bytes() {
      long bytes = (long) ROW_BYTES * rows.size();
      for (Object[] row : rows) {
        for (Object value : row) {
          bytes += value instanceof String text ? text.length() : 0;
          bytes += value instanceof byte[] data ? data.length : 0;
        }
      }
      return bytes;
    }
  }

  private record Request(long end, CompletableFuture<Page> page) {}

  private final Source source;
  private final Executor executor;
  private final Queue<Request> requests = new ArrayDeque<>();
  private final Queue<Page> ready = new ArrayDeque<>();
  private long returned;
  private long requested;

  ReadAhead(Source source, Executor executor) {
    this.source = source;
    this.executor = executor;
    // Make only one request at first, to learn the number and size of the rows.
    request(FIRST_ROWS, 1);
  }

  /** Returns whether a page is left. Even an empty result has one page, without rows. */
  @Override
  public boolean hasNext() {
    return !ready.isEmpty() || !requests.isEmpty();
  }

  @Override
  public Page next() {
    if (ready.isEmpty()) {
      takeResponse();
    }
    return ready.remove();
  }

  private void takeResponse() {
    Page page = awaitResponse();
    Request request = requests.remove();
    returned += page.rows().size();
    if (returned < request.end()) {
      // Large rows have cut the response short, so cancel the prefetches and request fewer rows.
      requests.forEach(later -> later.page().cancel(false));
      requests.clear();
      requested = returned;
    }
    int fitting = (int) (1 + PAGE_BYTES * page.rows().size() / Math.max(1, page.bytes()));
    // A row that is larger than a page gets a request of its own.
    long rows = fitting == 1 ? 1 : (long) fitting * PAGES_PER_REQUEST;
    while (requests.size() < REQUESTS && requested < page.totalRows()) {
      request(Math.min(requested + rows, page.totalRows()), PAGES_PER_REQUEST * PAGE_BYTES);
    }
    Lists.partition(page.rows(), fitting)
        .forEach(part -> ready.add(new Page(part, page.totalRows())));
    if (ready.isEmpty()) {
      ready.add(page);
    }
  }

  long totalRows() {
    return (ready.isEmpty() ? awaitResponse() : ready.element()).totalRows();
  }

  private Page awaitResponse() {
    try {
      return requests.element().page().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns a new iterator over the same query result. BigQuery does not bill rereading. */
  ReadAhead again() {
    return new ReadAhead(source, executor);
  }

  private void request(long end, long enoughBytes) {
    long start = requested;
    requests.add(
        new Request(
            end, CompletableFuture.supplyAsync(() -> read(start, end, enoughBytes), executor)));
    requested = end;
  }

  private Page read(long start, long end, long enoughBytes) {
    List<Object[]> rows = new ArrayList<>();
    long bytes = 0;
    int emptyResponses = 0;
    while (true) {
      long index = start + rows.size();
      Page response = source.rows(index, end - index);
      rows.addAll(response.rows());
      bytes += response.bytes();
      long reached = start + rows.size();
      if (reached >= Math.min(end, response.totalRows()) || bytes >= enoughBytes) {
        return new Page(rows, response.totalRows());
      }
      if (reached == index && ++emptyResponses == MAX_EMPTY_RESPONSES) {
        throw new IllegalStateException(
            String.format(
                Locale.ROOT,
                "BigQuery does not return row %,d of %,d. Run the query again.",
                index + 1,
                response.totalRows()));
      }
    }
  }
}
