package io.paceline.benchmarks.faults;

import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.RoutedNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The network of one cluster: an {@link IsolatedHost} for each member, and one as their router.
 * Every packet between two members passes the router once, with the sender's own address on it,
 * over TCP too; so one rule there is a fault in exactly one direction. Needs root.
 *
 * <p>A member has two addresses and uses one of them: {@link #move} makes it use the other one.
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

  /** Where the member gossips now. */
  String address(int member) {
    RoutedNetwork.Host host = hosts.get(member);
    return hasMoved[member] ? host.subnet() + ".3" : host.address();
  }

  IsolatedHost host(int member) {
    return hosts.get(member).namespace();
  }

  // ---- faults ----

  /** Nothing gets from these to those; the way back stays open. */
  void block(List<Integer> from, List<Integer> to) throws IOException {
    drop("-s " + addresses(from) + " -d " + addresses(to));
  }

  /** No datagram gets from these to those; TCP does. */
  void blockUdp(List<Integer> from, List<Integer> to) throws IOException {
    drop("-p udp -s " + addresses(from) + " -d " + addresses(to));
  }

  /** This part of all packets is lost, on every way in each direction. */
  void lose(double part) throws IOException {
    drop(String.format(Locale.ROOT, "-m statistic --mode random --probability %.3f", part));
  }

  /** Every datagram arrives twice. */
  void duplicate() throws IOException {
    for (int i = 0; i < hosts.size(); i++) {
      // sent to the very place where it goes anyway
      iptables("-t mangle -A FORWARD -p udp -d " + address(i) + " -j TEE --gateway " + address(i));
    }
  }

  /** The member's address is gone, and nothing answers there; it has another one now. */
  void move(int member) throws IOException {
    drop("-d " + address(member));
    host(member).ip("address delete " + address(member) + "/24 dev " + hosts.get(member).link());
    hasMoved[member] = !hasMoved[member];
    hosts.get(member).configure(address(member));
  }

  /** No fault any more; who has moved stays there. */
  void heal() throws IOException {
    iptables("-F FORWARD");
    iptables("-t mangle -F FORWARD");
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

  /** Kills the processes of all hosts, which removes the network. */
  @Override
  public void close() {
    network.close();
  }
}
