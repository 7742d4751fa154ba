package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedTokenTest {

  private Instant now = Instant.EPOCH;
  private final SharedToken token = new SharedToken(() -> now, 3600, 5);
  private final List<Long> fetches = new ArrayList<>();

  private String fetch() {
    fetches.add(now.getEpochSecond());
    return "{\"access_token\": \"%d\", \"expires_in\": \"45\"}".formatted(fetches.size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"200 | [0, 40, 80]", "401 | [0, 1, 3, 7, 15, 31, 63]"})
  void anAccessTokenIsRenewedWhenItIsAboutToExpireOrIsRejected(int status, String seconds)
      throws IOException {
    for (; now.getEpochSecond() < 100; now = now.plusMillis(100)) {
      token.answered(token.get(this::fetch), status);
    }
    assertThat(fetches).hasToString(seconds);
  }

  @Test
  void theDelayBetweenTokenFetchesGrowsToTenMinutesIfTheServiceRejectsEveryToken()
      throws IOException {
    for (; now.getEpochSecond() < 2400; now = now.plusSeconds(1)) {
      token.answered(token.get(this::fetch), 401);
    }
    assertThat(fetches).endsWith(511L, 1023L, 1623L, 2223L);
  }

  @Test
  void anUnavailableTokenServerIsRetriedEveryThirtySeconds() {
    for (; now.getEpochSecond() < 130; now = now.plusSeconds(1)) {
      assertThatThrownBy(() -> token.get(() -> "down" + fetch())).isInstanceOf(IOException.class);
    }
    assertThat(fetches).endsWith(61L, 91L, 121L);
  }

  @Test
  void aLate401ForTheOldTokenDoesNotInvalidateTheNewToken() throws IOException {
    String old = token.get(this::fetch);
    for (int i = 0; i < 3; i++) {
      now = now.plusSeconds(10);
      token.answered(old, 401);
      token.get(this::fetch);
    }
    assertThat(fetches).hasSize(2);
  }

  @Test
  void aFailedTokenFetchIsCachedAndItsErrorOmitsTheResponseBody() {
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> token.get(() -> "secret" + fetch()))
          .hasMessageEndingWith("is not JSON")
          .hasNoCause();
    }
    assertThat(fetches).hasSize(1);
  }
}
