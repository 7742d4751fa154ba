package io.twinbox.operate;

import com.google.common.util.concurrent.Uninterruptibles;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.security.autoconfigure.SecurityProperties;
import org.springframework.security.authentication.AuthenticationProvider;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.web.authentication.WebAuthenticationDetails;

/**
 * Checks the login of {@code spring.security.user}. Logins take turns, and a wrong one keeps its
 * turn for 100 ms. A mere delay would not slow guessing: a guesser need not wait for the response.
 */
final class SharedLogin implements AuthenticationProvider {

  private static final Logger log = LoggerFactory.getLogger(SharedLogin.class);

  private static final Duration PENALTY = Duration.ofMillis(100);

  /** Waiting logins must not take the threads that the health probes need. */
  private static final int MAX_WAITING = 64;

  private final SecurityProperties.User user;
  private final ReentrantLock turn = new ReentrantLock(true);
  private long wrong;
  private Instant nextLogLine = Instant.MIN;

  SharedLogin(SecurityProperties.User user) {
    this.user = user;
  }

  @Override
  public Authentication authenticate(Authentication login) {
    if (turn.getQueueLength() >= MAX_WAITING) {
      throw new AuthenticationServiceException("Too many logins are waiting");
    }
    turn.lock();
    try {
      if (isRight(login)) {
        return UsernamePasswordAuthenticationToken.authenticated(user.getName(), null, List.of());
      }
      logWrong(login);
      Uninterruptibles.sleepUninterruptibly(PENALTY);
      throw new BadCredentialsException("Bad credentials");
    } finally {
      turn.unlock();
    }
  }

  private boolean isRight(Authentication login) {
    byte[] password = String.valueOf(login.getCredentials()).getBytes(StandardCharsets.UTF_8);
    return !user.isPasswordGenerated()
        && MessageDigest.isEqual(password, user.getPassword().getBytes(StandardCharsets.UTF_8))
        && user.getName().equalsIgnoreCase(login.getName());
  }

  /** Leaves out the user name, because people type their password there by mistake. */
  private void logWrong(Authentication login) {
    wrong++;
    if (Instant.now().isAfter(nextLogLine)
        && login.getDetails() instanceof WebAuthenticationDetails client) {
      nextLogLine = Instant.now().plusSeconds(1);
      log.warn("Wrong login from {} ({} since the start).", client.getRemoteAddress(), wrong);
    }
  }

  @Override
  public boolean supports(Class<?> login) {
    return UsernamePasswordAuthenticationToken.class.isAssignableFrom(login);
  }
}
