package io.twinbox.receive;

import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Pattern;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** The settings of receive. The secrets are not among them, because an error would quote them. */
@ConfigurationProperties("twinbox.receive")
public record ReceiveProperties(
    String source,
    @Pattern(
            regexp = "|stripe|standard-webhooks|hmac-sha256",
            message = "must be stripe, standard-webhooks or hmac-sha256")
        String signature,
    @Pattern(regexp = "[\\w-]*", message = "must be the name of an HTTP header") String header,
    @Pattern(
            regexp = "|" + KEY + "(," + KEY + ")*",
            message = "must list payload.FIELD or webhook-id, separated by commas")
        String key,
    @Pattern(
            regexp = "|" + ATTRIBUTE + "(," + ATTRIBUTE + "){0,49}",
            message =
                "must list NAME=payload.FIELD or NAME=optional(payload.FIELD), separated by commas. No name may begin with goog or outbox_")
        String attributes,
    @Min(0) @Max(65_535) int port,
    String address) {

  static final String WEBHOOK_ID = "webhook-id";

  private static final String FIELD = "payload(\\.[^.,=\\s\\[()]+)+";
  private static final String KEY = " *(" + WEBHOOK_ID + "|" + FIELD + ") *";
  private static final String ATTRIBUTE =
      " *(?!(?i)goog|outbox_)[\\w.-]{1,256}=(" + FIELD + "|optional\\(" + FIELD + "\\)) *";

  /** An attribute of the event, and the field that it comes from. */
  record Attribute(String name, String field, boolean isOptional) {}

  List<String> keyParts() {
    return List.of(key.replace(" ", "").split(","));
  }

  List<Attribute> attributeFields() {
    return Stream.of(attributes.replace(" ", "").split(","))
        .map(attribute -> attribute.split("[=()]"))
        .filter(words -> words.length > 1)
        .map(words -> new Attribute(words[0], words[words.length - 1], words.length > 2))
        .toList();
  }

  @AssertTrue(message = "the signature hmac-sha256 needs a header, and no other takes one")
  boolean isHeaderRight() {
    return header.isEmpty() != signature.equals("hmac-sha256");
  }

  @AssertTrue(message = "only the signature standard-webhooks covers the key webhook-id")
  boolean isKeySigned() {
    return !keyParts().contains(WEBHOOK_ID) || signature.equals("standard-webhooks");
  }

  @AssertTrue(message = "two attributes have the same name")
  boolean isEachAttributeUnique() {
    return attributeFields().stream().map(Attribute::name).distinct().count()
        == attributeFields().size();
  }
}
