package io.paceline.gossip.regex;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compiles regular expressions from remote parties. RE2 matches in time linear to the text, but
 * nested repetitions take gigabytes to compile, so their cost is estimated first.
 */
public final class BoundedPattern {
  /** Roughly the limit of Go's regexp package, which allows a thousand repetitions. */
  static final int COST_MAX = 4096;

  private BoundedPattern() {}

  /** Tests whether a text contains a match; empty if the expression is malformed or too costly. */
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
