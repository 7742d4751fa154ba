package io.twinbox.produce.query;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads a query in pipe syntax as the nested SELECTs that it stands for. */
final class Pipes {

  private Pipes() {}

  /** Rewrites the last operator as a SELECT from a subquery, which has all earlier ones. */
  static List<Token> asSelect(List<Token> tokens) {
    int pipe = tokens.size() - 3;
    while (pipe > 0
        && !(tokens.get(pipe).text().equals("|") && tokens.get(pipe + 1).text().equals(">"))) {
      pipe--;
    }
    if (pipe <= 0) {
      return tokens;
    }
    Token operator = tokens.get(pipe + 2);
    List<Token> rest = new ArrayList<>(tokens.subList(pipe + 3, tokens.size()));
    if (operator.inside() != null) {
      rest.addFirst(new Token("", operator.position(), operator.end(), operator.inside()));
    }
    List<Token> select = words("SELECT");
    List<Token> after = List.of();
    switch (operator.text()) {
      case "SELECT" -> select.addAll(rest);
      case "EXTEND" -> select.addAll(concat(words("*", ","), rest));
      case "SET" -> {
        select.addAll(words("*"));
        Token.split(rest, ",").stream()
            .filter(set -> set.size() > 2)
            .forEach(set ->
                select.addAll(
                    concat(
                        words(","), set.subList(2, set.size()), words("AS"), set.subList(0, 1))));
      }
      case "AGGREGATE" -> {
        after = rest.subList(Token.indexOf(rest, it -> it.is("GROUP")), rest.size());
        rest.stream()
            .filter(it -> !it.is("BY"))
            .forEach(it -> select.addAll(it.is("GROUP") ? words(",") : List.of(it)));
      }
      default -> {
        select.addAll(words("*"));
        after = tokens.subList(pipe + 2, tokens.size());
      }
    }
    Token input =
        new Token("", tokens.get(pipe).position(), tokens.get(pipe).end(), tokens.subList(0, pipe));
    return concat(select, words("FROM"), List.of(input), after);
  }

  private static List<Token> words(String... texts) {
    return new ArrayList<>(Stream.of(texts).map(text -> new Token(text, 0, 0, null)).toList());
  }

  @SafeVarargs
  private static List<Token> concat(List<Token>... parts) {
    List<Token> all = new ArrayList<>();
    for (List<Token> part : parts) {
      all.addAll(part);
    }
    return all;
  }
}
