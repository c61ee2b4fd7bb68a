package io.paceline.dns.internal.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.fakes.FakeSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DualStackInstanceTest {
  private final FakeSource catalog = new FakeSource().node("n1", "10.0.0.1", Map.of());
  private final WireExchange server =
      new WireExchange(DnsConfig.builder().build(), catalog.serviceCatalog());
  private final InstanceBuilder web =
      InstanceBuilder.of("web")
          .node("n1")
          .port(80)
          .taggedAddresses(
              Map.of(
                  "lan_ipv4", HostAndPort.of("10.1.0.5", 80),
                  "lan_ipv6", HostAndPort.of("fd00::5", 80)));

  @Test
  void a_service_has_the_addresses_of_both_families() {
    catalog.instance(web.address("10.1.0.5"));

    assertThat(answers(Type.A)).containsExactly("10.1.0.5");
    assertThat(answers(Type.AAAA)).containsExactly("fd00:0:0:0:0:0:0:5");
  }

  @Test
  void tagged_addresses_do_not_count_beside_a_translated_one() {
    catalog.instance(web.address("192.0.2.5"));

    assertThat(answers(Type.A)).containsExactly("192.0.2.5");
    assertThat(answers(Type.AAAA)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.5, lan_ipv6, fd00::6", "fd00::6, lan_ipv4, 10.0.0.5"})
  void a_node_gives_both_addresses_to_its_name_and_to_a_service_without_an_address(
      String main, String tag, String other) {
    catalog.node(NodeEntry.builder("n2", main, "dc1").taggedAddresses(Map.of(tag, other)).build());
    catalog.instance(InstanceBuilder.of("db").node("n2").port(5432));

    for (String name : List.of("db.service.consul", "n2.node.consul")) {
      assertThat(records(name, Type.A, Section.ANSWER)).containsExactly("10.0.0.5");
      assertThat(records(name, Type.AAAA, Section.ANSWER)).containsExactly("fd00:0:0:0:0:0:0:6");
    }
    assertThat(records("db.service.consul", Type.SRV, Section.ADDITIONAL))
        .containsExactlyInAnyOrder("10.0.0.5", "fd00:0:0:0:0:0:0:6");
  }

  @Test
  void a_service_with_its_own_address_takes_none_from_its_node() {
    Map<String, String> both = Map.of("lan_ipv4", "10.0.0.5", "lan_ipv6", "fd00::6");
    catalog.node(NodeEntry.builder("n2", "10.0.0.5", "dc1").taggedAddresses(both).build());
    catalog.instance(InstanceBuilder.of("web").node("n2").address("10.0.0.5").port(80));

    assertThat(answers(Type.AAAA)).isEmpty();
    assertThat(records("web.service.consul", Type.SRV, Section.ADDITIONAL))
        .containsExactly("10.0.0.5");
  }

  private List<String> answers(int type) {
    return records("web.service.consul", type, Section.ANSWER);
  }

  private List<String> records(String name, int type, int section) {
    return server.udp(WireExchange.query(name, type)).getSection(section).stream()
        .map(Record::rdataToString)
        .toList();
  }
}
