package io.twinbox.operate;

import static io.twinbox.operate.LocalIssuer.verified;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.JOSEException;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.CookieManager;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the OpenID Connect login over HTTP. Twinbox starts while the issuer is unavailable. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PersonalLoginTest extends TwinboxTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CONSOLE = "io.twinbox:type=Console";
  private static final String JOLOKIA = "/actuator/hawtio/jolokia";
  private static final String PASSWORD = "the-shared-password";
  private static final String PROVIDER_KEY = "the-key-of-a-provider";
  private static final String VIEWER = "vic@example.com";
  private static final String OPERATOR = "mia@example.com";
  private static final String REFUSAL = VIEWER + " has read-only access";

  private LocalIssuer issuer;
  private TwinboxProcess twinbox;
  private HttpResponse<String> loginWithoutIssuer;

  static TwinboxProcess.Launch withLogin(TwinboxProcess.Launch process, LocalIssuer issuer) {
    return process
        .with("SERVER_ADDRESS", "127.0.0.1", "TWINBOX_OPERATE_SHOW_PAYLOADS", "true")
        .with("SPRING_SECURITY_OAUTH2_CLIENT_PROVIDER_ACME_ISSUER_URI", issuer.url())
        .with("SPRING_SECURITY_OAUTH2_CLIENT_REGISTRATION_ACME_CLIENT_ID", LocalIssuer.CLIENT)
        .with("SPRING_SECURITY_OAUTH2_CLIENT_REGISTRATION_ACME_CLIENT_SECRET", "${LOGIN_SECRET}")
        .with("LOGIN_SECRET", LocalIssuer.SECRET)
        .with("TWINBOX_OPERATE_VIEWERS", "@Example.com")
        .with("TWINBOX_OPERATE_OPERATORS", "MIA@example.com, kim@example.org");
  }

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    createTopicAndSubscription();
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - setHeader: {name: key, simple: "Bearer {{provider.key}}"}
              - to: sql:file:{{twinbox.topic-dir}}/post.sql?noop=true
        """);
    jdbc.execute(
        "CREATE FUNCTION tidy() RETURNS void LANGUAGE sql AS 'DELETE FROM effect'; CREATE SEQUENCE invoice");
    topicFile("wipe.operation.sql", "DELETE FROM effect");
    topicFile("tidy.operation.sql", "SELECT tidy()");
    topicFile("number.operation.sql", "SELECT nextval('invoice')");
    try {
      issuer = new LocalIssuer();
    } catch (JOSEException e) {
      throw new IOException(e);
    }
    issuer.available = false;
    twinbox =
        withLogin(configure(TwinboxProcess.classes("login"), "dispatch,consume,maintain"), issuer)
            .with("SPRING_SECURITY_USER_PASSWORD", PASSWORD, "PROVIDER_KEY", PROVIDER_KEY)
            .with(
                "MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE",
                "health,prometheus,hawtio,jolokia,loggers,env")
            .start()
            .ready();
    put("moved without the issuer");
    eventually().until(() -> count("effect") == 1);
    loginWithoutIssuer = new Browser().get("/oauth2/authorization/acme");
    issuer.available = true;
  }

  @AfterEach
  void noSecretIsLogged() {
    assertThat(twinbox.output()).doesNotContain(issuer.secrets).doesNotContain(PASSWORD, "\tat ");
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    twinbox.close();
    issuer.close();
    super.stopEverything();
  }

  @Test
  void theLoginExplainsItsFailureIfTheIdentityProviderIsUnavailable() {
    assertThat(loginWithoutIssuer.statusCode()).isEqualTo(503);
    assertThat(loginWithoutIssuer.body()).contains("issuer may be unavailable");
    assertThat(twinbox.output()).containsPattern("`acme` cannot begin.*" + issuer.url());
  }

  @ParameterizedTest
  @CsvSource({
    "vic@example.com, true",
    "VIC@EXAMPLE.COM, true",
    "Mia@Example.com, false",
    "kim@example.org, false"
  })
  void rolesAreAssignedByEmailAddressOrDomainIgnoringCase(String address, boolean viewOnly) {
    Browser person = loggedIn(address);

    assertThat(person.describe().get("viewOnly").asBoolean()).isEqualTo(viewOnly);
    assertThat(person.get("/actuator/hawtio/user").body()).isEqualTo('"' + address + '"');
  }

  @ParameterizedTest
  @CsvSource({
    "eve@example.org, true, eve@example.org may not use this console",
    "eve@notexample.com, true, may not use this console",
    "eve@sub.example.com, true, may not use this console",
    "eve@example.com.example.org, true, may not use this console",
    "eve@example.org@example.com, true, no e-mail address",
    "\u212Aim@example.org, true, no e-mail address",
    ", true, no e-mail address",
    "mia@example.com, false, does not say that mia@example.com is verified",
    "mia@example.com, , does not say that mia@example.com is verified"
  })
  void anUnlistedOrUnverifiedEmailAddressIsRejectedWithTheReason(
      String address, Boolean verified, String why) {
    Map<String, Object> claims = new HashMap<>();
    claims.put("email", address);
    claims.put("email_verified", verified);
    Browser person = loggedIn(OPERATOR);

    HttpResponse<String> page = person.logIn(claims);

    assertThat(page.statusCode()).isEqualTo(403);
    assertThat(page.body()).contains(why);
    assertThat(person.post(JOLOKIA, Map.of("type", "version")).statusCode()).isEqualTo(401);
  }

  @Test
  void anEmailAddressThatEntraIdHasVerifiedIsAccepted() {
    Browser person = new Browser();

    person.logIn(Map.of("email", OPERATOR, "xms_edov", true));

    assertThat(person.describe().get("viewOnly").asBoolean()).isFalse();
    assertThat(new Browser().logIn(Map.of("email", OPERATOR, "xms_edov", false)).body())
        .contains("does not say that mia@example.com is verified");
  }

  @ParameterizedTest
  @CsvSource({"aud, invalid_id_token", "iss, invalid_id_token", "nonce, invalid_nonce"})
  void loginFailsIfAClaimOfTheIdTokenHasTheWrongValue(String claim, String error) {
    Map<String, Object> claims = new HashMap<>(verified(OPERATOR));
    claims.put(claim, "http://127.0.0.1/other");

    assertThat(new Browser().logIn(claims).body()).contains("The login failed (" + error);
  }

  @Test
  void theAuditTrailRecordsTheLoggedInUserEvenIfTheRequestNamesAnother() {
    String id = put("looked at").toString();
    Browser mia = loggedIn(OPERATOR);

    mia.run("payload", Map.of("id", id, "who", "eve", "application_name", "eve"), true);
    mia.post(JOLOKIA, exec("io.twinbox:type=Operations", "erase", id, "asked to"));

    assertThat(jdbc.queryForList("SELECT who FROM twinbox_audit", String.class))
        .hasSize(2)
        .allMatch(who -> who.endsWith("/" + OPERATOR));
  }

  @Test
  void aViewerCanRunOnlyReadOnlyOperations() {
    String id = put("not for viewers").toString();
    Map<String, String> values =
        Map.of("id", id, "ids", id, "for", id, "group", "group-0", "repair", "1", "reason", "why");
    long audited = count("twinbox_audit");
    Browser vic = loggedIn(VIEWER);
    List<String> refused = new ArrayList<>();
    List<String> run = new ArrayList<>();

    for (JsonNode operation : vic.describe().get("operations")) {
      String name = operation.get("name").asText();
      for (boolean commit : List.of(false, true)) {
        JsonNode result = vic.run(name, values, commit);
        if (operation.get("refused").asBoolean() || name.matches("wipe|tidy|number")) {
          assertThat(result.path("error").asText()).as(name).startsWith(REFUSAL);
          refused.add(name);
        } else {
          assertThat(result.has("rows")).as("%s: %s", name, result).isTrue();
          run.add(name);
        }
      }
    }

    assertThat(refused).contains("payload", "erase", "pause", "resume", "wipe", "tidy", "number");
    assertThat(run).contains("overview", "failures", "search", "event", "audit");
    assertThat(count("twinbox_audit")).isEqualTo(audited);
    assertThat(effects()).contains("moved without the issuer");
    assertThat(count("invoice WHERE is_called")).isZero();
  }

  @Test
  void aViewerCannotChangeAnythingThroughJolokia() {
    Browser vic = loggedIn(VIEWER);
    String route = vic.search("org.apache.camel:type=routes,name=\"dispatch\",*").get(0).asText();
    String context = vic.search("org.apache.camel:type=context,*").get(0).asText();
    List<Map<String, Object>> requests =
        List.of(
            exec(route, "stop()"),
            exec(route, "stop(long)", "1"),
            exec(route, "start"),
            exec(route, "suspend()"),
            exec(route, "reset()"),
            exec(route, "dumpRouteAsXml(boolean)", "true"),
            exec(context, "dumpRoutesAsYaml(boolean)", "true"),
            exec(context, "stop()"),
            exec("io.twinbox:type=Operations", "produce-clear-rejects", "why"),
            exec("io.twinbox:type=Oper*", "wipe"),
            exec("java.lang:type=Memory", "gc"),
            Map.of("type", "write", "mbean", route, "attribute", "Tracing", "value", true));

    for (String path : List.of(JOLOKIA, "/actuator/jolokia/")) {
      for (Map<String, Object> request : requests) {
        assertThat(json(vic.post(path, request).body()).get("status"))
            .as("%s", request)
            .hasToString("403");
      }
      assertThat(json(vic.post(path, requests).body()).findValuesAsText("status"))
          .hasSameSizeAs(requests)
          .containsOnly("403");
      assertThat(vic.get(path.replaceFirst("/$", "") + "/exec/io.twinbox:type=Operations/wipe"))
          .matches(link -> link.statusCode() == 403 || link.body().contains("\"status\":403"));
    }
    assertThat(vic.post(JOLOKIA, Map.of("type", "notification", "command", "register")).body())
        .contains("\"status\":403");
    assertThat(vic.post(JOLOKIA, requests.get(0)).body()).contains(REFUSAL);
    assertThat(
            vic.post(JOLOKIA, Map.of("type", "read", "mbean", route, "attribute", "State")).body())
        .contains("Started");
    assertThat(json(loggedIn(OPERATOR).post(JOLOKIA, exec(route, "reset()")).body()).get("status"))
        .hasToString("200");
  }

  @Test
  void aViewerCannotReadSecretsThroughJmx() {
    Browser vic = loggedIn(VIEWER);
    String context = vic.search("org.apache.camel:type=context,*").get(0).asText();
    List<Map<String, Object>> requests =
        new ArrayList<>(List.of(exec(context, "dumpRoutesAsXml()")));
    for (JsonNode bean : vic.search("*:*")) {
      requests.add(Map.of("type", "read", "mbean", bean.asText()));
    }

    String everything = vic.post(JOLOKIA + "?ignoreErrors=true", requests).body();

    assertThat(everything).contains("Bearer {{provider.key}}", "pause_age_seconds.consume");
    assertThat(json(everything))
        .filteredOn(
            bean -> bean.toString().matches(".*(the-(key|shared|client)-|without the issuer).*"))
        .isEmpty();
  }

  @Test
  void theEnvAndLoggersEndpointsAreOnlyForOperators() {
    Browser vic = loggedIn(VIEWER);
    Map<String, String> level = Map.of("configuredLevel", "INFO");

    assertThat(vic.get("/actuator/env").statusCode()).isEqualTo(403);
    assertThat(vic.post("/actuator/loggers/any", level).statusCode()).isEqualTo(403);
    assertThat(vic.get("/actuator/health").statusCode()).isEqualTo(200);
    assertThat(loggedIn(OPERATOR).post("/actuator/loggers/any", level).statusCode()).isEqualTo(204);
  }

  @Test
  void theSharedPasswordOpensOnlyMetricsAndHealth() {
    Browser prometheus = new Browser();
    assertThat(prometheus.get("/actuator/prometheus").statusCode()).isEqualTo(401);
    assertThat(prometheus.get("/actuator/hawtio/user").headers().map())
        .doesNotContainKey("www-authenticate");
    prometheus.headers.put(
        "Authorization",
        "Basic " + Base64.getEncoder().encodeToString(("user:" + PASSWORD).getBytes(UTF_8)));

    assertThat(prometheus.get("/actuator/prometheus").body()).contains("twinbox_");
    assertThat(prometheus.get("/actuator/health").body()).contains("\"db\"");
    for (String path : List.of("/actuator/hawtio/", "/actuator/jolokia", "/actuator/env")) {
      assertThat(prometheus.get(path).statusCode()).as(path).isEqualTo(403);
    }
    assertThat(prometheus.post(JOLOKIA, exec(CONSOLE, "describe")).statusCode()).isEqualTo(403);
    assertThat(prometheus.cookies.getCookieStore().getCookies())
        .extracting(HttpCookie::getName)
        .containsOnly("XSRF-TOKEN");
  }

  @Test
  void aViewerWhoLogsInAfterAnOperatorIsOnlyAViewer() {
    Browser shared = loggedIn(OPERATOR);

    shared.logIn(verified(VIEWER));

    assertThat(shared.run("wipe", Map.of(), true).get("error").asText()).startsWith(REFUSAL);
    assertThat(shared.get("/actuator/env").statusCode()).isEqualTo(403);
  }

  @Test
  void aLoginEndsWithALogoutOrAfterTwelveHours() {
    Browser mia = loggedIn(OPERATOR);
    assertThat(mia.get("/actuator/hawtio/auth/logout").body()).contains("You are logged out");
    assertThat(mia.post(JOLOKIA, exec(CONSOLE, "describe")).statusCode()).isEqualTo(401);

    Map<String, Object> old = new HashMap<>(verified(OPERATOR));
    old.put("iat", Instant.now().minus(Duration.ofHours(13)).getEpochSecond());
    assertThat(mia.logIn(old).statusCode()).isEqualTo(302);
    assertThat(mia.post(JOLOKIA, exec(CONSOLE, "describe")).statusCode()).isEqualTo(401);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void unfinishedLoginsAreLimitedSoThatTheyCannotExhaustMemory() {
    Browser mia = loggedIn(OPERATOR);
    Browser stranger = new Browser();
    assertThat(stranger.get("/login").headers().allValues("Set-Cookie"))
        .noneMatch(cookie -> cookie.startsWith("JSESSIONID"));

    for (int i = 0; i < 2000; i++) {
      stranger.get("/oauth2/authorization/acme");
      stranger.cookies.getCookieStore().removeAll();
    }

    assertThat(stranger.get("/oauth2/authorization/acme").statusCode()).isEqualTo(503);
    assertThat(mia.describe().has("topic")).isTrue();
  }

  private Browser loggedIn(String address) {
    Browser browser = new Browser();
    assertThat(browser.logIn(verified(address)).headers().firstValue("Location"))
        .hasValue("/actuator/hawtio");
    return browser;
  }

  private static Map<String, Object> exec(String bean, String operation, Object... arguments) {
    return Map.of(
        "type", "exec", "mbean", bean, "operation", operation, "arguments", List.of(arguments));
  }

  private static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new AssertionError(text, e);
    }
  }

  private class Browser {
    final CookieManager cookies = new CookieManager();
    final Map<String, String> headers = new HashMap<>();
    private final HttpClient client = HttpClient.newBuilder().cookieHandler(cookies).build();

    HttpResponse<String> logIn(Map<String, Object> claims) {
      issuer.next(claims);
      String page = get("/oauth2/authorization/acme").headers().firstValue("Location").get();
      return get(get(page).body().split("\"")[1]);
    }

    JsonNode describe() {
      return json(value(exec(CONSOLE, "describe")).asText());
    }

    JsonNode run(String operation, Map<String, String> values, boolean commit) {
      String arguments = JSON.valueToTree(values).toString();
      return json(value(exec(CONSOLE, "run", operation, arguments, "", commit)).asText());
    }

    JsonNode search(String pattern) {
      return value(Map.of("type", "search", "mbean", pattern));
    }

    JsonNode value(Map<String, Object> request) {
      JsonNode response = json(post(JOLOKIA, request).body());
      assertThat(response.get("status")).as("%s", response).hasToString("200");
      return response.get("value");
    }

    HttpResponse<String> get(String path) {
      return send(to(path));
    }

    HttpResponse<String> post(String path, Object body) {
      HttpRequest.Builder request = to(path).header("Content-Type", "application/json");
      cookies.getCookieStore().getCookies().stream()
          .filter(cookie -> cookie.getName().equals("XSRF-TOKEN"))
          .forEach(cookie -> request.header("X-XSRF-TOKEN", cookie.getValue()));
      return send(
          request.POST(HttpRequest.BodyPublishers.ofString(JSON.valueToTree(body).toString())));
    }

    private HttpRequest.Builder to(String path) {
      return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + twinbox.port()).resolve(path));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
      headers.forEach(request::header);
      try {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      } catch (IOException | InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }
}
