package io.twinbox.produce.query;

import io.twinbox.produce.query.Select.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A comparison in WHERE, ON, HAVING or QUALIFY. */
public record Condition(Select select, List<Token> tokens, List<Use> uses) {
  public static final String COMPARISON = "[<>]=?|=|BETWEEN";

  static List<Condition> allOf(Select query) {
    List<Condition> conditions = new ArrayList<>();
    for (Select select : query.all()) {
      Stream.of("FROM", "WHERE", "HAVING", "QUALIFY")
          .forEach(clause -> conditions.addAll(in(select, select.clause(clause))));
    }
    return conditions;
  }

  static List<Condition> in(Select select, List<Token> clause) {
    List<Condition> conditions = new ArrayList<>();
    for (List<Token> part : Token.split(clause, "AND|OR|NOT|ON|JOIN")) {
      if (part.size() == 1
          && part.get(0).text().isEmpty()
          && part.get(0).inside() != null
          && !part.get(0).isQuery()) {
        conditions.addAll(in(select, part.get(0).inside()));
      } else if (part.stream().flatMap(Token::all).anyMatch(token -> token.is(COMPARISON))) {
        conditions.add(new Condition(select, part, select.trace(part)));
      }
    }
    return conditions;
  }
}
