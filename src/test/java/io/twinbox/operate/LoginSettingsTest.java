package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;

/** Tests the console's login settings, without any request to an identity provider. */
class LoginSettingsTest {

  private static final String GOOGLE =
      "registration.google.client-id=id registration.google.client-secret=hush";
  private static final String ACME =
      "registration.acme.client-id=id registration.acme.client-secret=hush";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | @example.com | REGISTRATION_GOOGLE_CLIENT_ID",
        "registration.google.client-secret=hush | @example.com | REGISTRATION_GOOGLE_CLIENT_ID",
        "registration.google.client-id=id | @example.com | REGISTRATION_GOOGLE_CLIENT_SECRET",
        GOOGLE + " registration.google.client-secret=${NONE} | @example.com | GOOGLE_CLIENT_SECRET",
        GOOGLE + " | '' | Set TWINBOX_OPERATE_OPERATORS or TWINBOX_OPERATE_VIEWERS",
        GOOGLE + " | example.com | @example.com for everybody of a domain",
        GOOGLE + " | *@example.com | @example.com for everybody of a domain",
        GOOGLE + " | Mia <mia@example.com> | `Mia` in TWINBOX_OPERATE_OPERATORS",
        GOOGLE + " registration.google.scope=profile | @example.com | lacks openid or email",
        "provider.acme.issuer-uri=http://127.0.0.1 | '' | REGISTRATION_ACME_CLIENT_ID",
        ACME + " | @example.com | PROVIDER_ACME_ISSUER_URI",
        ACME + " provider.acme.issuer-uri=127.0.0.1 | @example.com | PROVIDER_ACME_ISSUER_URI",
        ACME + " registration.acme.provider=github | @example.com | no OpenID Connect issuer"
      })
  void theErrorForIncompleteLoginSettingsNamesTheMissingSetting(
      String client, String operators, String advice) {
    assertThatThrownBy(() -> login(true, client, operators))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining(advice)
        .hasMessageNotContaining("hush");
  }

  @Test
  void theVariablesInTheManualConfigureAValidGoogleOauthClient() throws IOException {
    Map<String, Object> variables = new HashMap<>(Map.of("LOGIN_CLIENT_SECRET", "hush"));
    Pattern.compile("- (SPRING_SECURITY_\\w+)=(.*)")
        .matcher(Files.readString(Path.of("docs/deploy.md")))
        .results()
        .forEach(line -> variables.put(line.group(1), line.group(2)));
    MockEnvironment environment = new MockEnvironment();
    environment
        .getPropertySources()
        .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));

    ClientRegistration client = new Issuers(environment).findByRegistrationId("google");

    assertThat(client.getClientSecret()).isEqualTo("hush");
    assertThat(client.getScopes()).containsOnly("openid", "email");
    assertThat(client.getRedirectUri())
        .isEqualTo("{baseUrl}/{action}/oauth2/code/{registrationId}");
  }

  @Test
  void personalLoginIsEnabledWhenAnOauthClientAndUsersAreConfigured() {
    assertThat(login(true, GOOGLE, "mia@example.com;\n@example.org,").isOn()).isTrue();
    assertThat(login(true, "", "").isOn()).isFalse();
  }

  @Test
  void theLocalRunIgnoresLoginSettings() {
    assertThat(login(false, "registration.google.client-id=id", "@example.com").isOn()).isFalse();
  }

  @Test
  void anAllowedDomainAdmitsOnlyGoogleAccountsThatAnOrganisationManages() {
    People people = new People(List.of("@example.com"), List.of("mia@example.com"));

    assertThat(people.admit(google("vic@example.com", "hd")).getName()).startsWith("vic@");
    assertThat(people.admit(google("mia@example.com", "other")).getName()).startsWith("mia@");
    assertThatThrownBy(() -> people.admit(google("vic@example.com", "other")))
        .isInstanceOf(People.Refusal.class);
  }

  private static OidcUser google(String address, String claim) {
    return new DefaultOidcUser(
        List.of(),
        OidcIdToken.withTokenValue("token")
            .issuer("https://accounts.google.com")
            .subject("1")
            .claims(claims -> claims.putAll(LocalIssuer.verified(address)))
            .claim(claim, "example.com")
            .build());
  }

  private static PersonalLogin login(boolean required, String client, String operators) {
    MockEnvironment environment = new MockEnvironment();
    for (String setting : client.split(" ")) {
      if (!setting.isEmpty()) {
        environment.setProperty(
            "spring.security.oauth2.client." + setting.split("=")[0], setting.split("=")[1]);
      }
    }
    return new PersonalLogin(
        new TwinboxProperties.Operate(required, Duration.ZERO, false, "", operators), environment);
  }
}
