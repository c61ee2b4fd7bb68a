package io.paceline.benchmarks.calls;

import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Hosts in network namespaces, joined by a router. As in a cloud, the router drops the packets of a
 * lost host without an ICMP error, so its address goes silent. Needs root. Only the rules may be
 * changed by several threads.
 */
final class RoutedNetwork implements AutoCloseable {
  /** A host, and its IPv4 address. */
  record Host(IsolatedHost namespace, String address) {}

  private final IsolatedHost router = new IsolatedHost();
  private final List<Host> hosts = new ArrayList<>();

  RoutedNetwork() throws IOException {
    router.check("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward");
  }

  Host addHost() throws IOException {
    String subnet = "10.50." + hosts.size();
    String link = "link" + hosts.size();
    Host host = new Host(new IsolatedHost(), subnet + ".2");
    hosts.add(host);
    router.connect(host.namespace, link);
    router.ip("address add " + subnet + ".1/24 dev " + link);
    host.namespace.ip("address add " + host.address + "/24 dev " + link);
    host.namespace.ip("route add default via " + subnet + ".1");
    return host;
  }

  /** Returns the rules that drop all packets of a host. */
  static List<String> silence(Host host) {
    return List.of("to " + host.address, "from " + host.address);
  }

  /** Returns the rules that drop the packets between two hosts. */
  static List<String> separate(Host one, Host other) {
    return List.of(
        "from " + one.address + " to " + other.address,
        "from " + other.address + " to " + one.address);
  }

  void add(List<String> rules) throws IOException {
    change("add", rules);
  }

  void remove(List<String> rules) throws IOException {
    change("del", rules);
  }

  /** One process applies all rules, so that they take effect together. */
  private void change(String verb, List<String> rules) throws IOException {
    if (!rules.isEmpty()) {
      String batch =
          rules.stream()
              .map(rule -> "rule " + verb + " " + rule + " blackhole\n")
              .collect(Collectors.joining());
      router.check(
          "sh",
          "-c",
          "printf %s \"$1\" | \"$0\" -batch -",
          RealProgram.IP.path().toString(),
          batch);
    }
  }

  /** Returns how many packets the hosts have sent to each other. */
  long packets() throws IOException {
    List<String> ip =
        router.run("cat", "/proc/net/snmp").lines().filter(line -> line.startsWith("Ip:")).toList();
    int column = List.of(ip.get(0).split(" ", -1)).indexOf("ForwDatagrams");
    return Long.parseLong(ip.get(1).split(" ", -1)[column]);
  }

  @Override
  public void close() {
    hosts.forEach(host -> host.namespace.close());
    router.close();
  }
}
