package io.paceline.faults.check;

import static io.paceline.faults.check.GroundTruth.NEVER;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A service is not denied while it has an instance that is healthy, on a member that runs and is
 * connected. The state of the member that answers is no excuse: one that has just started, is cut
 * off or has lost a source must say that it does not know. The one exception is a member that is
 * cut off while it misses a peer already: it takes the loss of its last peer for a crash (ADR 70).
 * And a member need not know what began in another datacenter while their link was down (ADR 72).
 */
final class NoFalseDenial implements Guarantee {
  private record Key(Observer observer, String service) {}

  @Override
  public String name() {
    return "no false denial";
  }

  @Override
  public Findings check(GroundTruth truth) {
    AnswerTally tally = new AnswerTally(truth);
    Map<Key, List<Span>> promises = new HashMap<>();
    List<Outage> unwitnessed = cutsWithoutWitness(truth);
    tally
        .answers()
        .filter(answer -> answer.observer().isMember() && answer.reply().kind() != Reply.Kind.NONE)
        .filter(answer -> unwitnessed.stream().noneMatch(cut -> affects(cut, answer)))
        .forEach(
            answer -> {
              Key key = new Key(answer.observer(), answer.service());
              judge(answer, promises.computeIfAbsent(key, k -> promises(truth, k)), tally);
            });
    return tally.findings();
  }

  /** The cuts that began while another member of the same datacenter may have counted as dead. */
  private static List<Outage> cutsWithoutWitness(GroundTruth truth) {
    return truth
        .facts(Outage.class)
        .filter(cut -> cut.kind() == Outage.Kind.CUT_OFF)
        .filter(
            cut ->
                truth.outages(truth.peers(cut.host()).toArray(String[]::new)).stream()
                    .anyMatch(
                        other ->
                            other.atMillis() < cut.atMillis()
                                && other.untilMillis() + Bounds.REJOIN_MILLIS > cut.atMillis()))
        .toList();
  }

  private static boolean affects(Outage cut, Answered answer) {
    return answer.observer().host().equals(cut.host())
        && answer.untilMillis() >= cut.atMillis()
        && answer.atMillis() < cut.untilMillis() + Bounds.REJOIN_MILLIS;
  }

  private static void judge(Answered answer, List<Span> promises, AnswerTally tally) {
    for (Span promise : promises) {
      if (promise.covers(answer)) {
        tally.count(answer);
        if (answer.reply().kind() == Reply.Kind.DENIED) {
          tally.reject(answer, promise.reason(), promise.instance());
        }
        return;
      }
    }
  }

  /** The times in which a host must not deny a service. */
  private static List<Span> promises(GroundTruth truth, Key key) {
    long settledMillis = truth.startOf(Phase.Kind.SETTLED);
    List<Span> promises = new ArrayList<>();
    for (Instance instance : truth.instances(key.service())) {
      boolean isRemote = !instance.datacenter().equals(key.observer().datacenter());
      String host = key.observer().host();
      String[] path = isRemote ? new String[] {host, Outage.WAN} : new String[] {host};
      for (Span healthy : healthyAndReachable(truth, instance, isRemote)) {
        long visibleMillis =
            healthy.fromMillis() <= settledMillis
                ? settledMillis
                : truth.deadline(
                    healthy.fromMillis(), Bounds.VISIBLE_MILLIS, NoFalseDenial::delays, path);
        promises.add(new Span(visibleMillis, healthy.untilMillis(), instance, healthy.reason()));
      }
    }
    return promises;
  }

  private static boolean delays(Outage outage) {
    return outage.kind() == Outage.Kind.PAUSED || outage.host().equals(Outage.WAN);
  }

  private static List<Span> healthyAndReachable(
      GroundTruth truth, Instance instance, boolean isRemote) {
    List<Outage> outages =
        truth.outages(instance.owner(), Outage.WAN).stream()
            .filter(
                one ->
                    !one.host().equals(Outage.WAN)
                        || (isRemote && one.kind() == Outage.Kind.UNLINKING))
            .toList();
    List<Span> spans = new ArrayList<>();
    List<Changed> changes = truth.changes(instance);
    for (int i = 0; i < changes.size(); i++) {
      if (changes.get(i).state() != Changed.State.HEALTHY) {
        continue;
      }
      long fromMillis = changes.get(i).atMillis();
      long untilMillis = i + 1 < changes.size() ? changes.get(i + 1).atMillis() : NEVER;
      for (Outage outage : outages) {
        if (outage.untilMillis() >= fromMillis && outage.atMillis() < untilMillis) {
          spans.add(span(instance, fromMillis, outage.atMillis()));
          fromMillis = outage.untilMillis();
        }
      }
      spans.add(span(instance, fromMillis, untilMillis));
    }
    return spans;
  }

  private static Span span(Instance instance, long fromMillis, long untilMillis) {
    String reason = " has been healthy and reachable since " + Timeline.time(fromMillis);
    return new Span(fromMillis, untilMillis, instance, instance + reason);
  }
}
