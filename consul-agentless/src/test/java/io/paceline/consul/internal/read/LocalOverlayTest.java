package io.paceline.consul.internal.read;

import static io.paceline.catalog.HealthStatus.CRITICAL;
import static io.paceline.catalog.HealthStatus.PASSING;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.NodeChecks;
import io.paceline.consul.internal.register.DesiredState;
import io.paceline.consul.internal.register.NodeConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LocalOverlayTest {
  private static final ServiceInstance WEB = ServiceInstance.builder("web").port(0).build();

  private final NodeConfig node = NodeConfig.of("a", "10.0.0.1");

  private ServiceInstance visible(ServiceInstance local, ServiceInstance inConsul) {
    return visible(local, inConsul, "");
  }

  private ServiceInstance visible(ServiceInstance local, ServiceInstance inConsul, String cluster) {
    NodeEntry at =
        NodeEntry.builder("paceline-a", "10.0.0.1", "dc1")
            .id(node.nodeId())
            .meta(Map.of("member", "a", "gossip", cluster))
            .build();
    return new LocalOverlay(DesiredState.of(node, List.of(local)), "dc1", false)
        .update(ServiceEntry.of(inConsul, at))
        .orElseThrow()
        .instance();
  }

  private static ServiceInstance withCriticalNodeCheck(String id) {
    return InstanceBuilder.from(WEB)
        .putCheckReport(NodeChecks.mark(CheckReport.builder(id, CRITICAL).build()))
        .build();
  }

  @Test
  void own_liveness_passes_and_other_node_checks_come_from_the_registry() {
    assertThat(visible(WEB, withCriticalNodeCheck(node.livenessCheck())).health())
        .isEqualTo(PASSING);
    assertThat(visible(WEB, withCriticalNodeCheck("disk")).health()).isEqualTo(PASSING);
    assertThat(visible(withCriticalNodeCheck("disk"), WEB).health()).isEqualTo(CRITICAL);
  }

  @Test
  void own_instance_has_the_new_address_before_consul_does() {
    NodeEntry old =
        NodeEntry.builder("paceline-a", "10.0.0.1", "dc1")
            .id(node.nodeId())
            .meta(Map.of("member", "a", "gossip", ""))
            .build();
    LocalOverlay moved =
        new LocalOverlay(
            DesiredState.of(NodeConfig.of("a", "10.0.0.2"), List.of(WEB)), "dc1", false);
    assertThat(moved.update(ServiceEntry.of(WEB, old)).orElseThrow().address())
        .isEqualTo("10.0.0.2");
  }

  @Test
  void overridable_tags_come_from_consul() {
    ServiceInstance local = WEB.toBuilder().tags("standby").enableTagOverride(true).build();
    assertThat(visible(local, local.toBuilder().tags("primary").build()).tags())
        .containsExactly("primary");
  }

  @Test
  void node_of_the_same_name_in_another_cluster_is_shown_as_consul_has_it() {
    assertThat(visible(WEB.toBuilder().port(1).build(), WEB, "green").port()).isZero();
  }

  @Test
  void status_is_shown_even_if_the_description_is_invalid_for_consul() {
    ServiceInstance local =
        InstanceBuilder.from(WEB)
            .meta(Map.of("consul-role", ""))
            .putCheckReport(CheckReport.builder("ttl", CRITICAL).build())
            .build();
    assertThat(visible(local, WEB).health()).isEqualTo(CRITICAL);
  }
}
