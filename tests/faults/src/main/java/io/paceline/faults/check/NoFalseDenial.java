package io.paceline.faults.check;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A service is not denied while it has an instance that is healthy, on a member that runs and is
 * connected. The state of the member that answers is no excuse: one that has just started, is cut
 * off or has lost a source must say that it does not know. The one exception is a member that is
 * cut off while it has only one peer left: it takes the loss of its last peer for a crash (rule
 * F4). A gateway passes that on to the other datacenter, and any member to a peer that starts just
 * as the cut heals. And a member need not know what began in another datacenter while their link
 * was down (rule X4). An announced restart of the owner interrupts the promise only after the grace
 * period, if nothing disturbs it.
 */
final class NoFalseDenial implements Guarantee {
  private static final Set<Outage.Kind> PARTS_OF_RESTART =
      Set.of(Outage.Kind.RESTARTING, Outage.Kind.DOWN, Outage.Kind.STARTING);

  private static final Set<Outage.Kind> BEFORE_A_JOIN =
      Set.of(Outage.Kind.UNREACHABLE, Outage.Kind.DOWN, Outage.Kind.STARTING);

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
        .filter(answer -> answer.observer().isMember() && statesInstances(answer.reply()))
        .filter(answer -> unwitnessed.stream().noneMatch(cut -> affects(truth, cut, answer)))
        .forEach(
            answer -> {
              Key key = new Key(answer.observer(), answer.service());
              judge(answer, promises.computeIfAbsent(key, k -> promises(truth, k)), tally);
            });
    return tally.findings();
  }

  private static boolean statesInstances(Reply reply) {
    return reply.kind() != Reply.Kind.NONE && reply.kind() != Reply.Kind.UNKNOWN;
  }

  /** The cuts of members that may have had only one peer left when they noticed the silence. */
  private static List<Outage> cutsWithoutWitness(GroundTruth truth) {
    return truth
        .facts(Outage.class)
        .filter(cut -> cut.kind() == Outage.Kind.CUT_OFF || cut.kind() == Outage.Kind.LOSSY)
        .filter(cut -> hadOnePeerLeft(truth, cut))
        .toList();
  }

  private static boolean hadOnePeerLeft(GroundTruth truth, Outage cut) {
    Predicate<Outage> isNear =
        other ->
            other.atMillis() < cut.atMillis() + Bounds.DETECTION_MILLIS
                && other.untilMillis() + Bounds.REJOIN_MILLIS > cut.atMillis();
    List<String> peers = truth.peers(cut.host());
    long lost =
        peers.stream().filter(peer -> truth.disruptions(peer).stream().anyMatch(isNear)).count();
    return lost > 0 && peers.size() - lost <= 1;
  }

  private static boolean affects(GroundTruth truth, Outage cut, Answered answer) {
    return answer.untilMillis() >= cut.atMillis()
        && answer.atMillis() < cut.untilMillis() + Bounds.REJOIN_MILLIS
        && (answer.observer().host().equals(cut.host())
            || mayExport(truth, cut.host(), answer)
            || mayHaveCopied(truth, cut, answer));
  }

  /** Returns whether the answering member may just have loaded the catalog of the cut-off one. */
  private static boolean mayHaveCopied(GroundTruth truth, Outage cut, Answered answer) {
    String host = answer.observer().host();
    return truth.peers(cut.host()).contains(host)
        && answer.untilMillis() >= cut.untilMillis()
        && truth.outages(host).stream()
            .filter(outage -> BEFORE_A_JOIN.contains(outage.kind()))
            .map(outage -> answer.atMillis() - outage.untilMillis())
            .anyMatch(upMillis -> upMillis >= 0 && upMillis < Bounds.COPIED_DENIAL_MILLIS);
  }

  /** Returns whether the answer may repeat what this gateway believes about one of its peers. */
  private static boolean mayExport(GroundTruth truth, String host, Answered answer) {
    return truth.gateways().contains(host)
        && truth.instances(answer.service()).stream()
            .filter(instance -> truth.peers(host).contains(instance.owner()))
            .anyMatch(instance -> !instance.datacenter().equals(answer.observer().datacenter()));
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
        // The run has seen each instance that was registered before it settled. An outage of that
        // time may still have effects.
        boolean beginsWithChange =
            truth.changes(instance).stream()
                .anyMatch(one -> one.atMillis() == healthy.fromMillis());
        long visibleMillis =
            beginsWithChange && healthy.fromMillis() <= settledMillis
                ? settledMillis
                : truth.deadline(
                    healthy.fromMillis(), Bounds.VISIBLE_MILLIS, NoFalseDenial::delays, path);
        promises.add(new Span(visibleMillis, healthy.untilMillis(), instance, healthy.reason()));
      }
    }
    return promises;
  }

  private static boolean delays(Outage outage) {
    return outage.kind() == Outage.Kind.PAUSED
        || outage.kind() == Outage.Kind.LOSSY
        || outage.host().equals(Outage.WAN);
  }

  private static List<Span> healthyAndReachable(
      GroundTruth truth, Instance instance, boolean isRemote) {
    List<Outage> outages =
        truth.disruptions(instance.owner(), Outage.WAN).stream()
            .filter(outage -> interrupts(outage, isRemote))
            .flatMap(outage -> afterGrace(truth, outage).stream())
            .sorted(Comparator.comparingLong(Outage::atMillis))
            .toList();
    List<Span> spans = new ArrayList<>();
    for (Span healthy : truth.spans(instance, Changed.State.HEALTHY)) {
      long fromMillis = healthy.fromMillis();
      long untilMillis = healthy.untilMillis();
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

  private static boolean interrupts(Outage outage, boolean isRemote) {
    if (outage.host().equals(Outage.WAN)) {
      return isRemote && outage.kind() == Outage.Kind.UNLINKING;
    }
    return outage.kind() != Outage.Kind.OVERFULL && outage.kind() != Outage.Kind.OUTNUMBERED;
  }

  /** Returns the part of an outage that the grace period of an announced restart does not cover. */
  private static Optional<Outage> afterGrace(GroundTruth truth, Outage outage) {
    long fromMillis =
        truth
            .restartAround(outage)
            .filter(restart -> PARTS_OF_RESTART.contains(outage.kind()))
            .filter(restart -> isUndisturbed(truth, restart))
            .map(restart -> restart.atMillis() + Bounds.RESTART_GRACE_MILLIS)
            .orElse(outage.atMillis());
    if (fromMillis <= outage.atMillis()) {
      return Optional.of(outage);
    }
    return fromMillis > outage.untilMillis()
        ? Optional.empty()
        : Optional.of(new Outage(fromMillis, outage.untilMillis(), outage.host(), outage.kind()));
  }

  /** The announcement must reach the peers, and they must not forget it. */
  private static boolean isUndisturbed(GroundTruth truth, Outage restart) {
    return truth.disruptions(truth.peers(restart.host()).toArray(String[]::new)).stream()
        .noneMatch(
            other ->
                other.atMillis() < restart.untilMillis()
                    && other.untilMillis() + Bounds.REJOIN_MILLIS > restart.atMillis());
  }

  private static Span span(Instance instance, long fromMillis, long untilMillis) {
    String reason = " has been healthy and reachable since " + Timeline.time(fromMillis);
    return new Span(fromMillis, untilMillis, instance, instance + reason);
  }
}
