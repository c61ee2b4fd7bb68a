package io.paceline.http.internal.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BoundedPatternTest {
  private final BoundedPattern patterns = new BoundedPattern();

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
    assertThat(ExpressionCost.of(expression)).isGreaterThan(BoundedPattern.MAX_TERMS);
    assertThatThrownBy(() -> patterns.compile(expression)).hasMessageStartingWith("more than ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[^])])", "[[:alpha:])])", "\\Q)\\E)", ")(?i)", ")\\Q\\E"})
  void no_syntax_hides_the_size_of_a_repeated_group(String endOfGroup) {
    String expression = "(" + "a".repeat(1_000) + endOfGroup + "{1000}";
    assertThat(ExpressionCost.of(expression)).isGreaterThan(1_000_000);
  }

  @Test
  void an_expression_that_would_overflow_the_stack_is_rejected() {
    for (String expression :
        List.of(
            "(){100}(){10}",
            "(".repeat(3_000) + ")".repeat(3_000),
            "ab?".repeat(2_000),
            "\\b".repeat(2_000))) {
      assertThatThrownBy(() -> new BoundedPattern().compile(expression))
          .hasMessageContaining("1500 words and signs");
    }
  }

  @Test
  void a_list_of_200_long_service_names_is_accepted() {
    String name = "payments-" + "x".repeat(50) + "-";
    String names = IntStream.range(0, 200).mapToObj(i -> name + i).collect(Collectors.joining("|"));
    assertThat(patterns.compile("^(" + names + ")$")).accepts(name + 199).rejects(name + 200);
  }

  @Test
  void the_expressions_of_one_filter_share_the_limit_on_length() {
    for (int i = 0; i < 16; i++) {
      assertThat(patterns.compile("a{1000}")).rejects("a");
    }
    assertThatThrownBy(() -> patterns.compile("a")).hasMessageContaining("16000 characters");
  }

  @Test
  void the_deepest_expressions_within_the_limit_match() {
    int pairs = BoundedPattern.MAX_TERMS / 2;
    for (String expression :
        List.of("(){" + pairs + "}", "(".repeat(pairs) + ")".repeat(pairs), "^{0,1000}^{0,500}")) {
      assertThat(patterns.compile(expression)).accepts("a");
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
