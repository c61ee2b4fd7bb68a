package io.paceline.http.internal.filter;

import io.paceline.http.internal.regex.BoundedPattern;
import java.util.List;

/**
 * A single comparison in a filter expression.
 *
 * @param selector the field name, split into its parts
 * @param value the value that the field is compared with; empty for {@link Operator#EMPTY}
 * @param patterns compiles the regular expressions of the whole filter
 */
record Match(
    List<String> selector,
    Operator operator,
    boolean negated,
    String value,
    BoundedPattern patterns) {
  Match {
    selector = List.copyOf(selector);
  }

  /** Returns a prefix of the selector, with its parts joined by dots. */
  String prefix(int parts) {
    return String.join(".", selector.subList(0, parts));
  }

  /** Returns this comparison with the given number of leading selector parts removed. */
  Match below(int parts) {
    return new Match(selector.subList(parts, selector.size()), operator, negated, value, patterns);
  }

  FilterException unsuitable() {
    return new FilterException(
        "Invalid match operator \"%s\" for selector \"%s\""
            .formatted(operator.text(negated), prefix(selector.size())));
  }
}
