package io.paceline.http.internal.regex;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BoundedPatternTest {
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
    assertThat(ExpressionCost.of(expression)).isGreaterThan(BoundedPattern.MAX_COST);
    assertThat(BoundedPattern.compile(expression)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"[^])])", "[[:alpha:])])", "\\Q)\\E)", ")(?i)", ")\\Q\\E"})
  void no_syntax_hides_the_size_of_a_repeated_group(String endOfGroup) {
    String expression = "(" + "a".repeat(1_000) + endOfGroup + "{1000}";
    assertThat(ExpressionCost.of(expression)).isGreaterThan(1_000_000);
  }

  @Test
  void an_expression_that_would_overflow_the_stack_is_rejected() {
    assertThat(BoundedPattern.compile("(){1000}(){1000}")).isEmpty();
    assertThat(BoundedPattern.compile("(".repeat(30_000) + ")".repeat(30_000))).isEmpty();
  }

  @Test
  void the_deepest_expressions_within_the_limit_match() {
    int pairs = BoundedPattern.MAX_COST / 2;
    for (String expression :
        List.of("(){" + pairs + "}", "(".repeat(pairs) + ")".repeat(pairs), "^{0,1000}^{0,500}")) {
      assertThat(BoundedPattern.compile(expression).orElseThrow()).accepts("a");
    }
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
        "[abc]{4} 8",
        "\\{3 3",
        "(a)(b) 6",
        "^(\\d{1,3}\\.){3}\\d{1,3}$ 32",
        "((a{10}){10}){10} 1310"
      })
  void the_cost_of_an_expression_is_at_least_its_length_with_repetitions_written_out(
      String expression, int cost) {
    assertThat(ExpressionCost.of(expression)).isEqualTo(cost);
  }
}
