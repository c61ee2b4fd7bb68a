package io.paceline.gossip.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.EngineNet.Node;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that when two processes claim the same name, exactly one keeps it and the conflict is
 * resolved within 30 seconds.
 */
class NameConflictTest {
  private static final int TIMEOUT_SECONDS = 30;

  private final EngineNet net = new EngineNet();

  /** Returns the winner's address if the given node has lost a name conflict. */
  private static Optional<PeerAddress> winner(Node node) {
    return node.emitted.stream()
        .filter(EngineEvent.NameLost.class::isInstance)
        .map(event -> ((EngineEvent.NameLost) event).winner())
        .findFirst();
  }

  /**
   * Waits for the loser to give up the name and stops it, as the driver would. Then asserts that
   * the winner keeps the name.
   */
  private void endOf(Node loser, Node winner) {
    net.until(() -> winner(loser).isPresent(), TIMEOUT_SECONDS);
    assertThat(winner(loser)).contains(winner.address);
    net.crash(loser);
    net.run(2 * TIMEOUT_SECONDS);
    assertThat(winner(winner)).isEmpty();
  }

  @Test
  @Promise("M11")
  void of_two_processes_the_one_that_was_started_first_keeps_the_name() {
    Node first = net.startAt("one", "n");
    net.run(5);
    Node second = net.startAt("two", "n", "one");
    endOf(second, first);
  }

  @Test
  void the_outcome_does_not_depend_on_the_join_direction() {
    Node first = net.startAt("one", "n", "two");
    net.run(5);
    Node second = net.startAt("two", "n");
    endOf(second, first);
  }

  @Test
  void the_first_process_keeps_the_name_whatever_its_address_is() {
    // Reserve the lower address for host "two".
    net.crash(net.startAt("two", "former"));
    Node first = net.startAt("one", "n");
    net.run(5);
    Node second = net.startAt("two", "n", "one");
    endOf(second, first);
  }

  @Test
  @Promise("M11")
  void of_two_processes_that_start_together_the_one_with_the_lower_address_keeps_the_name() {
    Node lower = net.startAt("one", "n", "two");
    Node higher = net.startAt("two", "n", "one");
    endOf(higher, lower);
  }

  @Test
  @Promise({"G9", "M11"})
  void the_process_that_the_other_members_know_keeps_the_name() {
    Node a = net.start("a");
    Node b = net.start("b", "a");
    Node member = net.startAt("one", "n", "a");
    net.until(() -> a.sees("n") != null && b.sees("n") != null, 10);
    Node second = net.startAt("two", "n", "b");
    endOf(second, member);
    assertThat(List.of(a.sees("n"), b.sees("n"))).containsOnly(MemberStatus.ALIVE);
  }

  /** The late process is older than the existing member, but cannot join until its seed starts. */
  @Test
  void a_process_that_joins_later_loses_even_if_it_started_first() {
    Node late = net.startAt("late", "n", "a");
    net.run(20);
    Node b = net.start("b");
    Node member = net.startAt("one", "n", "b");
    net.until(() -> b.sees("n") != null, 10);
    net.start("a", "b");
    endOf(late, member);
  }

  @Test
  void when_two_clusters_merge_exactly_one_process_keeps_the_name() {
    Node a = net.start("a");
    Node one = net.startAt("one", "n", "a");
    Node b = net.start("b");
    Node two = net.startAt("two", "n", "b");
    net.run(10);
    a.command(new Command.Join(List.of("b")));
    // Allow extra time. The conflict is only detected in a push/pull between the two clusters, and
    // push/pull partners are chosen at random.
    net.until(() -> winner(one).isPresent() || winner(two).isPresent(), 10 * TIMEOUT_SECONDS);
    Node loser = winner(one).isPresent() ? one : two;
    Node winner = loser == one ? two : one;
    endOf(loser, winner);
    net.until(() -> a.sees("n") == MemberStatus.ALIVE && b.sees("n") == MemberStatus.ALIVE, 60);
  }

  @Test
  void a_process_that_was_restarted_elsewhere_keeps_its_name() {
    Node a = net.start("a");
    Node before = net.startAt("one", "n", "a");
    net.until(() -> a.sees("n") != null, 10);
    net.crash(before);
    Node after = net.startAt("two", "n", "a");
    net.run(TIMEOUT_SECONDS);
    assertThat(winner(after)).isEmpty();
    assertThat(a.engine.members())
        .filteredOn(member -> member.name().equals("n"))
        .extracting(member -> PeerAddress.of(member.address()))
        .containsExactly(after.address);
  }

  @Test
  void a_process_whose_host_gets_another_address_keeps_its_name() {
    Node a = net.start("a");
    Node moved = net.start("n", "a");
    net.run(10);

    moved.moveTo(99);
    net.run(10);

    assertThat(winner(moved)).isEmpty();
    assertThat(a.sees("n")).isEqualTo(MemberStatus.ALIVE);
    assertThat(a.engine.members())
        .extracting(member -> PeerAddress.of(member.address()))
        .containsExactly(a.address, moved.address);
  }

  @Test
  void two_duplicates_that_join_through_the_name_owner_both_lose() {
    net.start("a");
    Node member = net.startAt("one", "n", "a");
    net.run(10);

    Node second = net.startAt("two", "n", "one");
    Node third = net.startAt("three", "n", "one");

    net.until(() -> winner(second).isPresent() && winner(third).isPresent(), TIMEOUT_SECONDS);
    net.crash(third);
    endOf(second, member);
  }

  @ParameterizedTest
  @CsvSource({"n, N", "N, n", "Nn, nN"})
  @Promise("M11")
  void a_joiner_whose_name_differs_from_a_members_only_in_case_is_rejected(
      String name, String spelling) {
    Node a = net.start("a");
    Node member = net.startAt("one", name, "a");
    net.run(10);

    Node second = net.startAt("two", spelling, "a");
    endOf(second, member);

    assertThat(a.sees(spelling)).isNull();
    assertThat(member.sees(spelling)).isNull();
    assertThat(a.engine.catalog().node(spelling).map(NodeEntry::name)).contains(name);
  }

  @Test
  void when_two_clusters_merge_all_members_end_with_the_same_spelling_of_a_name() {
    Node a = net.start("a");
    Node one = net.startAt("one", "n", "a");
    Node b = net.start("b");
    Node two = net.startAt("two", "N", "b");
    net.run(10);

    a.command(new Command.Join(List.of("b")));
    net.until(() -> winner(one).isPresent() || winner(two).isPresent(), 10 * TIMEOUT_SECONDS);
    Node loser = winner(one).isPresent() ? one : two;
    Node winner = loser == one ? two : one;
    endOf(loser, winner);

    for (Node each : List.of(a, b, winner)) {
      assertThat(each.sees(winner.name)).isEqualTo(MemberStatus.ALIVE);
      assertThat(each.engine.catalog().node("n").map(NodeEntry::name)).contains(winner.name);
    }
  }

  @Test
  void a_process_that_is_restarted_with_its_name_in_another_case_becomes_a_member() {
    Node a = net.start("a");
    Node before = net.startAt("one", "N", "a");
    net.run(10);

    net.crash(before);
    Node after = net.startAt("one", "n", "a");
    net.run(TIMEOUT_SECONDS);

    assertThat(winner(after)).isEmpty();
    assertThat(a.sees("n")).isEqualTo(MemberStatus.ALIVE);
    assertThat(a.engine.catalog().node("N").map(NodeEntry::name)).contains("n");
  }
}
