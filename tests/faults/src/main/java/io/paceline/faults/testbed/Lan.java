package io.paceline.faults.testbed;

import io.paceline.catalog.HostAndPort;
import io.paceline.testing.DelayLine;
import io.paceline.testing.IsolatedHost;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A datacenter's network, implemented as a bridge so that multicast DNS works. The bridge is on the
 * host that serves as every machine's default router, and that forwards nothing. Thread-safe.
 */
final class Lan {
  private final IsolatedHost router; // shared by all datacenters
  private final String datacenter;
  private final int number;
  private final boolean isIpv6;
  private final Set<String> delayed = ConcurrentHashMap.newKeySet();

  Lan(IsolatedHost router, String datacenter, int number, boolean isIpv6) throws IOException {
    this.router = router;
    this.datacenter = datacenter;
    this.number = number;
    this.isIpv6 = isIpv6;
    router.ip("link add name " + datacenter + " up type bridge mcast_snooping 0");
    // Pin the MAC address. By default, a bridge borrows it from a port and changes it when that
    // port is removed.
    router.ip("link set dev " + datacenter + " address 02:00:00:00:00:0" + number);
    set("ipv6/conf/" + datacenter + "/accept_dad", 0);
    router.ip("address add " + withPrefix(router()) + " dev " + datacenter);
  }

  String datacenter() {
    return datacenter;
  }

  boolean isIpv6() {
    return isIpv6;
  }

  String router() {
    return address(0, 1);
  }

  /** Returns an address in the format used by {@link java.net.InetAddress#getHostAddress}. */
  String address(int machine, int generation) {
    return (isIpv6 ? "fd00:%s:0:0:0:0:%s:%s" : "10.%s.%s.%s")
        .formatted(number, machine, generation);
  }

  String unusedAddress() {
    return address(0, 2);
  }

  String withPrefix(String address) {
    return address + (isIpv6 ? "/64" : "/16");
  }

  static String endpoint(String address, int port) {
    return HostAndPort.of(address, port).toString();
  }

  void plugIn(IsolatedHost host, String link) throws IOException {
    router.connect(host, link);
    // Prevent the port from answering for the router's address while it is detached from the
    // bridge.
    set("ipv4/conf/" + link + "/arp_ignore", 1);
    set("ipv4/conf/" + link + "/forwarding", 0);
    set("ipv6/conf/" + link + "/disable_ipv6", 1);
    connect(link);
  }

  void connect(String link) throws IOException {
    router.ip(
        "link set dev " + link + " master " + (delayed.contains(link) ? "br-" + link : datacenter));
  }

  /** Adds 100 ± 10 ms of round-trip latency to a host's link. */
  void delay(String link) throws IOException {
    router.ip("link add name br-" + link + " up type bridge mcast_snooping 0");
    set("ipv4/conf/br-" + link + "/arp_ignore", 1);
    DelayLine line = DelayLine.start(router, link, Duration.ofMillis(100), Duration.ofMillis(10));
    router.ip("link set dev " + line.far() + " master br-" + link);
    router.ip("link set dev " + line.near() + " master " + datacenter);
    delayed.add(link);
    connect(link);
  }

  void disconnect(String link) throws IOException {
    router.ip("link set dev " + link + " nomaster");
  }

  private void set(String setting, int value) throws IOException {
    router.check("sh", "-c", "echo " + value + " >/proc/sys/net/" + setting);
  }
}
