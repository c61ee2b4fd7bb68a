package io.paceline.gossip.regex;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compiles regular expressions from remote parties. RE2 matches in linear time, but repetitions can
 * fill the heap or the stack, so their cost is estimated first.
 */
public final class BoundedPattern {
  /**
   * The highest accepted cost. RE2/J recurses for each step that consumes no text. A stack of 1 MiB
   * overflowed at a cost of 4,000.
   */
  static final int COST_MAX = 1_500;

  private BoundedPattern() {}

  /**
   * Compiles an expression into a predicate that tests whether a string contains a match. Returns
   * empty if the expression is malformed or too costly.
   */
  public static Optional<Predicate<String>> compile(String expression) {
    if (ExpressionCost.of(expression) > COST_MAX) {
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
