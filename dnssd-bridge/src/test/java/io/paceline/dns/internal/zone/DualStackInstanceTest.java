package io.paceline.dns.internal.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.fakes.FakeSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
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

  private List<String> answers(int type) {
    return server
        .udp(WireExchange.query("web.service.consul", type))
        .getSection(Section.ANSWER)
        .stream()
        .map(Record::rdataToString)
        .toList();
  }
}
