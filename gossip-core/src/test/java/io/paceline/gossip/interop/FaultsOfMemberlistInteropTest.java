package io.paceline.gossip.interop;

import static io.paceline.gossip.interop.MixedCluster.awaitStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Nack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireOptions;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends the same forged packets to a real Serf agent and to a Paceline node in an unencrypted
 * cluster.
 */
@Timeout(300)
@Interop
final class FaultsOfMemberlistInteropTest {
  private static final long LAST = 0xffff_ffffL;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final DatagramSocket stranger;
  private final PacketCodec codec = new PacketCodec(WireOptions.plain());

  FaultsOfMemberlistInteropTest() throws IOException {
    stranger = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    stranger.setSoTimeout(5_000);
  }

  @AfterEach
  void close() {
    stranger.close();
  }

  private void send(PeerAddress to, Message... parts) throws IOException {
    byte[] packet = codec.encode(List.of(parts), false);
    stranger.send(new DatagramPacket(packet, packet.length, to.toSocketAddress()));
  }

  private static PeerAddress addressOf(DefaultGossipNode seenBy, String member) {
    return seenBy.serfMember(member).map(Member::address).map(PeerAddress::of).orElseThrow();
  }

  private static Alive alive(long incarnation, String name, PeerAddress at) {
    return new Alive(incarnation, name, at, SerfCodec.encodeTags(Map.of()), Versions.SERF);
  }

  /** A cluster of two Serf agents and one Paceline node. */
  private record Trio(SerfAgent agent, SerfAgent victim, DefaultGossipNode node) {
    static Trio start(MixedCluster cluster) throws IOException {
      SerfAgent agent = cluster.agent("agent");
      SerfAgent victim = cluster.agent("victim");
      DefaultGossipNode node = cluster.node("node", config -> config.join(agent.seed()));
      victim.join(agent.seed());
      awaitStatus(node, "victim", MemberStatus.ALIVE);
      agent.awaitStatus("victim", "alive");
      agent.awaitStatus("node", "alive");
      victim.awaitStatus("node", "alive");
      return new Trio(agent, victim, node);
    }

