package io.twinbox.database;

import java.sql.Connection;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.stereotype.Component;

/**
 * Keeps Spring from reading {@code SPRING_DATASOURCE_HIKARI_CONNECTION_TIMEOUT} as a property of
 * {@code getConnection()}. That call would start the pool, which then refuses its other settings.
 */
@Component
class PoolSettings implements ConfigurationPropertiesBindHandlerAdvisor {

  @Override
  public BindHandler apply(BindHandler next) {
    return new AbstractBindHandler(next) {
      @Override
      public <T> Bindable<T> onStart(
          ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        return target.getType().resolve() == Connection.class
            ? null
            : super.onStart(name, target, context);
      }
    };
  }
}
