package io.paceline.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ModelTextTest {
  private final NodeEntry node = NodeEntry.builder("a", "10.0.0.1", "dc1").build();
  private final ServiceInstance instance =
      ServiceInstance.builder("web")
          .port(80)
          .id("web-1")
          .meta(Map.of("password", "secret"))
          .build();

  @Test
  void an_entry_prints_its_name_address_and_state_but_no_meta() {
    assertThat(node).hasToString("a at 10.0.0.1 in dc1");
    assertThat(instance).hasToString("web/web-1 at port 80 (passing)");
    assertThat(ServiceEntry.of(instance, node, SuspicionLevel.SUSPECTED))
        .hasToString("web/web-1 at 10.0.0.1:80 on a (passing, suspect)");
  }

  @Test
  void the_output_of_a_check_stays_on_one_line() {
    assertThat(CheckReport.builder("db", HealthStatus.CRITICAL).output("a\nb").build())
        .hasToString("check db (critical): a?b");
  }
}
