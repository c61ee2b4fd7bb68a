package io.paceline.catalog.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceFilter;
import org.junit.jupiter.api.Test;

class RoutingTest {
  @Test
  void to_string_says_which_parts_are_set_without_showing_the_key() {
    assertThat(Routing.key("session").and(Routing.prefer(ServiceFilter.tag("v2"))))
        .hasToString("Routing[key=true, only=false, prefer=true]");
  }
}
