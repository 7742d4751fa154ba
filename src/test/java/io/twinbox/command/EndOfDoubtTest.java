package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows a chain of scheduled events after a restore that has lost an hour. */
class EndOfDoubtTest extends CommandTestBase {
  private int renewals;

  @BeforeEach
  void aRenewalThatWasDueInTheLostTime() {
    jdbc.execute("SELECT outbox_schedule('orders', 'x', event_key => 'first', due_at => now())");
    restore("1 hour");
  }

  private void restore(String lostTime) {
    jdbc.update(
        "INSERT INTO twinbox_restore VALUES (now() - CAST(? AS interval), now())", lostTime);
  }

  /** Moves the past back by some days. */
  private void pass(int days) {
    jdbc.execute(
        """
        UPDATE twinbox_restore SET backup = backup - DAYS, doubt_until = doubt_until - DAYS;
        UPDATE pubsub_outbox_scheduled
        SET due_at = due_at - DAYS, scheduled_at = scheduled_at - DAYS,
            attributes = (SELECT coalesce(jsonb_object_agg(key, CAST(value AS timestamptz) - DAYS), '{}') FROM jsonb_each_text(attributes))
        """
            .replace("DAYS", "interval '%d days'".formatted(days)));
  }

  /** Applies the due renewal, waits for the one that it schedules, and says if that is in doubt. */
  private boolean renew(int days, boolean wasMade) {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, published_at, reason, attempts, due_at)
        SELECT 'ledger', id, '', payload, doubt || attributes, due_at, '', 0, now() FROM pubsub_outbox_scheduled, outbox_scheduled_doubt(scheduled_at, due_at);
        SELECT call_doubt('ledger', array_agg(key), '23 hours', false) FROM inbox_message;
        SELECT call_decide('%s', array_agg(id), 'test', '{paid}') FROM inbox_message;
        DELETE FROM pubsub_outbox_scheduled;
        DELETE FROM transactional_inbox_dead_letter;
        SELECT outbox_schedule('orders', 'x', event_key => '%d', due_at => now() + interval '%d days')
        """
            .formatted(wasMade ? "answer" : "make-all", ++renewals, days));
    pass(days);
    return count("pubsub_outbox_scheduled WHERE attributes <> '{}'") == 1;
  }

  private int furtherRenewalsInDoubt(int days) {
    int inDoubt = 0;
    while (inDoubt < 20 && renew(days, false)) {
      inDoubt++;
    }
    return inDoubt;
  }

  @Test
  void twoMonthlyRenewalsAreInDoubtAsRestoreSays() {
    run("restore");
    Instant ends = Instant.parse(out.toString().replaceFirst("(?s).*is due after (\\S+Z).*", "$1"));

    assertThat(Duration.between(Instant.now(), ends).truncatedTo(ChronoUnit.DAYS)).hasDays(35);
    assertThat(furtherRenewalsInDoubt(30)).isEqualTo(2);
  }

  @Test
  void settlingLateDoesNotShortenTheChainInDoubt() {
    pass(100);

    assertThat(furtherRenewalsInDoubt(10)).isEqualTo(4);
  }

  @Test
  void aCallThatWasMadePassesOnTheDoubtHoweverLateItIsDue() {
    renew(90, false);

    assertThat(renew(30, true)).isTrue();
    assertThat(furtherRenewalsInDoubt(30)).isOne();
  }

  @Test
  void aSecondRestoreRenewsTheDoubtForAsLongAsItHasLostAnd35Days() {
    renew(90, false);

    restore("60 days");

    assertThat(furtherRenewalsInDoubt(30)).isEqualTo(4);
  }
}
