package io.twinbox.route.sql.tree;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Says what the key of a row is made of, so that the keys of two statements can be compared.
 *
 * @param names those of the parameters. Equal names stand for equal values
 */
record RowKeys(List<Value> parameters, List<String> names) {

  /** Stands for any number of values, such as those of a list or a joined table. */
  private static final String MANY = "many";

  boolean isSingle(Value key) {
    return key.words != null || isSingle(alternatives(key));
  }

  private static boolean isSingle(Set<Object> alternatives) {
    return alternatives.size() == 1 && !alternatives.contains(MANY);
  }

  /** Returns whether each value of this statement's key is sure to be among another one's. */
  boolean isAmong(Value key, RowKeys other, Value others) {
    if (key.words != null || others.words != null) {
      return key.words != null
          && others.words != null
          && Variables.isRepeated(others.words, key.words, false);
    }
    Set<Object> wanted = alternatives(key);
    return !wanted.contains(MANY) && other.alternatives(others).containsAll(wanted);
  }

  private Set<Object> alternatives(Value value) {
    int parameter = parameters.indexOf(value);
    if (parameter >= 0 && parameter < names.size()) {
      return Set.of(names.get(parameter).startsWith("in:") ? MANY : names.get(parameter));
    }
    if (value.constant != null) {
      return Set.of(value.constant);
    }
    List<Set<Object>> inputs = value.inputs.stream().map(this::alternatives).toList();
    boolean passesOn =
        switch (value.kind) {
          case ONE_OF -> value.condition == null;
          case IF -> inputs.size() == 1;
          case CAST -> !value.isExplicit;
          default -> false;
        };
    if (passesOn && !inputs.isEmpty()) {
      return inputs.stream().flatMap(Set::stream).collect(Collectors.toUnmodifiableSet());
    }
    // A subquery has one value, whatever it is made of. So has an unknown function.
    if (value.condition == null
        && (passesOn || value.isSet || !inputs.stream().allMatch(RowKeys::isSingle))) {
      return Set.of(MANY);
    }
    boolean isKnown = value.kind == Value.Kind.CAST || !value.name.isEmpty();
    return Set.of(isKnown ? Arrays.asList(value.name, value.limit, inputs) : value);
  }
}
