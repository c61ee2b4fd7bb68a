package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.QueryFilter;
import io.paceline.gossip.internal.message.QueryFilter.Nodes;
import io.paceline.gossip.internal.message.QueryFilter.Tag;
import io.paceline.gossip.internal.wire.SerfCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueryFiltersTest {
  private static boolean passes(QueryFilter... filters) {
    List<Bytes> encoded = new ArrayList<>();
    for (QueryFilter filter : filters) {
      encoded.add(SerfCodec.encodeFilter(filter));
    }
    return QueryFilters.pass(encoded, "a", Map.of("role", "web-eu"));
  }

  @Test
  void a_query_without_filters_matches_every_member() {
    assertThat(passes()).isTrue();
  }

  @Test
  void a_name_filter_must_contain_the_local_name() {
    assertThat(passes(new Nodes(List.of("b", "a")))).isTrue();
    assertThat(passes(new Nodes(List.of("b", "aa")))).isFalse();
  }

  @Test
  void an_expression_is_searched_for_anywhere_in_the_tag() {
    assertThat(passes(new Tag("role", "eb-"))).isTrue();
    assertThat(passes(new Tag("role", "^web-(eu|us)$"))).isTrue();
    assertThat(passes(new Tag("role", "^eb"))).isFalse();
  }

  @Test
  void a_tag_that_is_missing_is_the_empty_text() {
    assertThat(passes(new Tag("zone", "^$"))).isTrue();
    assertThat(passes(new Tag("zone", "."))).isFalse();
  }

  @Test
  void all_filters_must_pass() {
    assertThat(passes(new Nodes(List.of("a")), new Tag("role", "web"))).isTrue();
    assertThat(passes(new Nodes(List.of("a")), new Tag("role", "db"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "[a", "a{2,1}", "(?=web)", "\\"})
  void an_expression_that_go_rejects_matches_no_member(String expression) {
    assertThat(passes(new Tag("role", expression))).isFalse();
  }

  @Test
  void expressions_are_in_the_syntax_of_go() {
    assertThat(passes(new Tag("role", "(?P<kind>[[:alpha:]]+)-\\z|eu\\z"))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\u0002abc", "\u0000", "\u0001\u0081"})
  void a_malformed_filter_matches_no_member(String encoded) {
    assertThat(QueryFilters.pass(List.of(Bytes.utf8(encoded)), "a", Map.of())).isFalse();
  }

  @Test
  void too_many_filters_match_no_member() {
    Bytes filter = SerfCodec.encodeFilter(new Nodes(List.of("a")));
    int most = QueryFilters.FILTERS_MAX;
    assertThat(QueryFilters.pass(Collections.nCopies(most, filter), "a", Map.of())).isTrue();
    assertThat(QueryFilters.pass(Collections.nCopies(most + 1, filter), "a", Map.of())).isFalse();
  }

  /**
   * Compiling this expression would take gigabytes if the cost estimate did not reject it first.
   */
  @Test
  void an_expression_that_needs_too_much_memory_matches_no_member() {
    assertThat(passes(new Tag("role", "((a{100}){100}){100}"))).isFalse();
  }

  @Test
  void an_expression_cannot_cause_catastrophic_backtracking() {
    String text = "a".repeat(400) + "!";
    Bytes filter = SerfCodec.encodeFilter(new Tag("t", "^(a+)+$"));
    assertThat(QueryFilters.pass(List.of(filter), "a", Map.of("t", text))).isFalse();
  }
}
