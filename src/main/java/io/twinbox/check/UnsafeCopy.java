package io.twinbox.check;

import io.twinbox.route.RouteCopy;

/**
 * A step in a copy of a built-in route could change what the original steps do.
 *
 * <pre>{@code
 * refused ledger/consume.camel.yaml: COPY log: "${setHeader(a,b)}"
 * accepted ledger/consume.camel.yaml: COPY log: "${header.a}"
 * }</pre>
 */
final class UnsafeCopy implements Rule {

  @Override
  public void copy(RouteCopy copy, Report report) {
    report.addAll(copy.mistakes);
    copy.warnings.forEach(report::warn);
  }
}
