package io.paceline.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.kubernetes.PodFacts.Listing;
import io.paceline.kubernetes.PodFacts.Node;
import io.paceline.kubernetes.PodFacts.Phase;
import io.paceline.kubernetes.PodFacts.Takeover;
import io.paceline.kubernetes.PodPlan.Exit;
import io.paceline.kubernetes.PodPlan.Role;
import io.paceline.kubernetes.PodPlan.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The agent under test runs on node {@code a}. Each node has one service, named after the node. */
class PodPlannerTest {
  private static final long OVERLAP = 1000;

  private final PodPlanner planner =
      new PodPlanner(
          (namespace, service) -> !service.equals("forbidden"), Duration.ofNanos(OVERLAP));
  private final List<TestNode> nodes = new ArrayList<>();
  private final TestNode own = new TestNode("a");
  private State state = State.atStartup(Set.of("stored"));
  private Phase phase = Phase.RUNNING;
  private boolean joined = true;
  private Set<String> registered = Set.of();
  private long now;

  /** A node and its agent. By default, the agent publishes the node's pods. */
  private final class TestNode {
    final String name;
    Member.Builder agent;
    boolean followed;
    boolean running = true;
    boolean deleted;
    Listing listing = Listing.CURRENT;
    Takeover takeover = Takeover.NONE;

    TestNode(String name) {
      this.name = name;
      agent = NodeAgentsTest.agent("k", name, name);
      nodes.add(this);
    }

    TestNode status(MemberStatus status) {
      agent = agent.status(status);
      return this;
    }

    Node facts() {
      return new Node(name, running, deleted, listing, takeover, new TestPod(name, name).read());
    }
  }

  private PodPlan pass() {
    NodeAgents agents = new NodeAgents("k", nodes.stream().map(n -> n.agent.build()).toList());
    List<Node> others = nodes.stream().filter(n -> n.followed).map(TestNode::facts).toList();
    PodPlan plan =
        planner.plan(
            state, new PodFacts(now, phase, joined, agents, own.facts(), others, registered));
    state = plan.next();
    for (TestNode node : nodes) {
      node.followed =
          plan.standIns().keep().contains(node.name) || plan.standIns().start().contains(node.name);
    }
    return plan;
  }

  private PodPlan passAfter(long nanos) {
    now += nanos;
    return pass();
  }

  private TestNode standInFor(String name) {
    TestNode node = new TestNode(name).status(MemberStatus.FAILED);
    assertThat(pass().standIns().start()).containsExactly(name);
    return node;
  }

