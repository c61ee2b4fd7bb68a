package io.paceline.faults.check;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.ConsulErased;
import io.paceline.faults.history.Fact.FallsBackToGossip;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.TokenRevoked;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Reply;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks rule A1 for {@code consul-then-gossip}: while a member cannot trust Consul's answer, and
 * Consul has not refused it, its answer about the members' instances is as good as gossip's. It
 * judges the stale and unknown answers, which the other checks excuse.
 */
final class NoWorseThanGossip implements Guarantee {
  /** The time for an election, the replay of the log, and the member's next attempt. */
  private static final long REPLAY_MILLIS = 10_000;

  @Override
  public String name() {
    return "no worse than gossip";
  }

  @Override
  public Findings check(GroundTruth truth) {
    List<String> hosts = truth.facts(FallsBackToGossip.class).map(FallsBackToGossip::host).toList();
    List<Outage> refusals = refusals(truth);
    List<Outage> starts =
        truth
            .facts(Outage.class)
            .filter(
                one -> one.kind() == Outage.Kind.STARTING && one.host().startsWith(Outage.CONSUL))
            .toList();
    AnswerTally tally = new AnswerTally(truth);
    tally
        .answers()
        .filter(answer -> hosts.contains(answer.observer().host()) && isNotCurrent(answer.reply()))
        .filter(answer -> GroundTruth.areOver(refusals, answer) && !isReplaying(starts, answer))
        .filter(answer -> GroundTruth.areOver(truth.outages(answer.observer().host()), answer))
        .forEach(answer -> judge(truth, answer, tally));
    // A run without a Consul outage has nothing to check.
    Findings found = tally.findings();
    return new Findings(found.checked(), found.violations(), List.of());
  }

  private static boolean isNotCurrent(Reply reply) {
    return reply.kind() == Reply.Kind.STALE || reply.kind() == Reply.Kind.UNKNOWN;
  }

  /** Returns the outages of Consul in which the members' token was lost, alone or with all data. */
  private static List<Outage> refusals(GroundTruth truth) {
    List<Long> times =
        Stream.<Fact>concat(truth.facts(TokenRevoked.class), truth.facts(ConsulErased.class))
            .map(Fact::atMillis)
            .toList();
    return truth.outages(Outage.CONSUL).stream()
        .filter(
            one -> times.stream().anyMatch(at -> one.atMillis() <= at && at <= one.untilMillis()))
        .toList();
  }

  /** A restarted server refuses every token until it has replayed its Raft log. */
  private static boolean isReplaying(List<Outage> starts, Answered answer) {
    return starts.stream()
        .anyMatch(
            start ->
                start.atMillis() <= answer.untilMillis()
                    && answer.atMillis() < start.untilMillis() + REPLAY_MILLIS);
  }

  private static void judge(GroundTruth truth, Answered answer, AnswerTally tally) {
    String host = answer.observer().host();
    List<Instance> known =
        truth.instances(answer.service()).stream()
            .filter(one -> one.owner().equals(host) || truth.peers(host).contains(one.owner()))
            .filter(one -> GroundTruth.areOver(truth.outages(one.owner()), answer))
            .toList();
    List<Instance> healthy =
        known.stream().filter(one -> hasSpread(truth, one, Changed.State.HEALTHY, answer)).toList();
    if (healthy.isEmpty()) {
      return; // a dead instance may be the last resort
    }
    tally.count(answer);
    for (Instance instance : known) {
      boolean shown =
          answer.reply().endpoints().stream().anyMatch(one -> one.port() == instance.port());
      if (!shown && healthy.contains(instance)) {
        tally.reject(answer, "gossip knows that " + instance + " is healthy", instance);
      } else if (shown
          && (hasSpread(truth, instance, Changed.State.DEAD, answer)
              || hasSpread(truth, instance, Changed.State.DRAINING, answer))) {
        tally.reject(answer, "gossip has withdrawn " + instance, instance);
      }
    }
  }

  /** Returns whether the instance has been in the state long enough for gossip to show it. */
  private static boolean hasSpread(
      GroundTruth truth, Instance instance, Changed.State state, Answered answer) {
    return truth.changes(instance).stream()
        .filter(change -> change.atMillis() <= answer.untilMillis())
        .reduce((earlier, later) -> later)
        .filter(last -> last.state() == state)
        .filter(
            last ->
                last.atMillis() + last.notice().millis() + Bounds.GOSSIP_MILLIS
                    <= answer.atMillis())
        .isPresent();
  }
}
