package io.twinbox.produce;

import com.google.api.client.http.HttpResponseException;
import com.google.api.gax.retrying.BasicResultRetryAlgorithm;
import java.io.IOException;

/**
 * Google's client retries lost connections, but not HTTP 5xx (googleapis/google-cloud-java#12885).
 */
final class RetryTransientErrors extends BasicResultRetryAlgorithm<Object> {

  @Override
  public boolean shouldRetry(Throwable failure, Object response) {
    if (failure instanceof HttpResponseException answer) {
      return answer.getStatusCode() >= 500
          || answer.getStatusCode() == 429
          || String.valueOf(answer.getContent()).contains("ateLimitExceeded")
          || String.valueOf(answer.getContent()).contains("quota for tabledata.list");
    }
    return failure instanceof IOException;
  }
}
