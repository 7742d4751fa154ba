package io.twinbox.local;

import io.twinbox.files.TopicFile;
import io.twinbox.local.bigquery.LocalBigQuery;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Rows for the sample table {@code billing.invoices}: each invoice is issued and then paid. They
 * are as awkward as real data: missing and non-ASCII names, quotes and line breaks, amounts that a
 * double cannot represent, and changes in the same microsecond.
 */
public final class InvoicesSample {
  public static final Path SCHEMA = Path.of("topics/invoices/billing.invoices.schema.json");

  private static final Instant START = Instant.parse("2026-01-01T06:00:00Z");
  private static final String[] CUSTOMERS = {
    "\"Müller & Söhne GmbH\"", "\"株式会社さくら\"", "\"Bäckerei \\\"Zum Löwen\\\"\"", "null"
  };
  private static final String[] NOTES = {
    "null", "\"Lieferung frei Haus,\\nbitte an Tor 3\"", "\"C:\\\\archive\\\\2026 🙏\""
  };

  private InvoicesSample() {}

  /** The first rows, as newline-delimited JSON. */
  public static List<String> rows(int count) {
    return IntStream.range(0, count).mapToObj(InvoicesSample::row).toList();
  }

  /** Adds the first rows to {@code billing.invoices}, which is created if it does not exist. */
  public static void addTo(LocalBigQuery bigQuery, int count) {
    if (bigQuery.tables().stream().noneMatch(table -> table.startsWith("billing.invoices "))) {
      bigQuery.createTable("billing", "invoices", TopicFile.read(SCHEMA));
    }
    bigQuery.append("billing", "invoices", rows(count));
  }

  /** The sum of the first rows' totals. */
  public static BigDecimal sumOfTotals(int count) {
    return IntStream.range(0, count)
        .mapToObj(row -> net(row / 2).add(tax(row / 2)))
        .reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  private static int quantity(int invoice) {
    return 1 + invoice % 40;
  }

  private static BigDecimal price(int invoice) {
    return BigDecimal.valueOf(375 + invoice * 7_919L % 900_000, 4);
  }

  private static BigDecimal net(int invoice) {
    return price(invoice)
        .multiply(BigDecimal.valueOf(quantity(invoice)))
        .setScale(2, RoundingMode.HALF_UP);
  }

  private static BigDecimal tax(int invoice) {
    return net(invoice).multiply(new BigDecimal("0.19")).setScale(2, RoundingMode.HALF_UP);
  }

  private static String row(int row) {
    int invoice = row / 2;
    String event = row % 2 == 0 ? "issued" : "paid";
    // Every tenth invoice is paid in the microsecond in which it is issued.
    Instant updated = START.plusSeconds(invoice * 600L).plusNanos(invoice * 1_000L);
    if (row % 2 == 1 && invoice % 10 != 0) {
      updated = updated.plusSeconds(300);
    }
    LocalDate issued = LocalDate.ofInstant(updated, ZoneOffset.UTC);
    return """
    {"invoice_id": "INV-%1$d", "event_id": "INV-%1$d/%2$s", "event_type": "%2$s", \
    "customer_id": "C-%3$d", "customer_name": %4$s, "currency": "EUR", "total": %5$s, "tax": %6$s, \
    "issued_on": "%7$s", "due_on": "%8$s", "note": %9$s, "line_items": [{"sku": "SKU-1", \
    "description": "Schraube M4 × 20 mm", "quantity": %10$d, "unit_price": %11$s, "amount": %12$s}], \
    "updated_at": "%13$s"}\
    """
        .formatted(
            invoice + 1,
            event,
            invoice % 500,
            CUSTOMERS[invoice % CUSTOMERS.length],
            net(invoice).add(tax(invoice)),
            tax(invoice),
            issued,
            issued.plusDays(30),
            NOTES[invoice % NOTES.length],
            quantity(invoice),
            price(invoice),
            net(invoice),
            updated);
  }
}
