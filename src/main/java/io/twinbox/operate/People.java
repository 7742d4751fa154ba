package io.twinbox.operate;

import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.StartupException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.oauth2.core.OAuth2AuthenticationException;
import org.springframework.security.oauth2.core.OAuth2Error;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.StandardClaimNames;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;

/** The console's read-only users and operators, each as an e-mail address or a whole domain. */
record People(List<String> viewers, List<String> operators) {

  static final String VIEWER = "viewer";
  static final String OPERATOR = "operator";

  /** A denied login, whose message is shown to the user. */
  static class Refusal extends OAuth2AuthenticationException {
    Refusal(String why) {
      super(new OAuth2Error("access_denied"), why);
    }
  }

  /** Allows only ASCII addresses: a Kelvin sign lower-cases to k, which allows impersonation. */
  private static final Pattern ADDRESS = Pattern.compile("[\\w.+'%&=#-]*@[\\w-]+(\\.[\\w-]+)*");

  static People of(TwinboxProperties.Operate settings) {
    return new People(
        entries("TWINBOX_OPERATE_VIEWERS", settings.viewers()),
        entries("TWINBOX_OPERATE_OPERATORS", settings.operators()));
  }

  private static List<String> entries(String variable, String setting) {
    List<String> entries =
        Pattern.compile("[\\s,;]+").splitAsStream(setting).filter(one -> !one.isEmpty()).toList();
    for (String entry : entries) {
      if (!ADDRESS.matcher(entry).matches()) {
        throw new StartupException(
            "`%s` in %s is neither an e-mail address nor a domain".formatted(entry, variable),
            "Write mia@example.com for a person, or @example.com for everybody of a domain.");
      }
    }
    return entries.stream().map(entry -> entry.toLowerCase(Locale.ROOT)).toList();
  }

  boolean isEmpty() {
    return viewers.isEmpty() && operators.isEmpty();
  }

  OidcUser admit(OidcUser person) {
    String address = person.getEmail();
    if (address == null || !ADDRESS.matcher(address).matches()) {
      throw new Refusal("Your account has no e-mail address that Twinbox can use.");
    }
    if (!isVerified(person)) {
      throw new Refusal("The issuer does not say that %s is verified.".formatted(address));
    }
    boolean operator = includes(operators, person);
    if (!operator && !includes(viewers, person)) {
      throw new Refusal(
          "%s may not use this console. Ask to be added to twinbox.operate.viewers or twinbox.operate.operators."
              .formatted(address));
    }
    return new DefaultOidcUser(
        AuthorityUtils.createAuthorityList(operator ? OPERATOR : VIEWER),
        person.getIdToken(),
        person.getUserInfo(),
        StandardClaimNames.EMAIL);
  }

  /**
   * Returns whether the identity provider has verified the user's e-mail address. Microsoft Entra
   * ID uses the claim xms_edov instead of email_verified. That claim is about the address in the ID
   * token, so it counts only if the token contains an address.
   */
  private static boolean isVerified(OidcUser person) {
    OidcIdToken token = person.getIdToken();
    return person.getEmailVerified() != null
        ? person.getEmailVerified()
        : token.getEmail() != null
            && String.valueOf(token.getClaims().get("xms_edov")).matches("true|1");
  }

  private static boolean includes(List<String> entries, OidcUser person) {
    String address = person.getEmail().toLowerCase(Locale.ROOT);
    // A private Google account can keep a company address after its owner has left. So allowing a
    // domain admits only accounts that an organisation manages, which have the claim "hd".
    boolean isPrivate =
        String.valueOf(person.getClaims().get("iss")).endsWith("accounts.google.com")
            && !person.hasClaim("hd");
    return entries.contains(address)
        || !isPrivate && entries.contains(address.substring(address.indexOf('@')));
  }
}
