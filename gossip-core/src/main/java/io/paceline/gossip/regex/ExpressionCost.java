package io.paceline.gossip.regex;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates how long a regular expression becomes when its counted repetitions are written out:
 * {@code (a{100}){100}} has ten thousand characters.
 *
 * <p>The estimate does not look for the start of a group, because a parenthesis can also be quoted
 * or in a character class, and every disagreement with RE2's parser would let a large expression
 * through. A count after a group is assumed to repeat everything before it.
 */
final class ExpressionCost {
  /** Matches a repetition count. Four digits are enough, because RE2 rejects counts above 1,000. */
  private static final Pattern COUNT = Pattern.compile("\\{(?:[0-9]{1,4},)?([0-9]{1,4}),?}");

  private ExpressionCost() {}

  /**
   * Returns an upper bound for the expression's expanded length, capped at {@link
   * Integer#MAX_VALUE}.
   */
  static int of(String expression) {
    long cost = 0;
    int end = 0;
    for (Matcher count = COUNT.matcher(expression); count.find(); end = count.end()) {
      int times = Math.max(1, Integer.parseInt(count.group(1)));
      cost += count.start() - end;
      cost = mayFollowGroup(expression, count.start()) ? cost * times : cost + times - 1;
      cost = Math.min(cost, Integer.MAX_VALUE);
    }
    return (int) Math.min(cost + expression.length() - end, Integer.MAX_VALUE);
  }

  /**
   * Returns whether the count at this index may apply to a group. An empty quotation, {@code \Q\E},
   * can appear between a group and its count.
   */
  private static boolean mayFollowGroup(String expression, int at) {
    return expression.startsWith(")", at - 1) || expression.startsWith("\\E", at - 2);
  }
}
