package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.produce.ReadAhead.Page;
import io.twinbox.testing.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadAheadTest {

  private static final List<byte[]> PAYLOADS =
      List.of(
          new byte[0], new byte[400], new byte[30_000], new byte[1_000_000], new byte[9_900_000]);

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  private static Page rows(long index, long count, long total, LongToIntFunction size) {
    List<Object[]> rows = new ArrayList<>();
    long bytes = 0;
    for (long i = index; i < Math.min(total, index + count) && bytes < 10_000_000; i++) {
      byte[] payload = PAYLOADS.get(size.applyAsInt(i));
      rows.add(new Object[] {Long.toString(i), payload});
      bytes += payload.length;
    }
    return new Page(rows, total);
  }

  private static List<Long> indexes(ReadAhead pages) {
    List<Long> indexes = new ArrayList<>();
    pages.forEachRemaining(
        page -> page.rows().forEach(row -> indexes.add(Long.valueOf((String) row[0]))));
    return indexes;
  }

  @Test
  void eachRowComesOnceAndInOrderWhateverTheSizesOfRowsAndResponses() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      int total = seed < 3 ? seed : random.nextInt(12_000);
      int block = 1 + random.nextInt(3_000);
      int[] sizes = random.ints(total / block + 1, 0, PAYLOADS.size()).toArray();
      ReadAhead.Source source =
          (index, count) ->
              rows(
                  index,
                  random.nextBoolean() ? count : 1 + random.nextLong(count),
                  total,
                  i -> sizes[(int) (i / block)]);
      assertThat(indexes(new ReadAhead(source, Runnable::run)))
          .as("seed %d", seed)
          .isEqualTo(LongStream.range(0, total).boxed().toList());
    }
  }

  @Test
  void severalPagesAreFetchedAtOnceAndReturnedInOrder() {
    CyclicBarrier together = new CyclicBarrier(ReadAhead.REQUESTS);
    int total = 10 + 2 * ReadAhead.PAGES_PER_REQUEST * ReadAhead.REQUESTS;
    ReadAhead.Source source =
        (index, count) -> {
          try {
            if (index > 0) {
              together.await(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
          return rows(index, count, total, i -> 3);
        };
    assertThat(indexes(new ReadAhead(source, threads)))
        .isEqualTo(LongStream.range(0, total).boxed().toList());
  }

  @Test
  void prefetchedBytesStayBoundedEvenWhenRowsGetLarger() {
    long[] fetched = {0};
    ReadAhead pages =
        new ReadAhead(
            (index, count) -> {
              Page page = rows(index, count, 100_000, i -> i < 30_000 ? 1 : 3);
              fetched[0] += page.bytes();
              return page;
            },
            Runnable::run);
    long returned = 0;
    while (returned < 500_000_000) {
      returned += pages.next().bytes();
      // Allow a wide margin, because ReadAhead discards prefetched pages when rows get larger.
      assertThat(fetched[0] - returned).isLessThan(150_000_000);
    }
    assertThat(pages.next().rows()).hasSize(2);
  }

  @Test
  void readingFailsIfBigQueryReturnsFewerRowsThanItAnnounced() {
    ReadAhead.Source source = (index, count) -> rows(index, index == 0 ? 7 : 0, 10, i -> 1);
    assertThatThrownBy(() -> indexes(new ReadAhead(source, threads)))
        .hasMessageStartingWith("BigQuery does not return row 8 of 10");
  }
}
