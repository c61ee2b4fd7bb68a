package io.paceline.benchmarks.faults;

import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.RoutedNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A cluster's network, with an {@link IsolatedHost} for each member and one for the router. Every
 * UDP or TCP packet passes through the router once and keeps its source address, so a firewall rule
 * on the router affects exactly one direction. Requires root.
 *
 * <p>Each member has two addresses but uses only one at a time; {@link #move} switches between
 * them.
 */
final class Network implements AutoCloseable {
  private final RoutedNetwork network = new RoutedNetwork();
  private final List<RoutedNetwork.Host> hosts = new ArrayList<>();
  private final boolean[] hasMoved;

  Network(int members) throws IOException {
    hasMoved = new boolean[members];
    try {
      for (int member = 0; member < members; member++) {
        hosts.add(network.addHost());
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Returns the member's current gossip address. */
  String address(int member) {
    RoutedNetwork.Host host = hosts.get(member);
    return hasMoved[member] ? host.subnet() + ".3" : host.address();
  }

  IsolatedHost host(int member) {
    return hosts.get(member).namespace();
  }

  // ---- faults ----

  /** Drops all traffic from {@code from} to {@code to}. The reverse direction is unaffected. */
  void block(List<Integer> from, List<Integer> to) throws IOException {
    drop("-s " + addresses(from) + " -d " + addresses(to));
  }

  /** Drops UDP traffic from {@code from} to {@code to}. TCP is unaffected. */
  void blockUdp(List<Integer> from, List<Integer> to) throws IOException {
    drop("-p udp -s " + addresses(from) + " -d " + addresses(to));
  }

  /** Moves the member to its other address and makes the old one unreachable. */
  void move(int member) throws IOException {
    drop("-d " + address(member));
    host(member).ip("address delete " + address(member) + "/24 dev " + hosts.get(member).link());
    hasMoved[member] = !hasMoved[member];
    hosts.get(member).configure(address(member));
  }

  /** Removes all network faults. Members that have moved keep their new addresses. */
  void heal() throws IOException {
    iptables("-F FORWARD");
  }

  private void drop(String match) throws IOException {
    iptables("-A FORWARD " + match + " -j DROP");
  }

  private void iptables(String rule) throws IOException {
    network.router().check("sh", "-c", "\"$0\" -w " + rule, RealProgram.IPTABLES.path().toString());
  }

  private String addresses(List<Integer> members) {
    return members.stream().map(this::address).collect(Collectors.joining(","));
  }

  /** Tears down the network by killing every host's processes. */
  @Override
  public void close() {
    network.close();
  }
}
