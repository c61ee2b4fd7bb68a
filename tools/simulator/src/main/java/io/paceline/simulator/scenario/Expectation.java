package io.paceline.simulator.scenario;

import io.paceline.catalog.ServiceEntry;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** An assertion about one member's view in a {@link Scenario}. */
public final class Expectation {
  private final Scenario scenario;
  private final VirtualNode node;
  private final Duration within;

  Expectation(Scenario scenario, VirtualNode node, Duration within) {
    this.scenario = scenario;
    this.node = node;
    this.within = within;
  }

  /**
   * Returns an expectation that advances virtual time by up to {@code bound} while waiting for its
   * condition to hold.
   */
  public Expectation within(Duration bound) {
    return new Expectation(scenario, node, bound);
  }

  /** Starts an assertion about another member. Complete it with {@link MemberExpectation#as}. */
  public MemberExpectation sees(String member) {
    return new MemberExpectation(member);
  }

  /**
   * Expects the service to be hosted by exactly the given members, in any order. Pass no members to
   * expect no instances.
   */
  public Scenario finds(String service, String... owners) {
    List<String> wanted = List.of(owners).stream().sorted().toList();
    return require(
        "finds " + service + " at " + wanted,
        () -> owners(service).equals(wanted),
        () -> "at " + owners(service));
  }

  /** An assertion about the state of another member. */
  public final class MemberExpectation {
    private final String member;

    private MemberExpectation(String member) {
      this.member = member;
    }

    /** Expects the member to be in this state: alive, suspect, dead or left. */
    public Scenario as(SwimState state) {
      return require(
          "sees " + member + " as " + state,
          () -> state().equals(state.name()),
          () -> "as " + state());
    }

    /** Expects the member to be unknown to the node. */
    public Scenario not() {
      return require(
          "does not see " + member, () -> node.member(member).isEmpty(), () -> "as " + state());
    }

    private String state() {
      return node.member(member).map(Expectation::state).orElse("UNKNOWN");
    }
  }

  private static String state(Member member) {
    if (member.status().isUp()) {
      return (member.suspect() ? SwimState.SUSPECT : SwimState.ALIVE).name();
    }
    return (member.status() == MemberStatus.LEFT ? SwimState.LEFT : SwimState.DEAD).name();
  }

  private List<String> owners(String service) {
    return node.catalog().service(service).entries().stream()
        .map(ServiceEntry::node)
        .map(owner -> owner.name())
        .sorted()
        .toList();
  }

  private Scenario require(String what, BooleanSupplier condition, Supplier<String> actual) {
    Duration start = scenario.simulation().now();
    boolean holds = scenario.until(condition, within);
    if (!holds) {
      throw scenario.failed("expect " + node.name() + " " + what + ", but it is " + actual.get());
    }
    Duration waited = scenario.simulation().now().minus(start);
    String after = within.isZero() ? "" : " (after " + Scenario.text(waited) + ")";
    scenario.step("expect " + node.name() + " " + what + after);
    return scenario;
  }
}
