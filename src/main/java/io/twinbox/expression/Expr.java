package io.twinbox.expression;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.camel.util.StringHelper;

/**
 * The tree of an expression in Camel's Simple language. It says what an expression reads, and which
 * of its values are trusted. It is never evaluated: Camel does that.
 */
public sealed interface Expr {

  /** Returns the expression as it is written. */
  String source();

  /** Returns the expressions directly inside this one, in the order of the source. */
  List<Expr> parts();

  /** Reads a value or a template. Any text has a tree, and Camel reports its syntax errors. */
  static Expr of(String text) {
    return ExprReader.TEMPLATES.getUnchecked(text);
  }

  static Expr condition(String text) {
    return ExprReader.condition(text, false);
  }

  /** Text that the route's author has written. */
  record Text(String source) implements Expr {
    @Override
    public List<Expr> parts() {
      return List.of();
    }
  }

  /** Texts and values that are joined, as in <code>Hello ${body[name]}</code>. */
  record Sequence(String source, List<Expr> parts) implements Expr {}

  /**
   * A value of the message, such as <code>${body[lines][0].size()}</code>.
   *
   * @param scope body, header, variable or exchangeProperty
   * @param name is empty for the body, and for all headers at once
   */
  record Read(String source, String scope, Expr name, List<Step> path) implements Expr {
    @Override
    public List<Expr> parts() {
      return Stream.concat(Stream.of(name), path.stream()).toList();
    }

    /** Returns where the path begins, such as "body" or "header.id". */
    public String root() {
      return scope.equals("body") ? scope : scope + "." + name.unquoted();
    }

    /** Returns the fixed keys with which the path begins. */
    public List<String> keys() {
      return path.stream()
          .takeWhile(Step::isKey)
          .map(it -> it.parts.getFirst().unquoted())
          .toList();
    }

    /** Returns whether only fixed names lead to the value, and no method is called. */
    public boolean isField() {
      return name instanceof Text && keys().size() == path.size();
    }

    /** Returns whether this may be the named value. A name can contain dots, or be computed. */
    public boolean mayRead(String kind, String other) {
      String dotted =
          name.unquoted() + path.stream().map(Step::source).collect(Collectors.joining());
      return scope.equals(kind)
          && (!(name instanceof Text)
              || name.unquoted().equalsIgnoreCase(other)
              || (other.contains(".") && dotted.regionMatches(true, 0, other, 0, other.length())));
    }
  }

  /**
   * A step of a path. A key is a step named `get`, and `bodyAs` and the like add one named `as`.
   * What follows a path without being a part of it has an empty name.
   */
  record Step(String source, String name, List<Expr> parts) implements Expr {
    public boolean isKey() {
      return name.equals("get") && parts.size() == 1 && parts.getFirst() instanceof Text;
    }
  }

  /**
   * A setting, or a variable of the environment.
   *
   * @param kind properties, propertiesExist, env, sysenv or sys
   * @param fallback the default, which Camel takes as it is written, or an empty text
   */
  record Setting(String source, String kind, Expr name, Expr fallback) implements Expr {
    @Override
    public List<Expr> parts() {
      return List.of(name, fallback);
    }
  }

  /** Any other function. What follows a colon, as in <code>${date:now}</code>, is one argument. */
  record Call(String source, String name, List<Expr> arguments, List<Step> path) implements Expr {
    static final Set<String> CASTS = Set.of("int", "integer", "long", "boolean", "string");

    @Override
    public List<Expr> parts() {
      return Stream.concat(arguments.stream(), path.stream()).toList();
    }
  }

  /** A comparison, `&&`, `||`, `?:` or `~>`. The ternary's operator is `?`. */
  record Operation(String source, String operator, List<Expr> parts) implements Expr {

    /** Returns whether Camel would round the operands, if this is a ternary's condition. */
    public boolean comparesNumbers() {
      return operator.startsWith("<")
          || operator.startsWith(">")
          || (is("==", "!=") && parts.getLast().unquoted().matches("-?\\d[\\d.]*"));
    }
  }

  /** Returns whether this is a function, a step or an operation with one of these names. */
  default boolean is(String... names) {
    String own =
        switch (this) {
          case Call call -> call.name;
          case Step step -> step.name;
          case Operation operation -> operation.operator;
          default -> null;
        };
    return own != null && List.of(names).contains(own);
  }

  /** Returns this expression and all that are inside it, outermost first. */
  default Stream<Expr> all() {
    return Stream.concat(Stream.of(this), parts().stream().flatMap(Expr::all));
  }

  default <T extends Expr> Stream<T> all(Class<T> kind) {
    return all().filter(kind::isInstance).map(kind::cast);
  }

  default boolean has(String... names) {
    return all().anyMatch(it -> it.is(names));
  }

  /** Returns the roots of all values of the message that are read, such as "header.id". */
  default List<String> reads() {
    return all(Read.class).map(Read::root).toList();
  }

  /** Returns the texts and values of a template. */
  default List<Expr> pieces() {
    return this instanceof Sequence ? parts() : List.of(this);
  }

  /** Returns the values that a template inserts, and that have to be escaped. */
  default List<Expr> values() {
    return pieces().stream().filter(piece -> !piece.isTrusted()).toList();
  }

  /** Returns whether every value that this can have is the route's own text, or a setting. */
  default boolean isTrusted() {
    return switch (this) {
      case Text _, Setting _ -> true;
      case Sequence _, Operation _ ->
          (this instanceof Sequence || is("?:")) && parts().stream().allMatch(Expr::isTrusted);
      // The parts of the URL have been escaped when they were set.
      case Read read ->
          reads().size() == 1
              && read.root().startsWith("header.CamelHttp")
              && !read.root().startsWith("header.CamelHttpResponse");
      case Call _, Step _ -> false;
    };
  }

  /** Returns the value inside a conversion such as <code>${long:body[id]}</code>, or this one. */
  default Expr uncast() {
    return this instanceof Call call && Call.CASTS.contains(call.name) && !parts().isEmpty()
        ? parts().getFirst()
        : this;
  }

  default String unquoted() {
    return StringHelper.removeLeadingAndEndingQuotes(source().strip());
  }
}
