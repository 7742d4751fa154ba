package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DelegatingDataSource;

class SqlMetricsTest extends TwinboxTest {

  private final MeterRegistry registry = new SimpleMeterRegistry();
  private boolean isDown;
  private int timeouts;

  @Test
  void allNumbersAreUnknownAfterOneWaitForTheDatabase() {
    Environment settings = start("maintain").getEnvironment();
    DelegatingDataSource pool =
        new DelegatingDataSource(dataSource(databaseUrl)) {
          @Override
          public Connection getConnection() throws SQLException {
            if (isDown) {
              timeouts++;
              throw new SQLTransientConnectionException("Connection is not available");
            }
            return super.getConnection();
          }
        };
    SqlMetrics metrics = new SqlMetrics(pool, settings, registry, Optional.empty());
    metrics.update();
    assertThat(values(metrics)).isNotEmpty().doesNotContainNull();

    isDown = true;
    metrics.update();

    assertThat(timeouts).isOne();
    assertThat(values(metrics)).containsOnlyNulls();
    assertThat(registry.getMeters())
        .isNotEmpty()
        .allMatch(meter -> meter.getId().getName().equals("twinbox.metrics.up"))
        .allMatch(meter -> ((Gauge) meter).value() == 0);

    isDown = false;
    metrics.update();
    assertThat(values(metrics)).doesNotContainNull();
  }

  private static List<Double> values(SqlMetrics metrics) {
    return metrics.samples().values().stream().flatMap(List::stream).map(Sample::value).toList();
  }
}
