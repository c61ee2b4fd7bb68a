package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.common.internal.net.HostAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the address rule on described hosts. {@code HostLayoutsIT} uses real routing tables. */
final class AdvertisedAddressTest {
  private static final InetAddress NAT = ip("10.0.2.15");
  private static final InetAddress VPN = ip("10.8.0.2");
  private static final HostAddress WITH_VPN = host("10.0.2.15", "10.0.2.15 10.8.0.2");

  private final AdvertisedAddress address = new AdvertisedAddress();

  @ParameterizedTest
  @CsvSource({
    // default route, own addresses, seeds, Consul servers, expected
    "10.0.2.15, 10.0.2.15 10.8.0.2, 10.8.0.1, '', 10.8.0.2",
    "10.0.2.15, 10.0.2.15 10.8.0.2, 10.8.0.2, '', 10.8.0.2",
    "10.0.2.15, 10.0.2.15 10.8.0.2, 10.0.2.15 10.8.0.1, '', 10.8.0.2",
    "10.0.2.15, 10.0.2.15 10.8.0.2, 10.8.0.1, 10.0.2.2, 10.8.0.2",
    "10.0.2.15, 127.0.0.1 10.0.2.15 10.8.0.2, 127.0.0.1, 10.8.0.1, 10.8.0.2",
    "10.0.2.15, 127.0.0.1 10.8.0.2 10.0.2.15, 127.0.0.1, '', 10.0.2.15",
    "203.0.113.2, 172.17.0.1 203.0.113.2, 198.51.100.1, '', 203.0.113.2",
    "203.0.113.2, 172.17.0.1 203.0.113.2, '', '', 203.0.113.2",
    "'', ::1 fe80::2 2001:db8::2, 2001:db8::1, '', 2001:db8::2",
    "'', 169.254.1.1 fd00::1 192.168.0.1, '', '', 192.168.0.1",
  })
  void the_route_to_the_seeds_decides_then_that_to_consul_then_the_default_route(
      String defaultRoute, String own, String seeds, String servers, String expected)
      throws IOException {
    assertThat(address.first(host(defaultRoute, own), words(seeds), ips(servers)))
        .contains(ip(expected));
  }

  @Test
  void a_host_waits_then_takes_a_link_local_address_and_then_its_lease() throws IOException {
    InetAddress linkLocal = ip("169.254.7.1");
    assertThat(address.first(host("", "127.0.0.1 ::1 fe80::1"), List.of(), List.of())).isEmpty();
    // A zeroconf daemon adds a default route through the link-local address.
    assertThat(address.next(host("169.254.7.1", "fe80::1 169.254.7.1"), ip("127.0.0.1")))
        .contains(linkLocal);
    assertThat(address.next(host("169.254.7.1", "169.254.7.1 10.0.2.15"), linkLocal)).contains(NAT);
  }

  @Test
  void a_host_that_loses_its_lease_falls_back_to_a_link_local_address() throws IOException {
    address.first(host("10.0.2.15", "10.0.2.15"), List.of(), List.of());
    assertThat(address.next(host("", "169.254.7.1"), NAT)).contains(ip("169.254.7.1"));
  }

  @Test
  void a_seed_that_resolves_later_corrects_the_guess_but_other_lookups_do_not() throws IOException {
    assertThat(address.first(WITH_VPN, List.of(), List.of())).contains(NAT);
    address.track("seed");
    address.onResolved("typo", ips("10.8.0.1"));
    assertThat(address.next(WITH_VPN, NAT)).contains(NAT);
    address.onResolved("seed", ips("10.8.0.1"));
    assertThat(address.next(WITH_VPN, NAT)).contains(VPN);
  }

  @Test
  void a_vpn_that_comes_up_later_is_used() throws IOException {
    assertThat(address.first(host("10.0.2.15", "10.0.2.15"), List.of("10.8.0.1"), List.of()))
        .contains(NAT);
    assertThat(address.next(WITH_VPN, NAT)).contains(VPN);
  }

  @Test
  void the_address_stays_while_it_reaches_any_seed() throws IOException {
    address.track("seed");
    address.onResolved("seed", ips("10.0.2.2 10.8.0.1"));
    assertThat(address.next(WITH_VPN, VPN)).contains(VPN);
  }

  @Test
  void the_address_stays_while_dns_rotates_a_long_list_of_seeds() throws IOException {
    List<InetAddress> seeds = new ArrayList<>();
    for (int i = 100; i < 120; i++) {
      seeds.add(ip((i < 110 ? "10.0.2." : "10.8.0.") + i));
    }
    address.track("seed");
    for (int i = 0; i < seeds.size(); i++) {
      Collections.rotate(seeds, 1);
      address.onResolved("seed", seeds);
      assertThat(address.next(WITH_VPN, NAT)).contains(NAT);
    }
  }

  @Test
  void an_unplugged_host_does_not_move_to_a_container_bridge() throws IOException {
    address.first(host("10.0.2.15", "172.17.0.1 10.0.2.15"), List.of(), List.of());
    assertThat(address.next(host("", "172.17.0.1"), NAT)).isEmpty();
  }

  /** Describes a host whose networks each have a prefix of 24 bits. */
  private static HostAddress host(String defaultRoute, String own) {
    return new HostAddress(
        ips(own),
        to ->
            ips(own).stream()
                .filter(from -> Arrays.equals(from.getAddress(), 0, 3, to.getAddress(), 0, 3))
                .findFirst()
                .or(() -> ips(defaultRoute).stream().findFirst()));
  }

  private static List<String> words(String text) {
    return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
  }

  private static List<InetAddress> ips(String text) {
    return words(text).stream().map(AdvertisedAddressTest::ip).toList();
  }

  private static InetAddress ip(String text) {
    return HostAddress.lookUp(text).get(0);
  }
}
