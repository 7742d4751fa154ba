package io.twinbox.consume;

import com.google.common.util.concurrent.ForwardingFuture.SimpleForwardingFuture;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the periodic job with which Google's client sends acknowledgements. When the client stops,
 * it cancels the job and disconnects, which could drop acknowledgements. So this executor makes the
 * cancellation wait until a running job has finished.
 */
final class AckScheduler extends ScheduledThreadPoolExecutor {

  /** The same number of threads as Google's Pub/Sub client uses by default. */
  private static final int THREADS = 6;

  AckScheduler() {
    super(THREADS, new ThreadFactoryBuilder().setDaemon(true).setNameFormat("ack-%d").build());
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long initialDelay, long delay, TimeUnit unit) {
    Job job = new Job(task);
    return new Scheduled<>(job, super.scheduleWithFixedDelay(job, initialDelay, delay, unit));
  }

  private static final class Job implements Runnable {
    private Runnable task;

    Job(Runnable task) {
      this.task = task;
    }

    @Override
    public synchronized void run() {
      task.run();
    }

    synchronized void finish() {
      task = () -> {};
    }
  }

  private static final class Scheduled<V> extends SimpleForwardingFuture<V>
      implements ScheduledFuture<V> {
    private final Job job;
    private final Delayed schedule;

    Scheduled(Job job, ScheduledFuture<V> schedule) {
      super(schedule);
      this.job = job;
      this.schedule = schedule;
    }

    @Override
    public boolean cancel(boolean interrupt) {
      job.finish();
      return super.cancel(interrupt);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return schedule.getDelay(unit);
    }

    @Override
    public int compareTo(Delayed other) {
      return schedule.compareTo(other);
    }
  }
}
