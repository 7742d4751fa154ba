package io.twinbox.operate;

import static org.springframework.http.HttpMethod.GET;
import static org.springframework.http.HttpMethod.POST;
import static org.springframework.web.util.HtmlUtils.htmlEscape;

import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.StartupException;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import org.apache.catalina.session.StandardManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.Cookie;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.security.config.ObjectPostProcessor;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.oauth2.client.oidc.userinfo.OidcUserService;
import org.springframework.security.oauth2.client.web.HttpSessionOAuth2AuthorizedClientRepository;
import org.springframework.security.oauth2.client.web.OAuth2AuthorizationRequestRedirectFilter;
import org.springframework.security.oauth2.core.OAuth2AuthenticationException;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.security.web.authentication.logout.LogoutFilter;
import org.springframework.security.web.authentication.logout.SecurityContextLogoutHandler;
import org.springframework.web.filter.OncePerRequestFilter;

/** Configures the console's per-user login with OpenID Connect, and serves the login page. */
final class PersonalLogin implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {

  private static final Logger log = LoggerFactory.getLogger(PersonalLogin.class);

  /** Logins expire, because an open browser tab would keep a disabled account's session alive. */
  private static final Duration MAX_LOGIN_AGE = Duration.ofHours(12);

  /** Limits memory use. With OpenID Connect, any visitor creates a session by starting a login. */
  private static final int MAX_SESSIONS = 2000;

  private static final String[] METRICS_AND_HEALTH = {
    "/actuator/prometheus", "/actuator/health/**"
  };

  private static final String PAGE =
      """
      <!doctype html>
      <html lang="en">
      <meta name="viewport" content="width=device-width, initial-scale=1">
      <title>Twinbox</title>
      <style>
        :root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif }
        main { max-width: 30rem; margin: 15vh auto; padding: 1rem; overflow-wrap: anywhere }
        a { display: inline-block; padding: .5rem 1.5rem; border-radius: 2rem; background: #06c; color: #fff; text-decoration: none }
      </style>
      <main><h1>Twinbox</h1><p>%s</p>%s</main>
      """;

  private final People people;
  private final Issuers issuers;

  PersonalLogin(TwinboxProperties.Operate settings, Environment environment) {
    people = People.of(settings);
    issuers = settings.loginRequired() ? new Issuers(environment) : null;
    if (isOn() && people.isEmpty()) {
      throw new StartupException(
          "The login with OpenID Connect would refuse everybody",
          "Set TWINBOX_OPERATE_OPERATORS or TWINBOX_OPERATE_VIEWERS, such as to mia@example.com"
              + " or @example.com.");
    }
    if (settings.loginRequired() && !isOn() && !people.isEmpty()) {
      throw Issuers.missing("REGISTRATION", "google", "CLIENT_ID");
    }
  }

  boolean isOn() {
    return issuers != null && !issuers.names().isEmpty();
  }

  @Override
  public void customize(TomcatServletWebServerFactory tomcat) {
    if (isOn()) {
      // Use SameSite=Lax, because browsers omit a Strict cookie on the redirect from the issuer.
      tomcat.getSettings().getSession().getCookie().setSameSite(Cookie.SameSite.LAX);
    }
    tomcat.addContextCustomizers(context -> {
      StandardManager sessions = new StandardManager();
      sessions.setMaxActiveSessions(MAX_SESSIONS);
      context.setManager(sessions);
    });
  }

  void configure(HttpSecurity http) {
    http.authorizeHttpRequests(requests ->
        requests
            .requestMatchers(GET, METRICS_AND_HEALTH)
            .authenticated()
            // Read-only users may use the JMX API, as Viewer.Restricted blocks writes.
            .requestMatchers(GET, "/actuator/hawtio/**")
            .hasAnyAuthority(People.VIEWER, People.OPERATOR)
            .requestMatchers(POST, "/actuator/jolokia/**", "/actuator/hawtio/jolokia/**")
            .hasAnyAuthority(People.VIEWER, People.OPERATOR)
            .anyRequest()
            .hasAuthority(People.OPERATOR));
    OidcUserService accounts = new OidcUserService();
    http.oauth2Login(login ->
        login
            .clientRegistrationRepository(issuers)
            .authorizedClientRepository(new HttpSessionOAuth2AuthorizedClientRepository())
            .userInfoEndpoint(
                info -> info.oidcUserService(user -> people.admit(accounts.loadUser(user))))
            .loginPage("/login")
            .successHandler(WebSecurity::openLink)
            .failureHandler(this::failed)
            .withObjectPostProcessor(
                new ObjectPostProcessor<OAuth2AuthorizationRequestRedirectFilter>() {
                  @Override
                  public <F extends OAuth2AuthorizationRequestRedirectFilter> F postProcess(
                      F filter) {
                    filter.setAuthenticationFailureHandler(PersonalLogin.this::failedToStart);
                    return filter;
                  }
                }));
    http.exceptionHandling(
        failures -> failures.authenticationEntryPoint(PersonalLogin::askToLogIn));
    http.addFilterBefore(new Pages(), LogoutFilter.class);
  }

