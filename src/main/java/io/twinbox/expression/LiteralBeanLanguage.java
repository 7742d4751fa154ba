package io.twinbox.expression;

import org.apache.camel.language.bean.BeanLanguage;

/**
 * Extends Camel's bean language, which runs method calls such as <code>${body.trim()}</code>.
 * Camel's version treats the value like an option of the route: it replaces {{name}} with a
 * setting, and #name with a bean.
 *
 * <p>The class is registered in {@code META-INF/services/org/apache/camel/language/bean}.
 */
public final class LiteralBeanLanguage extends BeanLanguage {

  /** The position of the value whose method is called, in the language's array of options. */
  private static final int VALUE = 1;

  @Override
  protected <T> T property(Class<T> type, Object[] options, int index, Object defaultValue) {
    return index == VALUE && text(options) != null
        ? type.cast(text(options))
        : super.property(type, options, index, defaultValue);
  }

  private static String text(Object[] options) {
    return options != null && options.length > VALUE && options[VALUE] instanceof String text
        ? text
        : null;
  }
}
