package io.twinbox.local.provider;

import static org.springframework.web.util.HtmlUtils.htmlEscape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Imitates the APIs of Resend, Postmark and SendGrid, and shows emails instead of sending them. */
final class LocalMail {

  static final String PAGE = "/mails";
  static final String RESEND = "/emails";
  private static final String POSTMARK = "/email";
  static final Set<String> PATHS = Set.of(RESEND, POSTMARK, "/v3/mail/send");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_SHOWN = 100;

  private final List<JsonNode> mails = new ArrayList<>();

  synchronized Answer send(Request request) {
    try {
      mails.add(JSON.readTree(request.body()));
    } catch (IOException e) {
      return new Answer(400, "{\"error\": {\"code\": \"invalid_json\"}}");
    }
    String id = "mail-" + mails.size();
    return switch (request.path()) {
      case RESEND -> new Answer(200, "{\"id\": \"%s\"}".formatted(id));
      case POSTMARK -> new Answer(200, "{\"ErrorCode\": 0, \"MessageID\": \"%s\"}".formatted(id));
      default -> new Answer(202, "", Map.of("X-Message-Id", id));
    };
  }

  synchronized Answer page() {
    StringBuilder page = new StringBuilder("<!DOCTYPE html><title>Mails</title>");
    for (int i = mails.size() - 1; i >= Math.max(0, mails.size() - MAX_SHOWN); i--) {
      JsonNode mail = mails.get(i);
      page.append(
          "<h2>%s</h2><p>To %s</p><iframe sandbox width=800 height=300 srcdoc=\"%s\"></iframe>\n"
              .formatted(
                  htmlEscape(field(mail, "subject", "Subject")),
                  htmlEscape(field(mail, "to", "To")),
                  htmlEscape(html(mail))));
    }
    return new Answer(200, page.toString(), Map.of("Content-Type", "text/html; charset=utf-8"));
  }

  private static String html(JsonNode mail) {
    for (JsonNode part : mail.path("content")) {
      if (part.path("type").asText().equals("text/html")) {
        return part.path("value").asText();
      }
    }
    String html = field(mail, "html", "HtmlBody");
    return html.isEmpty() ? "<pre>" + htmlEscape(field(mail, "text", "TextBody", "value")) : html;
  }

  private static String field(JsonNode mail, String... names) {
    for (String name : names) {
      JsonNode value = mail.findValue(name);
      if (value != null) {
        return value.isTextual() ? value.asText() : value.toString();
      }
    }
    return "";
  }

  synchronized int count() {
    return mails.size();
  }

  synchronized void clear() {
    mails.clear();
  }
}
