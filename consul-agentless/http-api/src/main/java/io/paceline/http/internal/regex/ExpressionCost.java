package io.paceline.http.internal.regex;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates the length of a regular expression after its counted repetitions are expanded. For
 * example, {@code (a{100}){100}} expands to 10,000 characters.
 *
 * <p>A count that follows a group is conservatively assumed to repeat everything before it. Finding
 * the start of the group would be risky: parentheses can be quoted or appear in character classes,
 * and any mismatch with RE2's parser would let a large expression through.
 */
final class ExpressionCost {
  /** Matches a repetition count. Four digits are enough, because RE2 rejects counts above 1,000. */
  private static final Pattern COUNT = Pattern.compile("\\{(?:[0-9]{1,4},)?([0-9]{1,4}),?}");

  /** Matches literal characters in a row, except for the letter of an escape sequence. */
  private static final Pattern WORD = Pattern.compile("(?<!\\\\)[A-Za-z][\\w-]*");

  private ExpressionCost() {}

  /** Like {@link #of}, but counts a word as one character, because it causes no recursion. */
  static int terms(String expression) {
    return of(WORD.matcher(expression).replaceAll("w"));
  }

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
   * Returns whether the repetition count at the given index may apply to a group. Allows for an
   * empty quoted sequence ({@code \Q\E}) between the group and its count.
   */
  private static boolean mayFollowGroup(String expression, int at) {
    return expression.startsWith(")", at - 1) || expression.startsWith("\\E", at - 2);
  }
}
