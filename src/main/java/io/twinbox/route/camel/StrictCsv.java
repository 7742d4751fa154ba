package io.twinbox.route.camel;

import java.io.InputStream;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.dataformat.csv.CsvDataFormat;
import org.apache.camel.spi.annotations.Dataformat;
import org.apache.camel.support.ExchangeHelper;
import org.apache.commons.csv.CSVRecord;

/**
 * Camel's CSV format, which fails where Camel would change or drop a value.
 *
 * <p>The class is registered in {@code META-INF/services/org/apache/camel/dataformat/csv}.
 */
@Dataformat("csv")
public final class StrictCsv extends CsvDataFormat {
  @Override
  public Object unmarshal(Exchange exchange, Object body) throws Exception {
    String text =
        body instanceof String decoded
            ? decoded
            : StrictDecoding.decode(
                ExchangeHelper.convertToMandatoryType(exchange, byte[].class, body),
                ExchangeHelper.getCharset(exchange),
                "The CSV");
    // Spreadsheets begin a file with a byte order mark.
    return super.unmarshal(exchange, text.replaceFirst("^\uFEFF", ""));
  }

  @Override
  public Object unmarshal(Exchange exchange, InputStream body) throws Exception {
    return unmarshal(exchange, body.readAllBytes());
  }

  @Override
  protected void doInit() throws Exception {
    if (getRecordConverter() == null && (isUseMaps() || isUseOrderedMaps())) {
      setRecordConverter(StrictCsv::byName);
    }
    super.doInit();
  }

  private static Map<String, String> byName(CSVRecord row) {
    int columns = row.getParser().getHeaderNames().size();
    if (row.stream().skip(columns).anyMatch(value -> !value.isBlank())) {
      throw new IllegalArgumentException(
          "Row %d of the CSV has more values than its header. Check the option `delimiter`, and put values that contain it in quotes"
              .formatted(row.getRecordNumber()));
    }
    return row.toMap();
  }
}
