package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.TwinboxTest;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;

class PoolSettingsTest {

  @Test
  void hikariConnectionSettingsCanBeSetByEnvironmentVariables() {
    TestPropertyValues variables =
        TestPropertyValues.of(
            "SPRING_DATASOURCE_URL=" + TwinboxTest.createDatabase(),
            "SPRING_DATASOURCE_USERNAME=" + LocalPostgres.USER,
            "SPRING_DATASOURCE_PASSWORD=" + LocalPostgres.PASSWORD,
            "SPRING_DATASOURCE_HIKARI_CONNECTION_TIMEOUT=4000",
            "SPRING_DATASOURCE_HIKARI_CONNECTION_INIT_SQL=SELECT 1");

    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
        .withBean(PoolSettings.class)
        .withInitializer(context ->
            variables.applyTo(context.getEnvironment(), TestPropertyValues.Type.SYSTEM_ENVIRONMENT))
        .run(context ->
            assertThat(context)
                .getBean(HikariDataSource.class)
                .returns(4000L, HikariDataSource::getConnectionTimeout)
                .returns("SELECT 1", HikariDataSource::getConnectionInitSql));
  }
}
