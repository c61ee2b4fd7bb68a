package io.paceline.faults.testbed;

import io.paceline.testing.IsolatedHost;
import java.io.IOException;

/**
 * The network of one datacenter: a bridge, so that multicast DNS works, on the host that routes
 * between the datacenters. Thread-safe.
 */
final class Lan {
  private final IsolatedHost router; // shared by all datacenters
  private final String datacenter;
  private final int number;

  Lan(IsolatedHost router, String datacenter, int number) throws IOException {
    this.router = router;
    this.datacenter = datacenter;
    this.number = number;
    router.ip("link add name " + datacenter + " up type bridge mcast_snooping 0");
    // By default a bridge takes the MAC address of a port, and changes it when that port is cut.
    router.ip("link set dev " + datacenter + " address 02:00:00:00:00:0" + number);
    router.ip("address add " + router() + "/16 dev " + datacenter);
  }

  String datacenter() {
    return datacenter;
  }

  String router() {
    return address(0, 1);
  }

  String address(int machine, int generation) {
    return "10." + number + "." + machine + "." + generation;
  }

  void plugIn(IsolatedHost host, String link) throws IOException {
    router.connect(host, link);
    // Without its bridge, a port would otherwise answer for the router's address.
    set(link + "/arp_ignore", 1);
    set(link + "/forwarding", 0);
    connect(link);
  }

  void connect(String link) throws IOException {
    router.ip("link set dev " + link + " master " + datacenter);
  }

  void disconnect(String link) throws IOException {
    router.ip("link set dev " + link + " nomaster");
  }

  /** Whether packets to other datacenters are forwarded, or silently dropped. */
  void route(boolean forward) throws IOException {
    set(datacenter + "/forwarding", forward ? 1 : 0);
  }

  /** Adds or deletes the rules by which the router silently drops the packets of an address. */
  void firewall(String verb, String address) throws IOException {
    router.ip("rule " + verb + " from " + address + " blackhole");
    router.ip("rule " + verb + " to " + address + " blackhole");
  }

  private void set(String setting, int value) throws IOException {
    router.check("sh", "-c", "echo " + value + " >/proc/sys/net/ipv4/conf/" + setting);
  }
}