  static boolean asksForPage(HttpServletRequest request) {
    return String.valueOf(request.getHeader(HttpHeaders.ACCEPT)).contains("text/html");
  }

  private static void askToLogIn(
      HttpServletRequest request, HttpServletResponse response, AuthenticationException failure)
      throws IOException {
    if (asksForPage(request)) {
      response.sendRedirect(request.getContextPath() + "/login");
      return;
    }
    // Offer Basic auth only for metrics and health, so that the console shows no password prompt.
    if (request.getServletPath().matches("/actuator/(prometheus|health.*)")) {
      response.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Basic realm=\"Realm\"");
    }
    response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
  }

  private void failedToStart(
      HttpServletRequest request, HttpServletResponse response, AuthenticationException failure)
      throws IOException {
    String id = request.getRequestURI().replaceFirst(".*/", "");
    if (issuers.names().containsKey(id)) {
      log.warn("The login `{}` cannot begin: {}", id, failure.getMessage());
    }
    page(
        request,
        response,
        503,
        "The login cannot begin. The issuer may be unavailable; the log says why.");
  }

  private void failed(
      HttpServletRequest request, HttpServletResponse response, AuthenticationException failure)
      throws IOException {
    // Show only the error code, because the description may quote tokens from the issuer.
    String code =
        failure instanceof OAuth2AuthenticationException e
                && e.getError().getErrorCode().matches("\\w{1,40}")
            ? e.getError().getErrorCode()
            : "unknown_error";
    String why =
        failure instanceof People.Refusal
            ? failure.getMessage()
            : "The login failed (%s). Try again. If it keeps failing, check the client's id and secret, and that Twinbox can reach the issuer."
                .formatted(code);
    // Log only requests that have a login session, so that stray requests cannot flood the log.
    if (request.getSession(false) != null) {
      log.info("Refused a login: {}", why);
    }
    logOut(request, response);
    page(request, response, 403, why);
  }

  private static void logOut(HttpServletRequest request, HttpServletResponse response) {
    new SecurityContextLogoutHandler().logout(request, response, null);
  }

  private void page(
      HttpServletRequest request, HttpServletResponse response, int status, String text)
      throws IOException {
    String links =
        issuers.names().entrySet().stream()
            .map(client ->
                "<p><a href=\"%s/oauth2/authorization/%s\">Log in with %s</a></p>"
                    .formatted(
                        request.getContextPath(),
                        htmlEscape(client.getKey()),
                        htmlEscape(client.getValue())))
            .collect(Collectors.joining());
    response.setStatus(status);
    response.setHeader(HttpHeaders.CONTENT_TYPE, "text/html;charset=UTF-8");
    response.getWriter().write(PAGE.formatted(htmlEscape(text), links));
  }

  /** Serves the login pages in a filter, because the management port may have no controllers. */
  private class Pages extends OncePerRequestFilter {
    @Override
    protected void doFilterInternal(
        HttpServletRequest request, HttpServletResponse response, FilterChain chain)
        throws IOException, ServletException {
      Authentication login = SecurityContextHolder.getContext().getAuthentication();
      if (login != null
          && login.getPrincipal() instanceof OidcUser person
          && person.getIssuedAt().plus(MAX_LOGIN_AGE).isBefore(Instant.now())) {
        logOut(request, response);
      }
      String path = request.getServletPath();
      if (path.equals("/login")) {
        page(request, response, 200, "Log in to open the console.");
      } else if (path.equals("/actuator/hawtio/auth/logout")) {
        logOut(request, response);
        page(request, response, 200, "You are logged out.");
      } else {
        chain.doFilter(request, response);
      }
    }
  }
}
