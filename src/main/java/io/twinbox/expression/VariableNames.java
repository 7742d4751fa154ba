package io.twinbox.expression;

import org.apache.camel.CamelContext;
import org.apache.camel.ExtendedCamelContext;
import org.apache.camel.spi.VariableRepositoryFactory;
import org.apache.camel.support.GlobalVariableRepository;

/**
 * Allows a colon in a key or an argument, as in <code>${variable.prices[${header.sku}]}</code>.
 * Camel first tries the whole text as a variable's name, and would take everything before the colon
 * for the name of a bean that stores variables. It gets an empty store instead.
 */
public final class VariableNames {

  private VariableNames() {}

  public static void allowColons(CamelContext camel) {
    ExtendedCamelContext plugins = camel.getCamelContextExtension();
    VariableRepositoryFactory stores = plugins.getContextPlugin(VariableRepositoryFactory.class);
    plugins.addContextPlugin(
        VariableRepositoryFactory.class,
        name ->
            name.contains("[") || name.contains("(")
                ? new GlobalVariableRepository()
                : stores.getVariableRepository(name));
  }
}