    PeerAddress address(String member) {
      return addressOf(node, member);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void a_death_at_the_last_incarnation_is_accepted_by_agents_only(RealProgram serf)
      throws Exception {
    try (MixedCluster cluster = new MixedCluster(serf, folder)) {
      Trio trio = Trio.start(cluster);

      send(trio.address("node"), new Dead(LAST, "victim", "agent"));
      send(trio.address("agent"), new Dead(LAST, "victim", "agent"));

      // The agent accepts the forged death and also gossips it to the node.
      trio.agent.awaitStatus("victim", "failed");
      assertThat(trio.node.serfMember("victim").orElseThrow().status())
          .isEqualTo(MemberStatus.ALIVE);
    }
  }

  /**
   * Runs both Serf versions in one cluster to save time, because agents take 15 seconds to purge a
   * dead member.
   */
  @Test
  void a_node_that_agents_declared_dead_irrefutably_is_back_after_their_purge() throws Exception {
    try (MixedCluster cluster = new MixedCluster(RealProgram.SERF, folder);
        MixedCluster old = new MixedCluster(RealProgram.SERF_OLD, folder)) {
      SerfAgent newAgent = cluster.agent("new");
      SerfAgent oldAgent = old.agent("old");
      oldAgent.join(newAgent.seed());
      DefaultGossipNode node = cluster.node("node", config -> config.join(newAgent.seed()));
      oldAgent.awaitStatus("node", "alive");
      awaitStatus(node, "old", MemberStatus.ALIVE);

      send(addressOf(node, "new"), new Dead(LAST, "node", "old"));
      send(addressOf(node, "old"), new Dead(LAST, "node", "new"));
      newAgent.awaitStatus("node", "failed");
      oldAgent.awaitStatus("node", "failed");

      newAgent.awaitStatus("node", "alive");
      oldAgent.awaitStatus("node", "alive");
      assertThat(node.localMember().incarnation()).isLessThan(1_000);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void a_forged_leave_and_return_moves_a_member_at_agents_only(RealProgram serf) throws Exception {
    try (MixedCluster cluster = new MixedCluster(serf, folder)) {
      Trio trio = Trio.start(cluster);
      PeerAddress home = trio.address("victim");
      PeerAddress elsewhere = new PeerAddress(home.ip(), 9);

      // The victim refutes quickly, so it takes several attempts to hit the window.
      await("the agent is deceived")
          .pollInterval(Duration.ofMillis(50))
          .until(
              () -> {
                long incarnation = trio.node.serfMember("victim").orElseThrow().incarnation();
                for (String deceived : List.of("agent", "node")) {
                  PeerAddress to =
                      deceived.equals("node")
                          ? PeerAddress.of(trio.node.address())
                          : trio.address(deceived);
                  send(to, new Dead(incarnation, "victim", "victim"));
                  send(to, alive(incarnation, "victim", elsewhere));
                }
                assertThat(trio.address("victim")).isEqualTo(home);
                return trio.agent.logLines().stream()
                    .anyMatch(line -> line.contains("Updating address for left or failed node"));
              });

      awaitStatus(trio.node, "victim", MemberStatus.ALIVE);
      assertThat(trio.address("victim")).isEqualTo(home);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void a_stale_alive_revives_a_dead_member_at_agents_only(RealProgram serf) throws Exception {
    try (MixedCluster cluster = new MixedCluster(serf, folder)) {
      Trio trio = Trio.start(cluster);
      PeerAddress home = trio.address("victim");
      List<PeerAddress> both = List.of(trio.address("agent"), PeerAddress.of(trio.node.address()));
      long incarnation = trio.node.serfMember("victim").orElseThrow().incarnation();
      trio.victim.kill();

      for (PeerAddress to : both) {
        send(to, new Dead(incarnation, "victim", "agent"));
      }
      trio.agent.awaitStatus("victim", "failed");
      awaitStatus(trio.node, "victim", MemberStatus.FAILED);
      for (PeerAddress to : both) {
        send(to, new Dead(incarnation + 2, "victim", "agent"));
      }
      awaitProcessed(both);
      for (PeerAddress to : both) {
        send(to, alive(incarnation + 1, "victim", home));
      }

      // The agent accepts the stale alive message and gossips it to the node.
      trio.agent.awaitStatus("victim", "alive");
      awaitProcessed(both);
      assertThat(trio.node.serfMember("victim").orElseThrow().status())
          .isEqualTo(MemberStatus.FAILED);
    }
  }

  /**
   * Pings each peer and waits for the ack, which shows that the peer has read all earlier packets.
   */
  private void awaitProcessed(List<PeerAddress> peers) throws Exception {
    for (PeerAddress peer : peers) {
      ping(peer, List.of());
    }
  }

  /**
   * The old Serf version miscounts compound messages with 128 or more parts and misses the ping, so
   * those cases are skipped for it.
   */
  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void compounds_are_read_to_their_last_part_however_many_there_are(RealProgram serf)
      throws Exception {
    try (MixedCluster cluster = new MixedCluster(serf, folder)) {
      SerfAgent agent = cluster.agent("agent");
      DefaultGossipNode node = cluster.node("node", config -> config.join(agent.seed()));
      awaitStatus(node, "agent", MemberStatus.ALIVE);
      for (int parts : List.of(2, 127, 128, 200, 255)) {
        List<Message> before = Collections.nCopies(parts - 1, new Nack(7));
        ping(PeerAddress.of(node.address()), before);
        if (serf == RealProgram.SERF || parts < 128) {
          ping(addressOf(node, "agent"), before);
        }
      }
    }
  }

  /** Sends a packet containing the given messages followed by a ping, and waits for the ack. */
  private void ping(PeerAddress to, List<Message> before) throws Exception {
    long seqNo = 1_000_000L + before.size();
    List<Message> parts = new ArrayList<>(before);
    parts.add(new Ping(seqNo, "", "", null));
    send(to, parts.toArray(Message[]::new));
    byte[] buffer = new byte[65_536];
    DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
    do {
      packet.setLength(buffer.length);
      stranger.receive(packet); // throws on timeout
    } while (!packet.getSocketAddress().equals(to.toSocketAddress()) || !isAck(packet, seqNo));
  }

  private boolean isAck(DatagramPacket packet, long seqNo) throws Exception {
    byte[] bytes = Arrays.copyOf(packet.getData(), packet.getLength());
    return codec.decode(bytes, problem -> {}).stream()
        .anyMatch(message -> message instanceof Ack ack && ack.seqNo() == seqNo);
  }
}
