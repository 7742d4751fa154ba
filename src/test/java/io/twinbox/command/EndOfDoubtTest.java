package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how long a database restore affects recurring charges, where each renewal schedules the
 * next. After a restore, a renewal may have been charged already, so it is "in doubt" and waits for
 * an operator. Later renewals can inherit this state. Each test starts with a restore from an
 * hour-old backup.
 */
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
  void theRestoreCommandPrintsHowLongScheduledEventsWillCountAsPossibleDuplicates() {
    run("restore");
    Instant ends = Instant.parse(out.toString().replaceFirst("(?s).*is due after (\\S+Z).*", "$1"));

    assertThat(Duration.between(Instant.now(), ends).truncatedTo(ChronoUnit.DAYS)).hasDays(35);
    assertThat(furtherRenewalsInDoubt(30)).isEqualTo(2);
  }

  @Test
  void delayingAScheduledEventDoesNotClearItsPossibleDuplicateMarkAfterARestore() {
    pass(100);

    assertThat(furtherRenewalsInDoubt(10)).isEqualTo(4);
  }

  @Test
  void aChargeMadeBeforeARestoreMarksTheNextRenewalAsAPossibleDuplicate() {
    renew(90, false);

    assertThat(renew(30, true)).isTrue();
    assertThat(furtherRenewalsInDoubt(30)).isOne();
  }

  @Test
  void scheduledEventsAreMarkedAsPossibleDuplicatesForLongerAfterASecondRestore() {
    renew(90, false);

    restore("60 days");

    assertThat(furtherRenewalsInDoubt(30)).isEqualTo(4);
  }
}
