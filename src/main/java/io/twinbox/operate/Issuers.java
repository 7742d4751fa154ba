package io.twinbox.operate;

import io.twinbox.errors.StartupException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.security.oauth2.client.autoconfigure.OAuth2ClientProperties;
import org.springframework.boot.security.oauth2.client.autoconfigure.OAuth2ClientPropertiesMapper;
import org.springframework.core.env.Environment;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.registration.ClientRegistrationRepository;
import org.springframework.util.StringUtils;

/**
 * Provides the OAuth clients configured in {@code spring.security.oauth2.client}. An issuer is
 * first contacted at login, whereas Spring Boot would fail at startup if the issuer were down.
 */
final class Issuers implements ClientRegistrationRepository {

  private static final String PREFIX = "SPRING_SECURITY_OAUTH2_CLIENT_";
  private static final Set<String> SCOPES = Set.of("openid", "email");

  private final OAuth2ClientProperties settings;
  private final Map<String, ClientRegistration> registrations = new ConcurrentHashMap<>();

  Issuers(Environment environment) {
    settings =
        Binder.get(environment)
            .bindOrCreate("spring.security.oauth2.client", OAuth2ClientProperties.class);
    settings.getRegistration().forEach(this::complete);
    if (settings.getRegistration().isEmpty() && !settings.getProvider().isEmpty()) {
      throw missing("REGISTRATION", settings.getProvider().keySet().iterator().next(), "CLIENT_ID");
    }
  }

  private void complete(String id, OAuth2ClientProperties.Registration client) {
    if (!isSet(client.getClientId())) {
      throw missing("REGISTRATION", id, "CLIENT_ID");
    }
    if (!isSet(client.getClientSecret())
        && !"none".equals(client.getClientAuthenticationMethod())) {
      throw missing("REGISTRATION", id, "CLIENT_SECRET");
    }
    if (client.getScope() == null || client.getScope().isEmpty()) {
      client.setScope(SCOPES);
    } else if (!client.getScope().containsAll(SCOPES)) {
      throw new StartupException(
          variable("REGISTRATION", id, "SCOPE") + " lacks openid or email",
          "Remove it, or set it to openid,email.");
    }
    String providerId = Objects.requireNonNullElse(client.getProvider(), id);
    OAuth2ClientProperties.Provider provider = settings.getProvider().get(providerId);
    String issuer = provider == null ? null : provider.getIssuerUri();
    if (issuer == null ? !hasEndpoints(id) : !issuer.matches("https?://[^\\s${}]+")) {
      throw new StartupException(
          "The login `%s` has no OpenID Connect issuer".formatted(id),
          "Set %s to its URL, such as https://login.example.com."
              .formatted(variable("PROVIDER", providerId, "ISSUER_URI")));
    }
  }

  /** A placeholder counts as unset, because Spring Boot leaves it in place if it has no value. */
  private static boolean isSet(String value) {
    return StringUtils.hasText(value) && !value.startsWith("${");
  }

  /** Returns whether the issuer's endpoints are configured or, as for Google, built into Spring. */
  private boolean hasEndpoints(String id) {
    try {
      return isSet(findByRegistrationId(id).getProviderDetails().getJwkSetUri());
    } catch (IllegalArgumentException | IllegalStateException e) {
      return false;
    }
  }

  static StartupException missing(String kind, String id, String setting) {
    return new StartupException(
        "The login with OpenID Connect lacks " + variable(kind, id, setting),
        "Set it, or remove the login's other settings to use the shared password.");
  }

  private static String variable(String kind, String id, String setting) {
    return PREFIX + String.join("_", kind, id.toUpperCase(Locale.ROOT).replace("-", ""), setting);
  }

  Map<String, String> names() {
    Map<String, String> names = new TreeMap<>();
    settings
        .getRegistration()
        .forEach((id, client) ->
            names.put(
                id,
                Objects.requireNonNullElse(client.getClientName(), StringUtils.capitalize(id))));
    return names;
  }

  @Override
  public ClientRegistration findByRegistrationId(String id) {
    if (settings.getRegistration().containsKey(id) && !registrations.containsKey(id)) {
      OAuth2ClientProperties one = new OAuth2ClientProperties();
      one.getProvider().putAll(settings.getProvider());
      one.getRegistration().put(id, settings.getRegistration().get(id));
      registrations.putAll(new OAuth2ClientPropertiesMapper(one).asClientRegistrations());
    }
    return registrations.get(id);
  }
}
