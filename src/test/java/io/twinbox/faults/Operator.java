package io.twinbox.faults;

import io.twinbox.errors.SqlState;
import io.twinbox.faults.Provider.Charge;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/** A simulated operator who repairs stored messages as the docs say, while the pods are running. */
record Operator(JdbcTemplate jdbc, Events events, Provider provider, Checker checker) {

  void replay() {
    checker.checkDeadLetters();
    settle();
  }

  void settle() {
    for (Map<String, Object> letter :
        jdbc.queryForList("SELECT id, key, last_error FROM inbox_dead WHERE NOT replay")) {
      Event event = event(letter);
      Object id = letter.get("id");
      Optional<Charge> charge =
          provider.charges().stream().filter(made -> made.event().equals(event)).findAny();
      if (!letter.get("last_error").toString().contains("call-answer")) {
        repair("inbox_replay(ARRAY[?], 'fixed')", id);
      } else if (charge.isPresent()) {
        repair("call_answer(?, ?, 'found')", id, charge.get().response());
      } else if (!repair("call_repeat(ARRAY[?], true, 'not found at ' || now())", id)) {
        // The call of a killed pod counts as in flight for ten minutes, so cut that wait short.
        jdbc.update(
            "UPDATE transactional_inbox_call SET running = '{}' WHERE idempotency_key = ? AND now() - interval '15 s' > ALL (running)",
            letter.get("key"));
      }
    }
  }

  /** Skips the ten minutes for which a killed pod's call is assumed to be still running. */
  void letTenMinutesPass() {
    jdbc.update(
        "UPDATE transactional_inbox_call SET running = '{}' WHERE running <> '{}' AND now() - interval '15 s' > ALL (running)");
  }

  void discard(Random random) {
    List<Map<String, Object>> stored =
        jdbc.queryForList(
            "SELECT id, key FROM inbox_message WHERE state IN ('dead', 'retrying', 'due') AND ordering_key NOT LIKE 'healthy%'");
    if (!stored.isEmpty()) {
      Map<String, Object> message = stored.get(random.nextInt(stored.size()));
      if (repair("inbox_discard(ARRAY[?], 'not wanted')", message.get("id"))) {
        checker.discarded(event(message));
      }
    }
  }

  private Event event(Map<String, Object> message) {
    return events.get(Integer.parseInt((String) message.get("key")));
  }

  private boolean repair(String function, Object... arguments) {
    try {
      // Use a lock timeout, because a frozen pod may hold the lock on the message's row.
      return jdbc.queryForObject(
          "SELECT %s = 1 FROM set_config('lock_timeout', '300ms', true)".formatted(function),
          Boolean.class,
          arguments);
    } catch (DataAccessException e) {
      if (SqlState.isTransient(e)) {
        return false;
      }
      throw e;
    }
  }
}
