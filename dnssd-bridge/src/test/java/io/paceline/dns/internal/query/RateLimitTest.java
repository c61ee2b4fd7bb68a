package io.paceline.dns.internal.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.dns.ConsulVectorCatalog;
import io.paceline.dns.DnsConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests response rate limiting, which defends against reflection attacks. */
class RateLimitTest {
  private final WireExchange server =
      new WireExchange(
          DnsConfig.builder().rateLimit(10).build(), ConsulVectorCatalog.load().serviceCatalog());
  private final byte[] query = WireExchange.query("web.service.consul", Type.SRV);

  private static InetAddress address(String text) {
    try {
      return InetAddress.getByName(text);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  /** Sends the query 40 times and returns the counts of full, truncated and dropped responses. */
  private int[] resolve(String client, byte[] wire, long nowSeconds) {
    int[] full = new int[3];
    for (int i = 0; i < 40; i++) {
      byte[] response = server.send(wire, address(client), false, nowSeconds);
      if (response == null) {
        full[2]++;
      } else {
        Message message = WireExchange.parse(response);
        boolean empty = message.getSection(Section.ANSWER).isEmpty();
        assertThat(message.getHeader().getFlag(Flags.TC)).isEqualTo(empty);
        full[empty ? 1 : 0]++;
      }
    }
    return full;
  }

  @Test
  void beyond_the_limit_responses_are_empty_and_have_tc() {
    assertThat(resolve("192.0.2.1", query, 1)).containsExactly(10, 30, 0);
    assertThat(server.counters.rateLimited.sum()).isEqualTo(30);
    assertThat(resolve("192.0.2.1", query, 2)).as("a second later").containsExactly(10, 30, 0);
  }

  @Test
  void limit_applies_per_network() {
    assertThat(resolve("192.0.2.1", query, 1)).containsExactly(10, 30, 0);
    assertThat(resolve("192.0.2.254", query, 1)[0]).isZero();
    assertThat(resolve("192.0.3.1", query, 1)[0]).isEqualTo(10);
    assertThat(resolve("2001:db8:0:1::1", query, 1)[0]).isEqualTo(10);
    assertThat(resolve("2001:db8:0:ff::2", query, 1)[0]).isZero();
    assertThat(resolve("2001:db8:0:100::2", query, 1)[0]).isEqualTo(10);
  }

  @Test
  void errors_count_as_responses() {
    byte[] external = WireExchange.query("example.com", Type.A);
    for (int i = 0; i < 10; i++) {
      assertThat(server.send(external, address("192.0.2.1"), false, 1)).isNotNull();
    }
    assertThat(resolve("192.0.2.1", query, 1)[0]).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1", "10.1.2.3", "172.16.0.1", "172.31.255.254", "192.168.1.1", "169.254.1.1",
        "100.64.0.1", "100.127.255.254", "::1", "fe80::1", "fc00::1", "fdff::1"
      })
  void private_address_is_not_limited(String forwarder) {
    for (int i = 0; i < 200; i++) {
      assertThat(server.send(query, address(forwarder), false, 1)).hasSizeGreaterThan(100);
    }
    assertThat(server.counters.rateLimited.sum()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "9.255.255.255",
        "11.0.0.1",
        "172.15.0.1",
        "172.32.0.1",
        "192.167.1.1",
        "169.253.1.1",
        "100.63.0.1",
        "100.128.0.1",
        "fb00::1",
        "fe00::1",
        "2001:db8::1"
      })
  void public_address_is_limited(String client) {
    assertThat(resolve(client, query, 1)).containsExactly(10, 30, 0);
  }

  @Test
  void tcp_is_not_limited() {
    for (int i = 0; i < 40; i++) {
      assertThat(server.send(query, address("192.0.2.1"), true, 1)).hasSizeGreaterThan(100);
    }
  }

  @Test
  void by_default_no_query_is_dropped() {
    var standard =
        new WireExchange(DnsConfig.builder().build(), ConsulVectorCatalog.load().serviceCatalog());
    for (int i = 0; i < 5_000; i++) {
      assertThat(standard.send(query, address("192.0.2.1"), false, 1)).isNotNull();
    }
    assertThat(standard.counters.rateLimited.sum()).isEqualTo(4_000);
  }

  @Test
  void negative_limit_is_an_error_that_names_it() {
    assertThatThrownBy(DnsConfig.builder().rateLimit(-1)::build)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("(-1)");
  }
}
