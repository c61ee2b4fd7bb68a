package io.paceline.gossip.internal.message;

import java.util.List;

/**
 * Selects the members that a query targets. A filter is encoded as a type byte followed by a
 * msgpack value.
 */
public sealed interface QueryFilter {
  /** Selects members by name. Encoded as type 0, followed by an array. */
  record Nodes(List<String> names) implements QueryFilter {
    public Nodes {
      names = List.copyOf(names);
    }
  }

  /**
   * Selects the members whose tag matches. It is encoded as type 1, followed by a map with the keys
   * {@code Expr} and {@code Tag}.
   *
   * @param expression a regular expression in RE2 syntax, which may match anywhere in the value
   */
  record Tag(String name, String expression) implements QueryFilter {}
}
