package io.paceline.wan;

import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.testing.RealProgram;
import io.paceline.testing.TestCa;
import io.paceline.wan.config.WanConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Runs nodes on the multihomed host created by {@link WildcardAddressTest} and prints the address a
 * peer sees for each.
 */
final class WildcardNodes {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String PEER = "10.98.0.2";
  private static final String LOST = "10.98.0.1";
  private static final String PUBLIC = "203.0.113.5";

  private WildcardNodes() {}

  public static void main(String[] args) throws Exception {
    try (DefaultGossipNode peer = start("peer", PEER, config -> config)) {
      UnaryOperator<GossipConfig.Builder> joining =
          config -> config.join(PEER + ":" + peer.address().getPort());
      try (DefaultGossipNode four = start("four", "0.0.0.0", joining);
          DefaultGossipNode six = start("six", "::", joining)) {
        awaitPings(peer, four);
        awaitPings(peer, six);
        System.out.println("bound to 0.0.0.0, " + seen(peer, "four"));
        System.out.println("bound to ::, " + seen(peer, "six"));
      }
      try (DefaultGossipNode moved =
          start("moved", "0.0.0.0", config -> joining.apply(config).advertise(PUBLIC, 0))) {
        awaitPings(peer, moved);
        System.out.println("told to say " + PUBLIC + ", " + seen(peer, "moved"));
      }
      loseAddress(peer, joining, new TestCa(Path.of(args[0]), "ca"));
    }
    refuse();
  }

  /**
   * Removes an address from the host and checks that the nodes switch to another. One node is bound
   * to the wildcard address; a gateway and a regular member are bound to the removed address.
   */
  private static void loseAddress(
      DefaultGossipNode peer, UnaryOperator<GossipConfig.Builder> joining, TestCa ca)
      throws IOException, InterruptedException {
    Wan gateway = new Wan(candidate(ca, "bound").build());
    UnaryOperator<GossipConfig.Builder> following =
        config -> joining.apply(config).network("10.98.0.0/24");
    try (DefaultGossipNode any = start("any", "0.0.0.0", joining);
        DefaultGossipNode bound = start("bound", LOST, following, gateway);
        DefaultGossipNode member = start("member", LOST, following)) {
      awaitPings(peer, any);
      awaitPings(peer, bound);
      Process loss =
          new ProcessBuilder(
                  RealProgram.IP.path().toString(), "addr", "del", LOST + "/24", "dev", "outside")
              .inheritIO()
              .start();
      System.out.println("address removed: " + loss.waitFor());
      await("peers see both nodes at the address that is left")
          .atMost(PATIENCE)
          .until(() -> isAt(peer, any, PEER) && isAt(peer, bound, PEER));
      System.out.println("both nodes follow the host");
      importThrough(gateway, member, ca);
    }
  }

  /**
   * Imports a service through the gateway. This succeeds only if the gateway listens on the new
   * address and the member connects from it.
   */
  private static void importThrough(Wan gateway, DefaultGossipNode member, TestCa ca)
      throws IOException {
    String port = PEER + ":" + gateway.address().orElseThrow().getPort();
    WanConfig wan =
        candidate(ca, "far")
            .bind(new InetSocketAddress(PEER, 0))
            .join(List.of(port))
            .exports(List.of("web"))
            .build();
    try (DefaultGossipNode far =
        start("far", PEER, config -> config.tag("dc", "dc2"), new Wan(wan))) {
      far.registry().register(ServiceInstance.builder("web").port(0).build()).join();
      member.catalog().watch("web", event -> {});
      await("the member imports a service")
          .atMost(PATIENCE)
          .until(
              () ->
                  member.catalog().snapshot().remotes().stream()
                      .anyMatch(remote -> !remote.catalog().service("web").isEmpty()));
      System.out.println("the WAN follows the host");
    }
  }

  private static WanConfig.Builder candidate(TestCa ca, String name) throws IOException {
    TestCa.Issued issued = ca.issue(name);
    return WanConfig.builder()
        .datacenters(List.of("dc1", "dc2"))
        .candidate(true)
        .caFile(ca.file())
        .certificateFile(issued.certificate())
        .keyFile(issued.key());
  }

  private static boolean isAt(DefaultGossipNode peer, DefaultGossipNode node, String ip) {
    return peer.member(node.name())
        .orElseThrow()
        .address()
        .getAddress()
        .getHostAddress()
        .equals(ip);
  }

  private static DefaultGossipNode start(
      String name, String ip, UnaryOperator<GossipConfig.Builder> configure) throws IOException {
    return start(name, ip, configure, new Wan(WanConfig.builder().build()));
  }

  private static DefaultGossipNode start(
      String name, String ip, UnaryOperator<GossipConfig.Builder> configure, Wan wan)
      throws IOException {
    GossipConfig.Builder config =
        GossipConfig.local(name).leaveTimeout(Duration.ZERO).bind(ip, 0).key(new byte[16]);
    DefaultGossipNode node = DefaultGossipNode.bind(configure.apply(config).build(), wan);
    node.startGossip();
    return node;
  }

  /**
   * Waits until the node has pinged the peer and received the peer's network coordinate in the ack.
   */
  private static void awaitPings(DefaultGossipNode peer, DefaultGossipNode node) {
    await(node.name() + " has pinged the peer")
        .atMost(PATIENCE)
        .until(() -> node.coordinates().join().containsKey(peer.name()));
  }

  private static String seen(DefaultGossipNode peer, String name) {
    String address = peer.member(name).orElseThrow().address().getAddress().getHostAddress();
    boolean elsewhere =
        peer.metrics().join().stream()
            .anyMatch(
                metric ->
                    metric
                        .tags()
                        .containsValue("member advertises an address that it does not send from"));
    return "seen at " + address + ", sends from elsewhere: " + elsewhere;
  }

  /**
   * Tries to start a node whose allowlist contains no private address. Startup is expected to fail.
   */
  private static void refuse() {
    UnaryOperator<GossipConfig.Builder> outsideOnly =
        config -> config.allow(List.of("203.0.113.0/24"));
    try (DefaultGossipNode node = start("refused", "0.0.0.0", outsideOnly)) {
      System.out.println("started at " + PeerAddress.of(node.localMember().address()));
    } catch (IOException e) {
      System.out.println("refused: " + e.getMessage());
    }
  }
}
