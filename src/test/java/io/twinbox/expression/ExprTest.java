package io.twinbox.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExprTest {

  private static final List<String> PIECES =
      List.of(
          "${",
          "${",
          "$simple{",
          "}",
          "}",
          "{{",
          "\\}",
          "body",
          "header.",
          "variableAs",
          "properties:",
          "env.",
          "iif",
          "map",
          "load",
          "xpath",
          "date:",
          "long:",
          "(",
          ")",
          "[",
          "]",
          ",",
          ".",
          "'",
          "\"",
          " ? ",
          " : ",
          " ?: ",
          " == ",
          " && ",
          " ~> ",
          "?",
          ":",
          "a",
          "é",
          " ",
          "\uFDE0");

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          response ${body[response_wanted]}                     ; body                    ; false
          ${long:in.headers['a b']} $simple{variableAs(v,long)} ; header.a b variable.v   ; false
          ${header.a == 'body' ? exchangeProperty.b : 'c'}      ; header.a exchangeProperty.b ; false
          ${env.NICK} ?: ${body[name]}                          ; body                    ; false
          ${xpath(variable:a,/b)} ${simpleJsonpath(c)}          ; variable.a body         ; false
          ${date:header.a-1h:HH:mm} ${date:now:HH}              ; header.a                ; false
          ${trim()} ${trim(a)} ${concat(${header.a})} ; body header.a body ; false
          ${env.NICK} ?: 'header.a'                             ; ``                      ; true
          ${properties:price.${header.plan}:0}                  ; header.plan             ; true
          ${header.CamelHttpPath.concat(${body})}               ; header.CamelHttpPath body ; false
          """)
  void aTreeSaysWhatIsReadAndWhetherTheResultIsTrusted(
      String text, String reads, boolean isTrusted) {
    assertThat(String.join(" ", Expr.of(text).reads())).isEqualTo(reads);
    assertThat(Expr.of(text).isTrusted()).isEqualTo(isTrusted);
  }

  @Test
  void anyTextHasATreeWhosePartsAreInsideIt() {
    Random random = new Random(Long.getLong("seed", 164));
    for (int i = 0; i < 20_000; i++) {
      String text =
          random
              .ints(1 + random.nextInt(14), 0, PIECES.size())
              .mapToObj(PIECES::get)
              .collect(Collectors.joining());
      assertThatCode(
              () -> {
                Stream.of(Expr.of(text), Expr.condition(text))
                    .flatMap(Expr::all)
                    .forEach(node ->
                        node.parts()
                            .forEach(part -> assertThat(node.source()).contains(part.source())));
                assertThat(Guards.inTemplate(text).length()).isGreaterThanOrEqualTo(text.length());
                assertThat(Guards.inCondition(text).length())
                    .isGreaterThanOrEqualTo(text.strip().length());
              })
          .as(text)
          .doesNotThrowAnyException();
    }
  }
}