  private static List<String> wanted(PodPlan plan) {
    return plan.wanted().orElseThrow().stream().map(service -> service.pod().name()).toList();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # phase,      listing, takeover,  at first, after the overlap, stale
          RUNNING,      CURRENT, NONE,      SERVING,  SERVING,           false
          RUNNING,      CURRENT, COPIED,    SERVING,  SERVING,           false
          RUNNING,      NONE,    NONE,      HOLDING,  HOLDING,           true
          RUNNING,      NONE,    COPIED,    HOLDING,  RELEASED,          true
          RUNNING,      STALE,   NONE,      HOLDING,  HOLDING,           true
          RUNNING,      STALE,   ANNOUNCED, HOLDING,  RELEASED,          true
          HANDING_OVER, CURRENT, NONE,      HOLDING,  HOLDING,           false
          HANDING_OVER, CURRENT, ANNOUNCED, HOLDING,  HOLDING,           false
          HANDING_OVER, CURRENT, COPIED,    HOLDING,  RELEASED,          false
          EXITING,      CURRENT, NONE,      HOLDING,  HOLDING,           true
          EXITING,      CURRENT, ANNOUNCED, RELEASED, RELEASED,          true
          """)
  void an_agent_keeps_its_pods_until_another_one_has_taken_them_over(
      Phase phase, Listing listing, Takeover takeover, Role first, Role later, boolean stale) {
    this.phase = phase;
    own.listing = listing;
    own.takeover = takeover;

    assertThat(pass().next().role()).isEqualTo(first);
    assertThat(passAfter(OVERLAP - 1).next().role()).isEqualTo(first);
    PodPlan plan = passAfter(1);
    assertThat(plan.next().role()).isEqualTo(later);
    assertThat(plan.stale()).isEqualTo(stale);
    assertThat(plan.served().contains("a")).isEqualTo(later == Role.SERVING);
  }

  @Test
  void stored_instances_are_kept_and_marked_incomplete_until_the_first_list() {
    own.listing = Listing.NONE;
    assertThat(pass().wanted()).isEmpty();
    assertThat(pass().incomplete()).containsExactly("stored");

    own.listing = Listing.CURRENT;
    PodPlan plan = pass();
    assertThat(wanted(plan)).containsExactly("a");
    assertThat(plan.incomplete()).isEmpty();
  }

  @Test
  void before_the_join_instances_are_updated_but_not_added() {
    joined = false;
    assertThat(wanted(pass())).isEmpty();

    registered = Set.of("pod:default:a");
    assertThat(wanted(pass())).containsExactly("a");
    assertThat(state.hasServed()).isFalse();
  }

  @Test
  void instances_are_inherited_only_when_the_agent_first_serves_its_node() {
    List<Boolean> inherits = new ArrayList<>();
    for (Listing listing : List.of(Listing.NONE, Listing.CURRENT, Listing.STALE, Listing.CURRENT)) {
      own.listing = listing;
      inherits.add(pass().inherit());
    }
    assertThat(inherits).containsExactly(false, true, false, false);
  }

  @Test
  void an_interrupted_takeover_restarts_the_overlap() {
    own.listing = Listing.STALE;
    for (Takeover takeover : List.of(Takeover.COPIED, Takeover.NONE, Takeover.COPIED)) {
      own.takeover = takeover;
      assertThat(wanted(passAfter(OVERLAP))).containsExactly("a");
    }
    assertThat(wanted(passAfter(OVERLAP))).isEmpty();
  }

  @Test
  void released_pods_do_not_return_from_a_stale_list_when_the_stand_in_fails() {
    own.listing = Listing.STALE;
    own.takeover = Takeover.COPIED;
    pass();
    assertThat(passAfter(OVERLAP).incomplete()).isEmpty();

    own.takeover = Takeover.NONE;
    PodPlan plan = pass();
    assertThat(wanted(plan)).isEmpty();
    assertThat(plan.incomplete()).containsExactly("a");

    own.listing = Listing.CURRENT;
    assertThat(wanted(pass())).containsExactly("a");
  }

  @Test
  void a_node_shutdown_deregisters_the_pods_without_waiting_for_a_stand_in() {
    phase = Phase.HANDING_OVER;
    own.running = false;

    PodPlan plan = pass();
    assertThat(wanted(plan)).isEmpty();
    assertThat(plan.incomplete()).isEmpty();
  }

  @Test
  void a_stopping_agent_waits_only_if_a_peer_could_take_over() {
    TestNode peer = new TestNode("b");
    assertThat(pass().exit()).isEqualTo(Exit.NOT_REQUESTED);
    phase = Phase.HANDING_OVER;
    assertThat(pass().exit()).isEqualTo(Exit.WHEN_EMPTY);
    peer.status(MemberStatus.FAILED);
    assertThat(pass().exit()).isEqualTo(Exit.NOW);
  }

  @Test
  void a_stand_in_registers_pods_only_while_their_kubelet_runs() {
    TestNode other = standInFor("b");
    assertThat(wanted(pass())).containsExactly("a", "b");
    assertThat(pass().served()).containsExactly("a", "b");

    other.running = false;
    PodPlan plan = pass();
    assertThat(wanted(plan)).containsExactly("a");
    assertThat(plan.served()).containsExactly("a");
    assertThat(plan.standIns().keep()).containsExactly("b");
  }

  @Test
  void a_stale_list_marks_only_the_services_that_its_pods_may_register() {
    standInFor("b").listing = Listing.STALE;
    standInFor("forbidden").listing = Listing.STALE;

    PodPlan plan = pass();
    assertThat(wanted(plan)).contains("b");
    assertThat(plan.served()).containsExactly("a");
    assertThat(plan.incomplete()).containsExactly("b");
  }

  @Test
  void a_stand_in_ends_one_overlap_after_the_returned_agent_has_copied_its_instances() {
    TestNode other = standInFor("b").status(MemberStatus.ALIVE);
    other.takeover = Takeover.ANNOUNCED;
    pass();
    other.takeover = Takeover.COPIED;
    assertThat(wanted(passAfter(OVERLAP))).contains("b");

    assertThat(wanted(passAfter(OVERLAP))).containsExactly("a");
    assertThat(other.followed).isFalse();
    assertThat(state.takenOverAtNanos()).isEmpty();
  }

  @Test
  void a_stand_in_without_instances_ends_as_soon_as_the_agent_returns() {
    standInFor("b").status(MemberStatus.ALIVE).running = false;

    assertThat(pass().standIns().keep()).isEmpty();
  }

  @Test
  void the_failed_agent_of_a_deleted_node_is_forced_to_leave() {
    TestNode other = standInFor("b");
    assertThat(pass().forceLeave()).isEmpty();
    other.deleted = true;
    assertThat(pass().forceLeave()).containsExactly("b");
    other.status(MemberStatus.LEFT);
    assertThat(pass().standIns().keep()).isEmpty();
  }

  @Test
  void at_the_limit_only_a_dead_node_makes_room() {
    TestNode first = standInFor("n0");
    for (int i = 1; i < PodPlanner.STAND_INS_MAX; i++) {
      standInFor("n" + i);
    }
    new TestNode("waiting").status(MemberStatus.LEAVING);
    assertThat(pass().standIns().start()).isEmpty();

    first.running = false;
    PodPlan plan = pass();
    assertThat(plan.standIns().start()).containsExactly("waiting");
    assertThat(plan.standIns().keep()).hasSize(PodPlanner.STAND_INS_MAX - 1).doesNotContain("n0");
  }
}
