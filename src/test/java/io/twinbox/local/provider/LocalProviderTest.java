package io.twinbox.local.provider;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;

class LocalProviderTest {

  @Test
  void theFakeProviderAcceptsFormDataAndRejectsXmlWithAnExplanation() throws Exception {
    try (LocalProvider provider = new LocalProvider(0)) {
      assertThat(post(provider, "application/x-www-form-urlencoded", "amount=1250&destination=a"))
          .contains("charge-1");
      assertThat(post(provider, "text/xml", "<transfer/>"))
          .contains("stand-in_takes_only_JSON_and_forms");
      assertThat(provider.charges()).containsExactly(new BigDecimal("12.50"));
    }
  }

  private static String post(LocalProvider provider, String type, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(provider.url() + "/v1/transfers"))
            .header("Content-Type", type)
            .POST(BodyPublishers.ofString(body))
            .build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
  }
}
