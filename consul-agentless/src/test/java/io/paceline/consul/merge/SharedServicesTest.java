package io.paceline.consul.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.testing.Promise;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SharedServicesTest {
  @Test
  @Promise("C1")
  void no_service_is_shared_by_default() {
    assertThat(SharedServices.NONE.contains("web")).isFalse();
    assertThat(SharedServices.NONE.contains("")).isFalse();
  }

  @Test
  void name_is_exact_or_a_prefix_in_any_letter_case() {
    SharedServices shared = SharedServices.of(List.of("Web", "api-*"));
    assertThat(List.of("web", "WEB", "api-", "Api-Orders")).allMatch(shared::contains);
    assertThat(List.of("web2", "we", "api", "my-api-x")).noneMatch(shared::contains);
  }

  @Test
  @Promise("C1")
  void servers_own_service_is_shared_by_no_pattern() {
    SharedServices all = SharedServices.of(List.of("*"));
    assertThat(all.contains("anything")).isTrue();
    assertThat(all.contains("consul")).isFalse();
    assertThat(all.contains("Consul")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "a*b", "**", "consul", "CONSUL"})
  void mistake_is_named(String name) {
    assertThatThrownBy(() -> SharedServices.of(List.of("web", name)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"" + name + "\"");
  }
}
