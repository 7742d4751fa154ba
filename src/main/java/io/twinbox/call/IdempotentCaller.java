package io.twinbox.call;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.twinbox.call.CallThrottle.Permit;
import io.twinbox.call.OpenCalls.CallRecord;
import io.twinbox.call.request.CallException;
import io.twinbox.call.request.HeapEstimate;
import io.twinbox.call.request.Lookups;
import io.twinbox.call.request.RequestRunner;
import io.twinbox.call.request.RequestSequence;
import io.twinbox.call.request.ResponseMemory;
import io.twinbox.call.walk.Symbols;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.errors.SqlState;
import io.twinbox.files.Folders;
import io.twinbox.route.Booking;
import io.twinbox.route.ConsumerFolder;
import java.time.Clock;
import java.util.function.Consumer;
import org.apache.camel.Message;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Calls an external service before a message's transaction, if the consumer has a {@code
 * call.camel.yaml}.
 *
 * <p>The service recognises a repeated request by its idempotency key. So a call whose outcome is
 * unknown can be repeated, but only by the same route with the same settings, and while the service
 * remembers the key. If the service does not support idempotency keys, the call is made at most
 * once, and an operator settles unknown outcomes.
 */
@Component
@ConditionalOnRouteSet("consume")
public class IdempotentCaller {

  /** The variable that holds the response in {@code handle.camel.yaml}. */
  public static final String RESPONSE = "response";

  private static final String SAFE_TO_REPLAY =
      ". An earlier request has succeeded, and inbox-replay repeats it with the same key, which is safe."
          + " If you have to change the call instead, make the missing requests by hand, and run call-answer";

  private static final String HOST_IS_GONE =
      ". The host has been unavailable for at least a day. Run inbox-replay when it is back or you have corrected its URL";
  private static final String FINISH_BY_HAND =
      "Look at the service, make the missing requests by hand, and run call-answer";

  private static final String SETTINGS_CHANGED =
      "The call's outcome is unknown, and its settings have changed since, so a repeat might reach another account. Find out which of these has changed: %s";
  private static final String NOT_REPEATED =
      "The service may have acted on the call, and with repeat-call=0s it is never repeated. Look at the"
          + " service, then run call-answer or call-never-made";

  private final RequestRunner route;
  private final OpenCalls openCalls;
  private final SettingsVersion settings;
  private final boolean atMostOnce;
  private final long repeatSeconds;
  private final CallThrottle throttle;
  private final Timer succeeded;
  private final Timer refused;
  private final Timer outage;

  private volatile boolean hasRoute;

  /** The version of the call's route. It is null until one is loaded. */
  private volatile RouteVersion routeVersion;

  private volatile String keySuffix;
  private volatile Booking booking;

  IdempotentCaller(
      RequestRunner route,
      OpenCalls openCalls,
      SettingsVersion settings,
      TwinboxProperties properties,
      CallProperties calls,
      MeterRegistry meters) {
    this.succeeded = meters.timer("twinbox.call", "outcome", "answered");
    this.refused = meters.timer("twinbox.call", "outcome", "refused");
    this.outage = meters.timer("twinbox.call", "outcome", "outage");
    this.atMostOnce = calls.atMostOnce();
    this.repeatSeconds = calls.repeatCall().toSeconds();
    this.throttle = new CallThrottle(Clock.systemUTC(), atMostOnce);
    this.route = route;
    this.settings = settings;
    this.openCalls = openCalls;
    this.hasRoute = Folders.hasCall(properties.topicDir());
  }

  @EventListener
  void use(ConsumerFolder folder) {
    throttle.expectSeveralHosts(
        folder.requests().stream().anyMatch(it -> it.host().contains(Symbols.OF_MESSAGE)));
    keySuffix = KeySuffix.of(folder.requests());
    booking = folder.booking();
    routeVersion = folder.callRoutes().isEmpty() ? null : RouteVersion.of(folder);
    hasRoute = routeVersion != null;
  }

  public boolean hasRoute() {
    return hasRoute;
  }

  /**
   * Describes the consumer's call to an external service. After a database restore, this helps to
   * decide which calls are safe to repeat. All fields are null if the consumer makes no calls.
   */
  public record Description(
      Long repeatSeconds, String routeVersion, String filesVersion, String keySuffix) {}

  public Description describe() {
    RouteVersion version = routeVersion;
    return version == null
        ? new Description(hasRoute ? repeatSeconds : null, null, null, null)
        : new Description(repeatSeconds, version.hash(), version.files(), keySuffix);
  }

  public CallThrottle throttle() {
    return throttle;
  }

  /**
   * Records that a republished event's call may already have been made, because a database restore
   * may have erased the call's record. {@code since} is the earliest possible time of that call.
   */
  public void republished(String key, String since) {
    openCalls.republished(key, since, describe().routeVersion());
  }

