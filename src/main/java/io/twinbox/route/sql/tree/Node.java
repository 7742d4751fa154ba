package io.twinbox.route.sql.tree;

import com.google.common.graph.Traverser;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A node of a tree that PostgreSQL has printed, such as {@code {PARAM :paramid 1}}. This class
 * knows the notation, and {@link TreeReader} knows what the names mean.
 */
final class Node {

  private static final String BRACKETS = "{}()";

  final String tag;
  final Node parent;

  /** The name of the parent's field that holds this node. */
  final String field;

  private final Map<String, Object> fields = new LinkedHashMap<>();

  private Node(String tag, Node parent, String field) {
    this.tag = tag;
    this.parent = parent;
    this.field = field;
  }

  /** Returns the outermost nodes of the text. */
  static List<Node> parse(String text) {
    // PostgreSQL wraps the text by replacing spaces with line breaks, even in a name.
    return flatten(read(tokens(text.replace('\n', ' ')), null, ""));
  }

  private static Deque<String> tokens(String text) {
    Deque<String> tokens = new ArrayDeque<>();
    for (int start = 0, end = 0; start < text.length(); start = end) {
      while (end < text.length() && (BRACKETS + ' ').indexOf(text.charAt(end)) < 0) {
        end += text.charAt(end) == '\\' ? 2 : 1;
      }
      end = Math.max(end, start + 1);
      if (text.charAt(start) != ' ') {
        tokens.add(text.substring(start, end));
      }
    }
    return tokens;
  }

  private static Object read(Deque<String> tokens, Node parent, String field) {
    String token = tokens.remove();
    if (token.equals("{")) {
      Node node = new Node(tokens.remove(), parent, field);
      while (!tokens.element().equals("}")) {
        if (read(tokens, node, "") instanceof String name && name.startsWith(":")) {
          node.fields.put(name.substring(1), read(tokens, node, name.substring(1)));
        }
      }
      tokens.remove();
      return node;
    }
    // A constant is its length, followed by its bytes in square brackets.
    boolean isConstant = field.equals("constvalue") && tokens.element().equals("[");
    if (!token.equals("(") && !isConstant) {
      return token;
    }
    List<Object> list = new ArrayList<>();
    while (!tokens.element().equals(isConstant ? "]" : ")")) {
      list.add(read(tokens, parent, field));
    }
    tokens.remove();
    return list;
  }

  static List<Node> flatten(Object value) {
    return switch (value) {
      case Node node -> List.of(node);
      case List<?> list -> list.stream().flatMap(item -> flatten(item).stream()).toList();
      case null, default -> List.of();
    };
  }

  /** Returns the field's text, which is empty if this kind of node lacks the field. */
  String text(String name) {
    return fields.get(name) instanceof String text ? text.replace("\\", "") : "";
  }

  boolean is(String name, Object value) {
    return text(name).equals(value.toString());
  }

  /** Returns whether the node has the field, and it is not null or an empty list. */
  boolean has(String name) {
    return fields.containsKey(name) && !is(name, "<>");
  }

  int number(String name) {
    return (int) oid(name);
  }

  long oid(String name) {
    return Long.parseLong(text(name));
  }

  /** Returns the value of an integer or Boolean constant. */
  int constant() {
    int value = 0;
    for (Object signedByte : list("constvalue").subList(1, 5).reversed()) {
      value = (value << 8) | (Integer.parseInt((String) signedByte) & 0xff);
    }
    return value;
  }

  List<?> list(String name) {
    return fields.get(name) instanceof List<?> list ? list : List.of();
  }

  Node node(String name) {
    return nodes(name).getFirst();
  }

  List<Node> nodes(String... names) {
    return Stream.of(names).flatMap(name -> flatten(fields.get(name)).stream()).toList();
  }

  void remove(String name) {
    fields.remove(name);
  }

  List<Node> children() {
    return flatten(new ArrayList<>(fields.values()));
  }

  /** Returns this node after those inside it. */
  Iterable<Node> withDescendants() {
    return Traverser.forTree(Node::children).depthFirstPostOrder(this);
  }

  /** Returns this node and those around it, from the inside out. */
  Stream<Node> withAncestors() {
    return Stream.iterate(this, node -> node != null, node -> node.parent);
  }

  /** Returns the innermost node with this tag, after skipping some of them. */
  Node enclosing(String wanted, int skipped) {
    return withAncestors().filter(node -> node.tag.equals(wanted)).toList().get(skipped);
  }
}
