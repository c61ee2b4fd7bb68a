package io.paceline.consul.ecwid;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.internal.mapping.NodeIdentity;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DefaultNodeTest {
  private static String node(String serviceId, String address) {
    return NodeIdentity.of(DefaultNode.nameOf("web", serviceId, address)).name();
  }

  @Test
  void name_has_the_host_the_service_id_and_the_address() {
    assertThat(node("orders-8080", "10.0.0.2")).isEqualTo("paceline-web-orders-8080-10-0-0-2");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void replicas_with_one_host_name_get_different_nodes_with_the_same_acl_prefix(int idLength) {
    assertThat(
            Stream.of("10.0.0.2", "10.0.0.3", "fd00:0:0:0:0:0:0:2", "fd00:0:0:0:0:0:0:3")
                .map(address -> node("x".repeat(idLength), address)))
        .doesNotHaveDuplicates()
        .allMatch(name -> name.startsWith("paceline-web-"));
  }
}
