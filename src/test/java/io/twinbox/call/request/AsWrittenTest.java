package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider.Answer;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a request has what the route has set, and nothing in place of an absent value. */
class AsWrittenTest extends CallRouteFixture {
  private static final Map<String, String> SHORTHAND =
      Map.of(
          "$FORM", "setHeader: {name: Content-Type, constant: application/x-www-form-urlencoded}",
          "$BODY", "setBody: {simple: '${map(invoice_now, true)}'}",
          "$DELETE", "to: PROVIDER/a?httpMethod=DELETE",
          "$POST", "to: PROVIDER/a");

  @BeforeEach
  void refundWithoutAmount() {
    payload = "{\"charge\": \"ch_1\", \"amount\": null, \"lines\": [{\"tax\": null}]}";
    rows = "[{\"id\": 1}]";
    provider.answerWith(request -> new Answer(200, "{}"));
  }

  private static String route(String steps) {
    String yaml = "- unmarshal: {json: {}}\n- " + steps.replace(" ;; ", "\n- ");
    for (Map.Entry<String, String> word : SHORTHAND.entrySet()) {
      yaml = yaml.replace(word.getKey(), word.getValue());
    }
    return yaml;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          $FORM ;; $BODY ;; $DELETE                                  | DELETE /a invoice_now=true
          $BODY ;; marshal: {json: {}} ;; setHeader: {name: CamelHttpMethod, constant: delete} ;; $POST | DELETE /a {"invoice_now":"true"}
          $FORM ;; setBody: {constant: '{"a": 1}'} ;; unmarshal: {json: {}} ;; $DELETE | DELETE /a a=1
          $BODY ;; to: PROVIDER/b?httpMethod=GET ;; $DELETE          | DELETE /a {"invoice_now":"true"}
          $FORM ;; $DELETE                                           | DELETE /a
          setBody: {constant: a-b} ;; setBody: {simple: '<n>${trim()} ${replace(-,+)}${uppercase(c)}</n>'} ;; $POST | POST /a <n>a-b a+bC</n>
          $BODY ;; to: {uri: PROVIDER/b, variableReceive: b} ;; $DELETE | DELETE /a
          $BODY ;; to: sql:SELECT 1 AS id ;; $DELETE                 | DELETE /a
          setBody: {simple: '${body[lines]}'} ;; split: {simple: '${body}', steps: [to: 'PROVIDER/a?httpMethod=DELETE']} | DELETE /a
          $FORM ;; $POST?httpMethod=GET                              | GET /a
          to: 'PROVIDER/a?z=a%2Bb%26c=1&y=RAW(a+b&c)&httpMethod=GET' | GET /a?z=a%2Bb%26c=1&y=a%2Bb%26c
          to: 'PROVIDER/a?filter[status]=a;b&httpMethod=GET'         | GET /a?filter%5Bstatus%5D=a%3Bb
          to: 'PROVIDER/a?e=RAW(a+1)&e=RAW(b+2)&httpMethod=GET'      | GET /a?e=a%2B1&e=b%2B2
          to: 'PROVIDER/b?key=k&httpMethod=GET' ;; setBody: {simple: "${map(shown, ${iif(${header.CamelHttpRawQuery} == null,no,yes)})}"} ;; $POST | POST /a {"shown":"no"}
          to: {uri: 'PROVIDER/b?key=k&httpMethod=GET', variableReceive: r} ;; setBody: {simple: "${map(shown, ${iif(${variables} contains 'key=k',yes,no)})}"} ;; $POST | POST /a {"shown":"no"}
          $FORM ;; $BODY ;; $DELETE&deleteWithBody=false             | DELETE /a
          to: {uri: PROVIDER/a, parameters: {httpMethod: GET, q: 'a ü'}} | GET /a?q=a%20%C3%BC
          setHeader: {name: CamelHttpQuery, constant: b=2&c=3} ;; $DELETE&a=1&b=1 | DELETE /a?a=1&b=2&c=3
          setHeader: {name: CamelHttpUri, constant: 'PROVIDER/b?t=x'} ;; $DELETE&a=1 | DELETE /b?t=x&a=1
          setHeader: {name: CamelHttpPath, constant: '/b?t=x'} ;; $DELETE&a=1 | DELETE /a/b?t=x&a=1
          $FORM ;; setBody: {simple: '${optional(${body})}'} ;; $POST | POST /a charge=ch_1
          $FORM ;; setBody: {simple: '${map(a, 1, b, ${optional(${body[amount]})}, c, ${optional(${body[lines]})})}'} ;; $POST | POST /a a=1
          setBody: {simple: '${optional(${body[amount]})}'} ;; marshal: {json: {}} ;; $POST | POST /a null
          setBody: {simple: '${body[lines]}'} ;; $POST               | POST /a [{"tax":null}]
          setHeader: {name: Content-Type, constant: 'application/x-www-form-urlencoded; charset=ISO-8859-1'} ;; setBody: {simple: '${map(a, ü)}'} ;; $POST | POST /a a=%FC
          """)
  void theLastRequestIs(String steps, String expected) {
    call(route(steps), Map.of());

    assertThat(provider.requests())
        .map(it -> (it.method() + " " + it.path() + " " + it.body()).strip())
        .last()
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          setBody: {simple: '${body[refund]}'} ;; marshal: {json: {}}             | is null
          setBody: {simple: '${body[amount]}'} ;; to: dataformat:jackson:marshal  | is null
          setBody: {simple: '<n>${body[lines][0]}</n>'}                           | is an object
          setHeader: {name: Content-Type, constant: 'application/x-www-form-urlencoded; charset=ISO-8859-1'} ;; setVariable: {name: a, simple: '${uppercase(ü)}'} ;; setBody: {simple: 'a=${variable.a}'} | with `map`
          setBody: {simple: '<n>${trim()}</n>'}                                   | the body is an object
          marshal: {json: {}, variableSend: none}                                 | is null
          $FORM                                                                   | a field that is null
          $FORM ;; setBody: {simple: '${map(lines, ${body[lines]})}'}             | a field that is null
          setHeader: {name: '{{account.header}}', simple: '${body[account]}'}     | is missing
          setHeader: {name: '${properties:account.header}', simple: '${body[amount]}'} | is null
          setHeader: {name: Content-Type, constant: 'text/plain; charset=ISO-8859-1'} ;; setBody: {constant: 東} | ISO-8859-1 lacks
          """)
  void noRequestIsSentIfItWouldLackAValue(String steps, String error) {
    settings.setProperty("account.header", "Stripe-Account");

    assertThat(failure(route(steps + " ;; $POST"))).hasMessageContaining(error);
    assertThat(provider.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"date", "cache-control", "pragma", "via", "warning", "host"})
  void aHeaderIsSentIfTheRouteHasSetItButNotIfAnAttributeOrAResponseHas(String name) {
    provider.answerWith(request -> new Answer(200, "{}", Map.of(name, "theirs")));

    call(
        route(
            "$DELETE ;; $DELETE ;; setHeader: {name: %s, constant: ours} ;; $DELETE ;; $DELETE"
                .formatted(name)),
        Map.of(name, "theirs"));

    String unset = name.equals("host") ? URI.create(provider.url()).getAuthority() : null;
    assertThat(provider.requests())
        .extracting(request -> request.headers().get(name))
        .containsExactly(unset, unset, "ours", "ours");
  }
}
