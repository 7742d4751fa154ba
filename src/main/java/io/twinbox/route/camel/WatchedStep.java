package io.twinbox.route.camel;

import org.apache.camel.AsyncCallback;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.support.processor.DelegateAsyncProcessor;

/** Runs code before and after a step of a route. */
public final class WatchedStep extends DelegateAsyncProcessor {

  public interface Watcher {

    Runnable NOTHING = () -> {};

    /**
     * Runs before the step, and returns an action to run afterwards, even if the step fails. If
     * this method throws, the step is skipped and the exchange fails.
     */
    Runnable before(Exchange exchange) throws Exception;
  }

  private final Watcher watcher;

  public WatchedStep(Processor step, Watcher watcher) {
    super(step);
    this.watcher = watcher;
  }

  public static WatchedStep before(Processor step, Processor action) {
    return new WatchedStep(
        step,
        exchange -> {
          action.process(exchange);
          return Watcher.NOTHING;
        });
  }

  @Override
  public boolean process(Exchange exchange, AsyncCallback callback) {
    Runnable after;
    try {
      after = watcher.before(exchange);
    } catch (Exception e) {
      exchange.setException(e);
      callback.done(true);
      return true;
    }
    return super.process(
        exchange,
        synchronously -> {
          after.run();
          callback.done(synchronously);
        });
  }
}
