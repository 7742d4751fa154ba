package io.twinbox.produce;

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
 * Reads a result in order, with several pages on their way at once: BigQuery takes longer to return
 * a page than PostgreSQL to store it.
 */
final class ReadAhead implements Iterator<ReadAhead.Page> {

  /** A response has at most 10 MB, so this also limits the memory if rows suddenly get larger. */
  static final int PAGES = 6;

  /** Larger pages would not fit into PostgreSQL's work_mem, and go through temporary files. */
  static final long PAGE_BYTES = 2_000_000;

  static final int FIRST_PAGE_ROWS = 1_000;

  /** What a row needs besides its values. */
  private static final int ROW_BYTES = 200;

  private static final int MAX_EMPTY_RESPONSES = 5;

  /** Returns rows from an index on. Like BigQuery, it may return fewer than were asked for. */
  interface Source {
    Page rows(long index, long count);
  }

  /**
   * @param rows whose values are strings, bytes or null
   * @param totalRows of the whole result
   */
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
  private long returned;
  private long requested;

  ReadAhead(Source source, Executor executor) {
    this.source = source;
    this.executor = executor;
    // The first response tells how many rows there are, and how large.
    request(FIRST_PAGE_ROWS, 1);
  }

  /** True at first: an empty result has one empty page. */
  @Override
  public boolean hasNext() {
    return !requests.isEmpty();
  }

  @Override
  public Page next() {
    Page page = peek();
    Request request = requests.remove();
    returned += page.rows().size();
    if (returned < request.end()) {
      // The rows are larger than expected, so the later requests ask for too many.
      requests.forEach(later -> later.page().cancel(false));
      requests.clear();
      requested = returned;
    }
    long fitting = 1 + PAGE_BYTES * page.rows().size() / Math.max(1, page.bytes());
    while (requests.size() < PAGES && requested < page.totalRows()) {
      request(Math.min(requested + fitting, page.totalRows()), 2 * PAGE_BYTES);
    }
    return page;
  }

  Page peek() {
    try {
      return requests.element().page().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Reads the same result from its start, which BigQuery does not bill. */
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

  /** Asks again for the rows that a response has left out, until it has all or enough. */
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
