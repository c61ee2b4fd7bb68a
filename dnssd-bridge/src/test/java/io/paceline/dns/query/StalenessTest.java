package io.paceline.dns.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.FixedCatalog;
import io.paceline.dns.config.DnsConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Responses when the catalog has lost its source. */
class StalenessTest {
  private final FixedCatalog catalog =
      new FixedCatalog()
          .node("n1", "10.0.0.1", Map.of())
          .instance(ServiceInstance.builder("web").node("n1").port(80));

  private WireExchange server(DnsConfig.Builder config) {
    return new WireExchange(config.build(), catalog);
  }

  private static Message resolve(WireExchange server, String name) {
    return WireExchange.parse(server.send(WireExchange.query(name, Type.SRV, 1_232), false));
  }

  private static List<Integer> reasons(Message response) {
    return response.getOPT().getOptions(EDNSOption.Code.EDNS_EXTENDED_ERROR).stream()
        .map(option -> ((ExtendedErrorCodeOption) option).getErrorCode())
        .toList();
  }

  @Test
  void fresh_response_has_no_extended_error() {
    Message response = resolve(server(DnsConfig.builder().allowStale(false)), "web.service.consul");
    assertThat(response.getSection(Section.ANSWER)).hasSize(1);
    assertThat(reasons(response)).isEmpty();
  }

  @Test
  void stale_response_is_served_with_an_extended_error_for_years_by_default() {
    catalog.lostFor(Duration.ofDays(3_000));
    WireExchange server = server(DnsConfig.builder());
    Message response = resolve(server, "web.service.consul");
    assertThat(response.getSection(Section.ANSWER)).hasSize(1);
    assertThat(reasons(response)).containsExactly(3);
    Message none = resolve(server, "nosuch.service.consul");
    assertThat(none.getRcode()).isEqualTo(Rcode.NXDOMAIN);
    assertThat(reasons(none)).containsExactly(19);
    assertThat(server.counters.stale.sum()).isEqualTo(2);
  }

  @Test
  void response_older_than_allowed_is_servfail_with_no_reachable_authority() {
    WireExchange server = server(DnsConfig.builder().maxStale(Duration.ofSeconds(60)));
    catalog.lostFor(Duration.ofSeconds(60));
    assertThat(reasons(resolve(server, "web.service.consul"))).containsExactly(3);
    catalog.lostFor(Duration.ofSeconds(61));
    WireExchange later = server(DnsConfig.builder().maxStale(Duration.ofSeconds(60)));
    for (String name : List.of("web.service.consul", "nosuch.service.consul", "consul")) {
      Message response = resolve(later, name);
      assertThat(response.getRcode()).as(name).isEqualTo(Rcode.SERVFAIL);
      assertThat(reasons(response)).containsExactly(22);
      assertThat(response.getSection(Section.ANSWER)).isEmpty();
    }
    assertThat(later.counters.failures.sum()).as("no bug of ours").isZero();
  }

  @Test
  void stale_data_is_not_served_unless_allowed() {
    catalog.lostFor(Duration.ofMillis(1));
    WireExchange server =
        server(DnsConfig.builder().allowStale(false).maxStale(Duration.ofDays(1)));
    assertThat(resolve(server, "web.service.consul").getRcode()).isEqualTo(Rcode.SERVFAIL);
  }

  @Test
  void external_name_is_refused_however_old_the_catalog_is() {
    catalog.lostFor(Duration.ofDays(1));
    Message response = resolve(server(DnsConfig.builder().allowStale(false)), "example.org");
    assertThat(response.getRcode()).isEqualTo(Rcode.REFUSED);
    assertThat(reasons(response)).containsExactly(20);
  }

  @Test
  void source_that_comes_back_is_noticed_within_a_second() {
    catalog.lostFor(Duration.ofMinutes(1));
    WireExchange server = server(DnsConfig.builder().allowStale(false));
    assertThat(resolve(server, "web.service.consul").getRcode()).isEqualTo(Rcode.SERVFAIL);
    catalog.lostFor(Duration.ZERO);
    byte[] query = WireExchange.query("web.service.consul", Type.SRV, 1_232);
    byte[] response = server.send(query, WireExchange.CLIENT, false, WireExchange.NOW_SECONDS + 1);
    assertThat(WireExchange.parse(response).getRcode()).isEqualTo(Rcode.NOERROR);
  }

  @Test
  void negative_limit_is_rejected() {
    assertThatThrownBy(DnsConfig.builder().maxStale(Duration.ofSeconds(-1))::build)
        .hasMessage("maximum staleness (PT-1S) must not be negative");
  }
}
