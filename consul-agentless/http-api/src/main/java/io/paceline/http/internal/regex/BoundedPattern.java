package io.paceline.http.internal.regex;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.paceline.common.internal.validation.DisplayText;
import java.util.function.Predicate;

/**
 * Compiles the regular expressions of one filter, which was received over the network. RE2 matches
 * in linear time, but repetitions can still exhaust the heap or the stack, so each expression's
 * cost is checked before it is compiled.
 */
public final class BoundedPattern {
  /** Limits the heap. It fits 250 service names of the longest kind that DNS allows. */
  static final int MAX_LENGTH = 16_000;

  /**
   * Limits the stack. RE2/J recurses on every step that consumes no input, and overflowed a 1 MiB
   * stack at 4,000 terms.
   */
  static final int MAX_TERMS = 1_500;

  private long length;

  /**
   * Compiles an expression into a predicate that tests whether a string contains a match.
   *
   * @throws IllegalArgumentException if the expression is malformed or exceeds a limit
   */
  public Predicate<String> compile(String expression) {
    if (expression.isEmpty()) {
      return _ -> true; // usual for an event's filters, and cheaper than RE2/J
    }
    length += ExpressionCost.of(expression);
    if (length > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "more than " + MAX_LENGTH + " characters in all, with repetitions written out");
    }
    if (ExpressionCost.terms(expression) > MAX_TERMS) {
      throw new IllegalArgumentException(
          "more than " + MAX_TERMS + " words and signs, with repetitions written out");
    }
    try {
      Pattern pattern = Pattern.compile(expression);
      return text -> pattern.matcher(text).find();
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(DisplayText.excerpt(e.getDescription()), e);
    }
  }
}
