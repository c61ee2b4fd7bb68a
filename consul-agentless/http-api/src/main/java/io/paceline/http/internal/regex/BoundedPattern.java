package io.paceline.http.internal.regex;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compiles regular expressions received over the network. RE2 matches in linear time, but
 * repetitions can still exhaust the heap or the stack, so each expression's cost is checked before
 * it is compiled.
 */
public final class BoundedPattern {
  /**
   * The maximum allowed cost. RE2/J recurses on every step that consumes no input, and overflowed a
   * 1 MiB stack at a cost of 4,000.
   */
  static final int MAX_COST = 1_500;

  private BoundedPattern() {}

  /**
   * Compiles an expression into a predicate that tests whether a string contains a match. Returns
   * empty if the expression is malformed or too costly.
   */
  public static Optional<Predicate<String>> compile(String expression) {
    if (ExpressionCost.of(expression) > MAX_COST) {
      return Optional.empty();
    }
    try {
      Pattern pattern = Pattern.compile(expression);
      return Optional.of(text -> pattern.matcher(text).find());
    } catch (PatternSyntaxException e) {
      return Optional.empty();
    }
  }
}
