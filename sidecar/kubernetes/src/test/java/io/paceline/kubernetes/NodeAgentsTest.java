package io.paceline.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeAgentsTest {
  static Member.Builder agent(String cluster, String node, String... served) {
    return Member.builder(node, new InetSocketAddress(InetAddress.getLoopbackAddress(), 7946))
        .tags(Map.of(NodeAgents.TAG, NodeAgents.tag(cluster, node, List.of(served))));
  }

  private static NodeAgents agents(Member.Builder... members) {
    return new NodeAgents("k", List.of(members).stream().map(Member.Builder::build).toList());
  }

  @Test
  void an_agent_is_away_unless_it_is_alive_and_says_that_it_serves_its_node() {
    NodeAgents agents =
        agents(
            agent("k", "a", "a"),
            agent("k", "starting"),
            agent("k", "suspect", "suspect").suspect(true),
            agent("k", "failed", "failed").status(MemberStatus.FAILED),
            agent("k", "left", "left").status(MemberStatus.LEFT));

    assertThat(agents.assignedTo("a")).containsExactly("starting", "suspect", "failed");
  }

  @Test
  void without_an_api_server_only_an_agent_that_does_not_respond_gets_a_stand_in() {
    NodeAgents agents = agents(agent("k", "a"), agent("k", "b"), agent("k", "c").suspect(true));

    assertThat(List.of("a", "b", "c")).flatMap(agents::assignedTo).containsExactly("c");
  }

  @Test
  void agents_of_another_kubernetes_cluster_and_invalid_tags_are_ignored() {
    NodeAgents agents = agents(agent("k", "a", "a"), agent("other", "b"), agent("k", "../secrets"));

    assertThat(agents.assignedTo("a")).isEmpty();
  }

  @Test
  void a_node_is_handed_over_only_when_the_responsible_agent_serves_it() {
    assertThat(agents(agent("k", "a", "a"), agent("k", "b")).isHandedOver("b", "b")).isFalse();
    assertThat(agents(agent("k", "a", "a", "b"), agent("k", "b")).isHandedOver("b", "b")).isTrue();
    assertThat(agents(agent("k", "a", "b"), agent("k", "b")).isHandedOver("b", "b")).isFalse();
  }

  @Test
  void each_node_of_a_lost_zone_gets_one_stand_in_and_none_gets_many() {
    List<Member> members = new ArrayList<>();
    IntStream.range(0, 100).forEach(i -> members.add(agent("k", "lost-" + i).build()));
    IntStream.range(0, 200).forEach(i -> members.add(agent("k", "n" + i, "n" + i).build()));
    NodeAgents agents = new NodeAgents("k", members);

    List<List<String>> shares =
        IntStream.range(0, 200).mapToObj(i -> agents.assignedTo("n" + i)).toList();

    assertThat(shares.stream().flatMap(List::stream)).hasSize(100).doesNotHaveDuplicates();
    assertThat(shares).allMatch(share -> share.size() <= 5);
  }

  @Test
  void only_a_dead_node_makes_room_and_not_for_another_dead_one() {
    NodeAgents agents =
        agents(
            agent("k", "stopping"),
            agent("k", "suspect").suspect(true),
            agent("k", "dead").status(MemberStatus.FAILED),
            agent("k", "dead-too").status(MemberStatus.FAILED));

    assertThat(agents.displacedBy("stopping", List.of("suspect", "dead"))).contains("dead");
    assertThat(agents.displacedBy("suspect", List.of("dead"))).contains("dead");
    assertThat(agents.displacedBy("dead-too", List.of("dead"))).isEmpty();
  }
}
