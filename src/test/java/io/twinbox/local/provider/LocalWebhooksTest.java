package io.twinbox.local.provider;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.stripe.exception.SignatureVerificationException;
import com.stripe.model.Dispute;
import com.stripe.model.Event;
import com.stripe.model.PaymentIntent;
import com.stripe.net.ApiResource;
import com.stripe.net.Webhook;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LocalWebhooksTest {

  private static final String SECRET = "whsec_bG9jYWw=";

  @AutoClose private final LocalProvider stripe = new LocalProvider(0);
  @AutoClose private final LocalProvider receiver = new LocalProvider(0);
  @AutoClose private final HttpClient client = HttpClient.newHttpClient();
  private final List<String> notes = new CopyOnWriteArrayList<>();

  @Test
  @Tag("slow")
  void stripesOwnLibraryAcceptsEachOutcomeWhichArrivesTwice() throws Exception {
    stripe.webhooks.sendTo(receiver.url(), SECRET, notes::add);
    for (String debit : List.of("processing", "success", "insufficientFunds", "dispute")) {
      assertThat(pay("pm_usBankAccount_" + debit)).contains("\"processing\"");
    }
    assertThat(pay("pm_card_visa")).contains("\"succeeded\"");
    eventually().until(stripe.webhooks::isIdle);

    List<String> outcomes = new ArrayList<>();
    for (Request request : receiver.requests()) {
      outcomes.add(describe(request));
    }
    assertThat(outcomes)
        .hasSize(12)
        .containsOnly(
            "payment_intent.succeeded pi_1 1250 eur succeeded {order_id=Ö-1}",
            "payment_intent.succeeded pi_2 1250 eur succeeded {order_id=Ö-1}",
            "payment_intent.payment_failed pi_3 1250 eur requires_payment_method {order_id=Ö-1}",
            "payment_intent.succeeded pi_4 1250 eur succeeded {order_id=Ö-1}",
            "charge.dispute.created pi_4 1250 eur lost {}",
            "charge.dispute.funds_withdrawn pi_4 1250 eur lost {}");
    assertThat(receiver.requests().stream().map(Request::body).distinct()).hasSize(6);
    assertThat(stripe.summary())
        .contains("At the provider: charges 50.00 (4), refunds 0.00 (0), chargebacks 12.50 (1).");
    assertThat(notes).isEmpty();
  }

  @Test
  @Tag("slow")
  void aRefusedWebhookIsReportedOnceAndRepeatedUntilItIsAccepted() throws Exception {
    receiver.answerWith(_ -> new Answer(receiver.requests().size() <= 2 ? 400 : 200, "{}"));
    stripe.webhooks.sendTo(receiver.url(), SECRET, notes::add);

    pay("pm_usBankAccount_success");
    eventually().until(stripe.webhooks::isIdle);

    assertThat(receiver.requests()).hasSize(4);
    assertThat(notes).singleElement().asString().contains("status 400");
  }

  @Test
  void withoutAReceiverAPaymentKeepsItsFirstStatus() throws Exception {
    assertThat(pay("pm_usBankAccount_processing")).contains("\"processing\"");
    assertThat(pay("pm_usBankAccount_success")).contains("\"succeeded\"");

    assertThat(stripe.webhooks.isIdle()).isTrue();
    assertThat(stripe.charges()).hasSize(1);
  }

  private static String describe(Request request) throws SignatureVerificationException {
    Event event =
        Webhook.constructEvent(request.body(), request.headers().get("stripe-signature"), SECRET);
    assertThat(event.getId()).startsWith("evt_");
    assertThat(event.getCreated()).isPositive();
    String json = event.getDataObjectDeserializer().getRawJson();
    PaymentIntent object = ApiResource.GSON.fromJson(json, PaymentIntent.class);
    String payment =
        object.getObject().equals("dispute")
            ? ApiResource.GSON.fromJson(json, Dispute.class).getPaymentIntent()
            : object.getId();
    return "%s %s %d %s %s %s"
        .formatted(
            event.getType(),
            payment,
            object.getAmount(),
            object.getCurrency(),
            object.getStatus(),
            object.getMetadata());
  }

  private String pay(String method) throws Exception {
    String form =
        "amount=1250&currency=eur&confirm=true&metadata[order_id]=%C3%96-1&payment_method="
            + method;
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(stripe.url() + LocalStripe.PATH))
            .header("Authorization", "Bearer local")
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(BodyPublishers.ofString(form))
            .build();
    return client.send(request, BodyHandlers.ofString()).body();
  }
}
