package io.twinbox.operate;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jolokia.core.api.LogHandler;
import org.jolokia.server.core.config.Configuration;
import org.jolokia.server.core.http.AgentServlet;
import org.jolokia.server.core.service.api.Restrictor;
import org.springframework.web.util.ContentCachingResponseWrapper;

/**
 * Jolokia with limits. By itself, it reads a body of any size, and holds all results of a batch.
 */
final class JolokiaServlet extends AgentServlet {

  private static final long serialVersionUID = 1;

  private static final int SMALL_BODY = 64_000;

  private static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder()
                      .maxDocumentLength(10_000_000)
                      .maxTokenCount(100_000)
                      .build())
              .build());

  private final boolean mayTrace;

  JolokiaServlet(boolean mayTrace) {
    this.mayTrace = mayTrace;
  }

  @Override
  protected Restrictor createRestrictor(Configuration settings, LogHandler log) {
    return new Viewer.Restricted(super.createRestrictor(settings, log), mayTrace);
  }

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    try (RequestMemory memory = RequestMemory.open()) {
      byte[] start = request.getInputStream().readNBytes(SMALL_BODY);
      if (start.length == SMALL_BODY) {
        RequestMemory.grow();
      }
      JsonNode body =
          JSON.readTree(
              new SequenceInputStream(new ByteArrayInputStream(start), request.getInputStream()));
      if (body.findValuesAsText("type").stream().anyMatch("list"::equalsIgnoreCase)
          || body.findValuesAsText("mbean").stream().anyMatch(name -> name.contains("*"))) {
        RequestMemory.grow();
      }
      if (!body.isArray()) {
        super.doPost(withBody(request, body), response);
      } else if (body.valueStream().allMatch(JsonNode::isObject)) {
        answerOneByOne(request, body, response);
      } else {
        refuse(response, 400, "Each request of a batch must be a JSON object.");
      }
    } catch (StreamConstraintsException e) {
      refuse(
          response,
          413,
          "The request has more than 10 MB, 100,000 JSON tokens or 1,000 levels of nesting, or a very long number or name.");
    } catch (JsonProcessingException e) {
      refuse(response, 400, "The request is not valid JSON.");
    } catch (RequestMemory.BusyException e) {
      refuse(response, 503, e.getMessage());
    }
  }

  private void answerOneByOne(
      HttpServletRequest request, JsonNode batch, HttpServletResponse response) throws IOException {
    response.setContentType("application/json;charset=UTF-8");
    response.getOutputStream().write('[');
    for (int i = 0; i < batch.size(); i++) {
      Part result = new Part(response);
      super.doPost(withBody(request, batch.get(i)), result);
      response.getOutputStream().print(i == 0 ? "" : ",");
      response.getOutputStream().write(result.json());
    }
    response.getOutputStream().write(']');
  }

  /** The result of one request in a batch. Jolokia refuses a malformed request in plain text. */
  private static final class Part extends ContentCachingResponseWrapper {
    private int status = SC_OK;

    Part(HttpServletResponse response) {
      super(response);
    }

    @Override
    public void setStatus(int status) {
      this.status = status;
    }

    byte[] json() throws IOException {
      byte[] text = getContentAsByteArray();
      return status == SC_OK ? text : error(status, new String(text, StandardCharsets.UTF_8));
    }
  }

  private static void refuse(HttpServletResponse response, int status, String error)
      throws IOException {
    response.setStatus(status);
    response.setContentType("application/json");
    response.getOutputStream().write(error(status, error));
  }

  private static byte[] error(int status, String error) throws IOException {
    return JSON.writeValueAsBytes(Map.of("status", status, "error", error));
  }

  private static HttpServletRequest withBody(HttpServletRequest request, JsonNode body)
      throws IOException {
    InputStream bytes = new ByteArrayInputStream(JSON.writeValueAsBytes(body));
    return new HttpServletRequestWrapper(request) {
      // Jolokia refuses other types, such as those of Hawtio and curl, to stop forged requests.
      // WebSecurity does that here.
      @Override
      public String getContentType() {
        return "application/json";
      }

      @Override
      public ServletInputStream getInputStream() {
        return new Body(bytes);
      }
    };
  }

  @SuppressWarnings("InputStreamSlowMultibyteRead") // The bytes are in memory.
  private static final class Body extends ServletInputStream {
    private final InputStream bytes;

    Body(InputStream bytes) {
      this.bytes = bytes;
    }

    @Override
    public int read() throws IOException {
      return bytes.read();
    }

    @Override
    public boolean isFinished() {
      return false;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setReadListener(ReadListener listener) {
      throw new UnsupportedOperationException();
    }
  }
}
