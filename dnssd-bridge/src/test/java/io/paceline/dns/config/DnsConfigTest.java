package io.paceline.dns.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DnsConfigTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @Test
  void to_builder_keeps_the_settings() {
    var address = new InetSocketAddress("127.0.0.2", 53);
    var ttls =
        TtlConfig.builder().node(MINUTE).negative(MINUTE).services(Map.of("w*", MINUTE)).build();
    var responses =
        ResponseConfig.builder()
            .onlyPassing(true)
            .recordLimit(1)
            .truncation(false)
            .nodeMetaTxt(false)
            .txtTagsAndMeta(true)
            .udpPayloadMax(512)
            .build();
    var recursors =
        RecursorConfig.builder()
            .servers(List.of("127.0.0.2"))
            .timeout(MINUTE)
            .strategy(RecursorConfig.Strategy.RANDOM)
            .build();
    var limits =
        ClientLimits.builder()
            .responsesPerSecond(1)
            .slip(2)
            .idleTimeout(MINUTE)
            .connectionsMax(4)
            .connectionsPerAddressMax(3)
            .build();
    var config =
        DnsConfig.builder()
            .bind(address)
            .eventLoops(7)
            .domain("a")
            .alternativeDomains(List.of("b"))
            .browsingDomains(List.of("c"))
            .reverseZones(List.of("10.in-addr.arpa"))
            .datacenter("dc2")
            .node("n1")
            .allowStale(false)
            .maxStale(MINUTE)
            .ttls(ttls)
            .responses(responses)
            .availabilityZone("a")
            .recursors(recursors)
            .clientLimits(limits)
            .build();

    assertThat(ttls.toBuilder().build()).isEqualTo(ttls);
    assertThat(responses.toBuilder().build()).isEqualTo(responses);
    assertThat(recursors.toBuilder().build()).isEqualTo(recursors);
    assertThat(limits.toBuilder().build()).isEqualTo(limits);
    assertThat(config.toBuilder().build()).isEqualTo(config);
    assertThat(config.toBuilder().node("n2").build()).isNotEqualTo(config);
  }

  @Test
  void derived_defaults_follow_a_later_change() {
    assertThat(DnsConfig.builder().build().toBuilder().domain("corp").build().browsingDomains())
        .containsExactly("dnssd.corp.");
    ClientLimits limits = ClientLimits.builder().build().toBuilder().connectionsMax(8).build();
    assertThat(limits.connectionsPerAddressMax()).isEqualTo(2);
  }

  @Test
  void build_rejects_invalid_values() {
    rejects(
        DnsConfig.builder().bind(InetSocketAddress.createUnresolved("x", 53))::build,
        "must be resolved");
    rejects(DnsConfig.builder().eventLoops(0)::build, "(0) must be 1 to 256");
    rejects(DnsConfig.builder().domain(".")::build, "must have 1 label or more");
    rejects(DnsConfig.builder().reverseZones(List.of("a..b"))::build, "is not a domain name");
    rejects(DnsConfig.builder().datacenter("a.b")::build, "must be one DNS label");
    rejects(DnsConfig.builder().node("")::build, "must not be empty");

    rejects(TtlConfig.builder().node(MINUTE.negated())::build, "node TTL (PT-1M)");
    rejects(ResponseConfig.builder().recordLimit(0)::build, "(0) must be positive");
    rejects(ResponseConfig.builder().udpPayloadMax(511)::build, "(511) must be 512 to 65507");
    rejects(RecursorConfig.builder().timeout(Duration.ZERO)::build, "must be positive");
    rejects(ClientLimits.builder().idleTimeout(Duration.ofMinutes(61))::build, "1 ms to 1 h");
  }

  @Test
  void build_rejects_conflicting_settings() {
    rejects(
        DnsConfig.builder().alternativeDomains(List.of("CONSUL"))::build, "is configured twice");
    rejects(
        ClientLimits.builder().connectionsMax(1).connectionsPerAddressMax(2)::build,
        "(2) must not exceed the total limit (1)");
  }

  private static void rejects(ThrowingCallable call, String message) {
    assertThatIllegalArgumentException().isThrownBy(call).withMessageContaining(message);
  }
}
