package io.twinbox.check;

import io.twinbox.call.walk.Request;

/**
 * A request has a query string and names no method, so Camel sends a GET without the body.
 *
 * <pre>{@code
 * both call: setHeader: {name: CamelHttpQuery, constant: expand=customer}
 * refused call: to: https://pay.example/charges
 * accepted call: to: https://pay.example/charges?httpMethod=POST
 * }</pre>
 */
final class ImpliedGet implements Rule {

  @Override
  public void request(Request request, Report report) {
    if (request.method().equals(Request.IMPLIED) && request.hasMethod("GET")) {
      report
          .at(request)
          .add(
              "with the header CamelHttpQuery, this request is a GET and has no body",
              "Write `httpMethod=POST` or, if that is what you want, `httpMethod=GET`.");
    }
  }
}
