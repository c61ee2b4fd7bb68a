package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.host.Cidr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AdvertisedAddressTest {
  private static InetAddress ip(String text) throws UnknownHostException {
    return InetAddress.getByName(text);
  }

  private static List<InetAddress> ips(String texts) throws UnknownHostException {
    List<InetAddress> ips = new ArrayList<>();
    for (String text : texts.isEmpty() ? new String[0] : texts.split(" ")) {
      ips.add(ip(text));
    }
    return ips;
  }

  @ParameterizedTest
  @CsvSource({
    "'', 127.0.0.1 8.8.8.8 10.1.2.3, 10.1.2.3",
    "'', fd00::1 192.168.0.1, 192.168.0.1",
    "'', 127.0.0.1 fd00::1, fd00::1",
    "'', 172.17.0.1 10.0.0.5, 172.17.0.1",
    "10.0.0.5, 172.17.0.1 10.0.0.5, 10.0.0.5",
    "8.8.8.8, 8.8.8.8 10.0.0.5, 10.0.0.5",
    "fd00::1, 10.0.0.5 fd00::1, fd00::1",
    "'', 100.64.0.1, 100.64.0.1",
    "'', 127.0.0.1 240.10.0.7, 240.10.0.7",
  })
  void the_private_address_of_the_default_route_comes_first_then_ipv4(
      String defaultRoute, String all, String chosen) throws Exception {
    assertThat(AdvertisedAddress.best(ips(defaultRoute), ips(all), a -> true)).contains(ip(chosen));
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "8.8.8.8", "fe80::1", "169.254.1.1", "2001:db8::1", "::1"})
  void an_address_that_is_not_private_is_never_guessed(String only) throws Exception {
    assertThat(AdvertisedAddress.best(ips(only), ips(only), a -> true)).isEmpty();
  }

  @Test
  void an_address_that_may_not_be_used_is_skipped() throws Exception {
    assertThat(
            AdvertisedAddress.best(
                List.of(), ips("10.0.0.1 192.168.0.1"), Cidr.parse("192.168.0.0/16")::contains))
        .contains(ip("192.168.0.1"));
  }

  @Test
  void an_advertised_address_without_a_port_gets_the_bound_one() throws Exception {
    InetSocketAddress bound = new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711);
    InetAddress ip = InetAddress.getByAddress(new byte[] {10, 0, 0, 1});

    assertThat(
            AdvertisedAddress.choose(Optional.of(new InetSocketAddress(ip, 0)), bound, a -> true))
        .hasToString("10.0.0.1:4711");
    assertThat(AdvertisedAddress.choose(Optional.empty(), bound, a -> true))
        .hasToString("127.0.0.1:4711");
  }
}