  /**
   * Calls the external service for a message. Skips the call if the message is a duplicate, must
   * wait for an earlier message, or already has a stored response.
   *
   * @param request fills the Camel message that the call's route starts with
   * @param tables runs the call's SQL lookups against the consumer's tables
   */
  public void call(
      MessageInfo message,
      Permit permit,
      CallOutcome outcome,
      Consumer<Message> request,
      Lookups.Database tables) {
    RouteVersion version = routeVersion;
    CallRecord recorded =
        message.key() == null || version == null
            ? null
            : openCalls.begin(message, version, settings.hash());
    if (recorded != null) {
      outcome.began = recorded.began();
      // Prefer the response in the call's record to the stored message's copy, because an operator
      // may have corrected it.
      outcome.response = recorded.response() == null ? outcome.response : recorded.response();
      if (recorded.responseSize() > ResponseMemory.SMALL) {
        permit.reserveHeap(recorded.responseSize() * HeapEstimate.MAX_GROWTH);
        outcome.response = openCalls.response(message.key());
      }
    }
    if (recorded == null || outcome.response != null) {
      outcome.needsBooking |=
          recorded != null && !outcome.notCarriedOut && booking.isNeededAfterAnyEffect();
      return;
    }
    if (recorded.doubt() != null) {
      throw new RetryException(Retry.NEVER, recorded.doubt());
    } else if (recorded.waived()) {
      outcome.notCarriedOut = true;
    } else if (recorded.forgotten() && recorded.atMostOnce()) {
      throw notRepeated(recorded);
    } else if (recorded.forgotten() || recorded.routeChanged()) {
      throw unsafeToRepeat(recorded);
    } else if (recorded.settingsChanged()) {
      outcome.notCarriedOut = true;
      throw new RetryException(Retry.NEVER, SETTINGS_CHANGED.formatted(settings.names()));
    } else {
      Lookups.Database sameRows = openCalls.database(message.key(), recorded, tables);
      RequestSequence call =
          new RequestSequence(recorded.key(), recorded.maybeBusy(), atMostOnce, sameRows);
      request(message, permit, call, recorded, outcome, request);
    }
  }

  private static RetryException unsafeToRepeat(CallRecord recorded) {
    return new RetryException(
        Retry.NEVER,
        "The call with key %s (plus any suffix that call.camel.yaml adds) may have succeeded at %s, and %s. %s%s"
            .formatted(
                recorded.key(),
                recorded.firstMade(),
                recorded.forgotten()
                    ? "the service may have forgotten the key"
                    : "call.camel.yaml or Twinbox has changed since, or a file or jar that the call uses, so a repeat may have another key",
                recorded.settingsChanged()
                    ? "Its settings have changed too, so it may be in an account that you used before. "
                    : "",
                recorded.partlyDone() ? FINISH_BY_HAND : CallOutcome.SETTLE));
  }

  private static RetryException notRepeated(CallRecord recorded) {
    if (recorded.maybeBusy()) {
      return new RetryException(Retry.SOON, "Waiting for the call that another attempt has begun");
    }
    // Reuse the error text of the call's earlier failure. Dead letters are grouped by that text,
    // and a replayed message should stay in its group.
    return new RetryException(
        Retry.NEVER,
        recorded.finalError() != null
            ? recorded.finalError()
            : leftToOperator(
                "No result is recorded, as after a crash, a restore or outbox-republish",
                recorded.partlyDone()));
  }

  /**
   * Returns the error text for a call that an operator has to resolve. Partly completed calls get
   * their own opening sentence, because reports group failures by how the text begins.
   */
  private static String leftToOperator(String error, boolean partlyDone) {
    return partlyDone
        ? "An earlier request has succeeded, so the call is never repeated. %s. %s"
            .formatted(error, FINISH_BY_HAND)
        : error + ". " + NOT_REPEATED;
  }

  private void request(
      MessageInfo message,
      Permit permit,
      RequestSequence call,
      CallRecord recorded,
      CallOutcome outcome,
      Consumer<Message> request) {
    Timer.Sample start = Timer.start();
    permit.beginCall();
    call.throttleWith(permit);
    try {
      outcome.response = route.run(request, call);
      outcome.needsBooking = booking.isNeededAfter(call.succeededSteps());
      outcome.hostIsDown = false;
      outcome.notCarriedOut = !call.hasSent();
      if (outcome.notCarriedOut) {
        outcome.releaseRows = call::releaseRows;
      }
      if (call.hasRequested()) {
        permit.succeeded();
        start.stop(succeeded);
      }
    } catch (CallException e) {
      outcome.notCarriedOut = !e.mayHaveBeenMade();
      outcome.partlyDone = recorded.partlyDone() || call.hasSucceeded();
      if (atMostOnce && e.mayHaveBeenMade()) {
        start.stop(e.isOutage() ? outage : refused);
        throw new RetryException(
            permit.failed(message, e), leftToOperator(e.getMessage(), outcome.partlyDone));
      }
      RuntimeException local = call.localFailure();
      if (local instanceof RetryException || local != null && SqlState.isTransient(local)) {
        // The failure is temporary and on Twinbox's side, such as a lost database connection.
        // Rethrow it, so that it neither counts as an outage of the service nor uses up one of the
        // message's attempts.
        throw local;
      }
      Retry retry = permit.failed(message, e);
      start.stop(retry == Retry.COUNTED ? refused : outage);
      if (e.isFinal() && e.isOutage()) {
        throw new RetryException(
            Retry.NEVER,
            "%s. It would repeat this error for the key %s (plus any suffix that call.camel.yaml adds), but may still complete the call. %s"
                .formatted(
                    e.getMessage(),
                    call.key(),
                    outcome.partlyDone
                        ? "An earlier request has succeeded, too. " + FINISH_BY_HAND
                        : "Ask the service what became of it, then run call-answer or call-never-made"));
      }
      outcome.hostIsDown = call.isChosenHostDown();
      if (outcome.hostIsDown && recorded.hostWasLongDown()) {
        throw new RetryException(Retry.NEVER, e.getMessage() + HOST_IS_GONE);
      }
      throw new RetryException(
          e.isFinal() ? Retry.NEVER : retry,
          e.retryAfter(),
          e.getMessage()
              + (e.retryAfter().isZero()
                  ? ""
                  : ". It asked to wait, with Retry-After" + permit.describePause())
              + (outcome.partlyDone ? SAFE_TO_REPLAY : ""));
    } finally {
      outcome.refusal = call.refusal();
    }
  }
}
