package io.paceline.gossip.regex;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BoundedPatternTest {
  /** Without the estimate the first of these takes gigabytes to compile. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "((a{100}){100}){100}",
        "(a{1000}){1000}",
        "((((a{9}){9}){9}){9}){9}",
        "(?:(?:w{1,1000})*){0,1000}",
        "[)]*(w{999}){999}"
      })
  void an_expression_that_needs_too_much_memory_is_rejected(String expression) {
    assertThat(ExpressionCost.of(expression)).isGreaterThan(BoundedPattern.COST_MAX);
    assertThat(BoundedPattern.compile(expression)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "abc 3",
        "a{3} 3",
        "a{2,5} 5",
        "a{2,} 2",
        "(ab){3} 12",
        "[abc]{4} 4",
        "[]a{9}]{4} 4",
        "\\{3 2",
        "(a)(b) 6",
        "a) 1",
        "((a{10}){10}){10} 1220"
      })
  void the_cost_of_an_expression_is_its_length_with_repetitions_written_out(
      String expression, long cost) {
    assertThat(ExpressionCost.of(expression)).isEqualTo(cost);
  }
}
