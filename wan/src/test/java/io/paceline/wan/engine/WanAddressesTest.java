package io.paceline.wan.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WanAddressesTest {
  private static final NodeEntry NODE = NodeEntry.builder("node", "10.0.0.1", "west").build();

  @Test
  void an_import_has_the_wan_address_and_port_and_keeps_its_own_as_lan() {
    ServiceInstance web =
        imported(
                NODE,
                Map.of(
                    "wan_ipv4", HostAndPort.of("10.0.0.1", 80),
                    "wan", HostAndPort.of("198.51.100.1", 8080)))
            .instance();

    assertThat(web.address()).contains("198.51.100.1");
    assertThat(web.port()).isEqualTo(8080);
    assertThat(web.taggedAddresses()).containsEntry("lan", HostAndPort.of("10.0.0.1", 80));
  }

  @Test
  void a_wan_address_without_a_port_keeps_the_port() {
    ServiceEntry web = imported(NODE, Map.of("wan_ipv6", HostAndPort.of("2001:db8::1", 0)));

    assertThat(web.address()).isEqualTo("2001:db8::1");
    assertThat(web.instance().port()).isEqualTo(80);
  }

  @Test
  void an_instance_without_an_address_has_the_wan_address_of_its_node() {
    NodeEntry behindNat = NODE.toBuilder().taggedAddresses(Map.of("wan", "198.51.100.2")).build();

    assertThat(imported(behindNat, Map.of()).address()).isEqualTo("198.51.100.2");
  }

  @Test
  void an_empty_wan_address_is_ignored() {
    assertThat(imported(NODE, Map.of("wan", HostAndPort.of("", 1))).address())
        .isEqualTo("10.0.0.1");
  }

  private static ServiceEntry imported(NodeEntry node, Map<String, HostAndPort> tagged) {
    ServiceEntry web =
        ServiceEntry.of(
            ServiceInstance.builder("web").port(80).taggedAddresses(tagged).build(), node);
    GatewayFixture east = new GatewayFixture();
    east.linkToWest()
        .update(GatewayFixture.WEB, false, Map.of(EntryCodec.key(web), EntryCodec.encode(web)));
    return east.west().catalog().service("web").entries().get(0);
  }
}
