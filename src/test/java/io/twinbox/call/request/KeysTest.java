package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Finding;
import io.twinbox.local.provider.LocalProvider.Answer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.ConnectionCallback;

/** Tests that a repeat has the keys of the first attempt, and that two effects never share them. */
class KeysTest extends CallRouteFixture {
  private static final Map<String, String> SHORTHAND =
      Map.of(
          "$POST", "to: PROVIDER/charges",
          "$OTHER", "to: PROVIDER/transfers",
          "$KEY", "setHeader: {name: Idempotency-Key, simple:",
          "$PAYPAL", "setHeader: {name: PayPal-Request-Id, simple:",
          "$EVENT", "${header.Idempotency-Key}",
          "$INDEX", "${exchangeProperty.CamelSplitIndex}",
          "$PARSE", "unmarshal: {json: {}}");

  private static String route(String steps) {
    String yaml = "- " + steps.replace(" ;; ", "\n- ");
    for (Map.Entry<String, String> word : SHORTHAND.entrySet()) {
      yaml = yaml.replace(word.getKey(), word.getValue());
    }
    return yaml;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$KEY '${uuid}'}",
        "$KEY '$EVENT-${date:now:yyyyMMdd}'}",
        "$KEY '${exchangeId}'}",
        "$KEY '${hash(${random(1000)})}'}",
        "$KEY '${header.CamelGooglePubsubMessageId}'}",
        "$KEY '${bean:type:java.util.UUID?method=randomUUID}'}",
        "$PAYPAL '${uuid}'}",
        "setVariable: {name: a, simple: '${date:now}'} ;; $KEY '$EVENT/${date:variable.a:HHmmss}'}",
        "setHeader: {name: idempotency-key, method: {beanType: java.util.UUID, method: randomUUID}}",
        "setHeader: {name: '{{key.header}}', simple: '${uuid}'}",
        "setHeader: {name: webhook-id, simple: 'msg_${uuid}'}",
        "setHeader: {name: CamelHttpPath, simple: '/a?requestid=${uuid}'}",
        "setProperty: {name: a, simple: '${uuid}'} ;; setVariable: {name: b, exchangeProperty: a} ;; $KEY '${variable.b.trim()}'}",
        "filter: {header: a, steps: [$KEY '${uuid}'}]}",
        "setBody: {simple: '${map(idempotency_key, ${uuid}, a, 1)}'}",
        "setBody: {simple: '${map(at, ${date:now:ss})}'} ;; $KEY '${hash(${body})}'}",
        "setVariable: {name: a, simple: '${uuid}'} ;; setBody: {simple: '{\"a\": {\"b\": 1}, \"idempotencyKey\": \"${variable.a}\"}'}",
        "setBody: {simple: 'a=1&idempotency_key=${uuid}'}",
        "setBody: {simple: '<pay><RequestID>${uuid}</RequestID></pay>'}",
        "setBody: {simple: '<pay><RequestId xmlns=\"urn:a\"><![CDATA[${uuid}]]></RequestId></pay>'}",
        "to: {uri: 'sql:SELECT gen_random_uuid()?outputType=SelectOne', variableReceive: a} ;; $KEY '${variable.a}'}",
        "to: 'sql:SELECT 1 AS a, CAST(now() AS text) AS b?outputType=SelectOne' ;; $KEY '${body[b]}'}"
      })
  void aKeyThatCanChangeIsRefusedUnlessTheRequestNeedsNone(String steps) {
    settings.setProperty("key.header", "X-Idempotency-Key");
    String call = route(steps + " ;; $POST");

    assertThat(mistakes(call)).singleElement().asString().contains("can change between attempts");
    for (String free : List.of("?httpMethod=PUT", "?grant_type=password", "?allowAnyKey=true")) {
      assertThat(mistakes(call + free)).isEmpty();
    }
    allowSharedKeys();
    assertThat(mistakes(call)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$POST ;; $OTHER",
        "$KEY '$EVENT/a'} ;; $POST ;; $OTHER",
        "$KEY '$EVENT/a'} ;; $POST ;; $KEY '$EVENT/a'} ;; $OTHER",
        "$KEY '$EVENT'} ;; $POST ;; $KEY '${header.outbox_id}'} ;; $OTHER",
        "$PAYPAL '$EVENT'} ;; $KEY '$EVENT/a'} ;; $POST ;; $KEY '$EVENT/b'} ;; $OTHER",
        "$POST ;; setBody: {simple: '${map(metadata, ${map(idempotency_key, $EVENT)})}'} ;; $OTHER",
        "filter: {simple: \"${header.a} == 'x'\", steps: [$POST]} ;; filter: {simple: \"${header.b} == 'y'\", steps: [$OTHER]}",
        "split: {simple: '${body}', steps: [$KEY '$EVENT/a'}, $POST]}",
        "split: {simple: '${body}', steps: [setBody: {simple: '${map(metadata, ${map(request_id, ${body[sku]})})}'}, $POST]}",
        "setBody: {simple: '${map(idempotency_key, 7b0f3ec5)}'} ;; $POST",
        "setBody: {simple: '${map(idempotency_key, $EVENT)}'} ;; $POST ;; setBody: {simple: '${map(idempotency_key, $EVENT)}'} ;; $KEY '$EVENT/b'} ;; $OTHER",
        "to: PROVIDER/oauth/token ;; $POST",
        "setBody: {constant: '{\"note\": \"my grant_type\"}'} ;; $POST ;; $OTHER",
        "setHeader: {name: Idempotency-Key, constant: '$EVENT/a'} ;; $POST",
        "split: {simple: '${body}', steps: [$KEY 'line-$INDEX'}, $POST]}"
      })
  void keysThatTwoEffectsShareAreRefused(String steps) {
    assertThat(mistakes(route(steps)))
        .as(steps)
        .singleElement()
        .asString()
        .contains("same idempotency key");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setHeader: {name: X-Time, simple: '${date:now:ss}'} ;; setHeader: {name: X-Signature, simple: '${hash($EVENT.${header.X-Time})}'} ;; $POST",
        "setBody: {simple: '${map(idempotency_key, $EVENT, at, ${date:now:ss}, id, ${header.a})}', note: on purpose} ;; $KEY '${body[id]}'} ;; $POST",
        "$KEY '${uuid}'} ;; to: PROVIDER/a?httpMethod=GET ;; $KEY '${header.a}', note: on purpose} ;; setBody: {constant: '{}'} ;; $POST",
        "setHeader: {name: X-Request-Id, simple: '${uuid}'} ;; log: '${header.X-Request-Id}' ;; removeHeader: X-Request-Id ;; $POST",
        "to: {uri: 'sql:SELECT id, now() AS at FROM a WHERE b < now()?outputType=SelectOne', variableReceive: a} ;; $KEY '$EVENT/${variable.a[id]}'} ;; $POST",
        "to: {uri: 'sql:SELECT id, now() AS at FROM a WHERE b < now()?outputType=SelectOne', variableReceive: données} ;; $KEY '$EVENT/${variable.données[id]}'} ;; $POST",
        "$PAYPAL '$EVENT/a'} ;; $POST ;; $PAYPAL '$EVENT/b'} ;; $OTHER",
        "$KEY '${hash($EVENT)}'} ;; $POST",
        "to: 'sql:SELECT now() AS at?outputType=SelectOne' ;; $POST",
        "setBody: {simple: '${map(idempotency_key, $EVENT/a)}'} ;; $POST ;; setBody: {simple: '{\"idempotency_key\": \"$EVENT/b\"}'} ;; $OTHER",
        "setBody: {constant: grant_type=password} ;; to: PROVIDER/auth ;; $POST",
        "to: PROVIDER/search?allowAnyKey=true ;; to: PROVIDER/search?allowAnyKey=true ;; $POST",
        "filter: {simple: \"${header.a} == 'x'\", steps: [$POST]} ;; filter: {simple: \"${header.a} == 'y'\", steps: [$OTHER]}",
        "filter: {header: a, steps: [$POST, stop: {}]} ;; $OTHER",
        "loop: {constant: 2, steps: [$KEY '$EVENT/${exchangeProperty.CamelLoopIndex}'}, $POST]}",
        "split: {tokenize: ',', steps: [$KEY '$EVENT/${hash(${body})}'}, $POST]}"
      })
  void correctKeysAreAcceptedAndSent(String steps) {
    rows = "[{\"id\": 1, \"at\": 2}]";
    provider.answerWith(request -> new Answer(200, "{}"));

    call(route(steps), Map.of("a", "x"));

    assertThat(provider.requests()).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          key-without-event | $PARSE ;; $KEY 'refund-${body[order_id]}'}
          key-without-event | $KEY '${header.order}'} ;; setHeader: {name: X-Correlation-Id, simple: '${header.outbox_id}'}
          key-without-event | $KEY '${header.order}'} ;; removeHeaders: {pattern: '*', excludePattern: Idempotency-Key}
          key-without-event | $PAYPAL '${hash(${header.order})}'}
          key-without-event | setBody: {simple: '${map(idempotency_key, ${header.order})}'}
          key-without-event | $KEY '${header.order} ?: $EVENT'}
          key-without-event | $KEY '$EVENT'} ;; filter: {header: a, steps: [$KEY '${header.order}'}]}
          changing-request  | setBody: {simple: '${map(customerTransactionId, ${uuid})}'}
          changing-request  | setVariable: {name: a, simple: '${date:now:HHmmss}'} ;; setBody: {simple: '<pay ref="${variable.a}"/>'}
          changing-request  | setHeader: {name: CamelHttpPath, simple: '/transfers/${random(1000)}'}
          changing-request  | setBody: {simple: '${map(a, ${uuid})}'} ;; marshal: {json: {}}
          """)
  void aRequestThatCouldMergeTwoEventsOrRepeatOneIsRefusedUnlessItIsWaived(
      String rule, String steps) {
    assertThat(mistakes(route(steps + " ;; $POST")))
        .extracting(Finding::rule)
        .containsExactly(rule);
    assertThat(mistakes(route(steps + " ;; to: {uri: PROVIDER/a, note: On purpose}"))).isEmpty();
    assertThat(mistakes(route(steps + " ;; $POST?httpMethod=PUT")))
        .as("a PUT may be repeated, unless its path changes")
        .hasSize(steps.contains("CamelHttpPath") ? 1 : 0);
    for (String note : List.of("For reconciliation purposes", "Not on purpose")) {
      assertThat(mistakes(route(steps + " ;; to: {uri: PROVIDER/a, note: " + note + "}")))
          .hasSize(1);
    }
    assertThat(mistakes(route(steps + " ;; log: {message: a, note: On purpose} ;; $POST")))
        .hasSize(1);
  }

  @Test
  void keysThatOnlyAMessageShowsToBeSharedFailTheCall() {
    payload = "{\"invoice\": \"7\", \"payout\": \"7\"}";
    String steps =
        "$PARSE ;; setVariable: {name: a, simple: '${body}'} ;; $KEY '${body[invoice]}', note: on purpose} ;; $POST ;; $KEY '${variable.a[payout]}', note: on purpose} ;; $OTHER";

    assertThat(failure(route(steps))).hasMessageContaining("same idempotency key");
    assertThat(request().path()).isEqualTo("/charges");
  }

  @Test
  void aRepeatIsNotSentIfJavaCodeGivesItAnotherKey() {
    AtomicReference<String> kept = new AtomicReference<>("{}");
    database =
        new Lookups.Database() {
          @Override
          public String query(ConnectionCallback<String> query) {
            return rows;
          }

          @Override
          public String kept() {
            return kept.get();
          }

          @Override
          public void keep(String lookups) {
            kept.set(lookups);
          }
        };
    camel.getRegistry().bind("attempts", new AtomicInteger());
    call(route("$POST"), Map.of());
    assertThat(kept).as("The usual key needs no record").hasValue("{}");
    provider.reset();

    call(route("$KEY '$EVENT/${bean:attempts.incrementAndGet}'} ;; $POST"), Map.of());

    assertThat(failureOf(() -> run("INV-1", Map.of(), true)))
        .hasMessageContaining("idempotency key differs");
    assertThat(request().key()).isEqualTo("INV-1/1");
  }
}
