package io.paceline.testing;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A set of hosts in separate network namespaces, connected by a router. To simulate a failed host,
 * the router drops its packets without sending ICMP errors, as cloud networks do. Requires root.
 * Only the methods that change routing rules are thread-safe.
 */
public final class RoutedNetwork implements AutoCloseable {
  /**
   * A host with its own /24 subnet.
   *
   * @param link the name of its network interface
   * @param subnet the first three octets of the subnet; the router is at .1
   */
  public record Host(IsolatedHost namespace, String link, String subnet) {
    /** Returns the host's address. */
    public String address() {
      return subnet + ".2";
    }
  }

  private final IsolatedHost router = new IsolatedHost();
  private final List<Host> hosts = new ArrayList<>();

  public RoutedNetwork() throws IOException {
    router.check("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward");
  }

  public Host addHost() throws IOException {
    Host host = plugIn();
    router.ip("address add " + host.subnet + ".1/24 dev " + host.link);
    return host;
  }

  /**
   * Adds a distant host, whose round trip to the router takes the given time, give or take 2 ms.
   */
  public Host addHost(Duration roundTrip) throws IOException {
    Host host = plugIn();
    DelayLine line = DelayLine.start(router, host.link, roundTrip, Duration.ofMillis(2));
    String bridge = "br-" + host.link;
    router.ip("link add name " + bridge + " up type bridge");
    // Keep the bridge from answering for the router's address, which would bypass the delay.
    router.check("sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/" + bridge + "/arp_ignore");
    router.ip("link set dev " + host.link + " master " + bridge);
    router.ip("link set dev " + line.far() + " master " + bridge);
    router.ip("address add " + host.subnet + ".1/24 dev " + line.near());
    return host;
  }

  private Host plugIn() throws IOException {
    Host host = new Host(new IsolatedHost(), "link" + hosts.size(), "10.50." + hosts.size());
    hosts.add(host);
    router.connect(host.namespace, host.link);
    host.namespace.ip("address add " + host.address() + "/24 dev " + host.link);
    host.namespace.ip("route add default via " + host.subnet + ".1");
    return host;
  }

  /** Returns the router. Every packet between two hosts passes through it once. */
  public IsolatedHost router() {
    return router;
  }

  /** Returns the rules that drop all packets to and from a host. */
  public static List<String> silence(Host host) {
    return List.of("to " + host.address(), "from " + host.address());
  }

  /** Returns the rules that drop the packets between two hosts. */
  public static List<String> separate(Host one, Host other) {
    return List.of(
        "from " + one.address() + " to " + other.address(),
        "from " + other.address() + " to " + one.address());
  }

  public void add(List<String> rules) throws IOException {
    change("add", rules);
  }

  public void remove(List<String> rules) throws IOException {
    change("del", rules);
  }

  /** Applies the rule changes in a single {@code ip} batch so that they take effect together. */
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
  public long packets() throws IOException {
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
