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
 * Checks guarantee 1: no member reports a service as absent while the service has a healthy
 * instance on a running, connected member. A member that has just started, is partitioned or has
 * lost a source must answer "unknown" instead. If the owner announces a restart, the guarantee
 * continues to hold during the grace period, unless another outage interferes.
 *
 * <p>There is one exception. A member that is partitioned from its only remaining peer treats that
 * peer as crashed (rule F4). The resulting false negative can spread to a peer that starts just as
 * the partition heals.
 */
final class NoFalseNegatives implements Guarantee {
  private static final Set<Outage.Kind> PARTS_OF_RESTART =
      Set.of(Outage.Kind.RESTARTING, Outage.Kind.DOWN, Outage.Kind.STARTING);

  private static final Set<Outage.Kind> BEFORE_A_JOIN =
      Set.of(Outage.Kind.UNREACHABLE, Outage.Kind.DOWN, Outage.Kind.STARTING);

  private record Key(Observer observer, String service) {}

  @Override
  public String name() {
    return "no false negatives";
  }

  @Override
  public Findings check(GroundTruth truth) {
    AnswerTally tally = new AnswerTally(truth);
    Map<Key, List<Span>> promises = new HashMap<>();
    List<Outage> fromOnlyPeer = partitionsFromOnlyPeer(truth);
    tally
        .answers()
        .filter(answer -> answer.observer().isMember() && statesInstances(answer.reply()))
        .filter(
            answer ->
                fromOnlyPeer.stream().noneMatch(partition -> affects(truth, partition, answer)))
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

  /** Returns the partitions in which the isolated member may have had only one peer left. */
  private static List<Outage> partitionsFromOnlyPeer(GroundTruth truth) {
    return truth
        .facts(Outage.class)
        .filter(
            partition ->
                partition.kind() == Outage.Kind.PARTITIONED
                    || partition.kind() == Outage.Kind.LOSSY)
        .filter(partition -> hadOnePeerLeft(truth, partition))
        .toList();
  }

  private static boolean hadOnePeerLeft(GroundTruth truth, Outage partition) {
    Predicate<Outage> isNear =
        other ->
            other.atMillis() < partition.atMillis() + Bounds.DETECTION_MILLIS
                && other.untilMillis() + Bounds.REJOIN_MILLIS > partition.atMillis();
    List<String> peers = truth.peers(partition.host());
    long lost =
        peers.stream().filter(peer -> truth.disruptions(peer).stream().anyMatch(isNear)).count();
    return lost > 0 && peers.size() - lost <= 1;
  }

  private static boolean affects(GroundTruth truth, Outage partition, Answered answer) {
    return answer.untilMillis() >= partition.atMillis()
        && answer.atMillis() < partition.untilMillis() + Bounds.REJOIN_MILLIS
        && (answer.observer().host().equals(partition.host())
            || mayHaveCopied(truth, partition, answer));
  }

  /** Returns whether the answering member may just have copied the isolated member's catalog. */
  private static boolean mayHaveCopied(GroundTruth truth, Outage partition, Answered answer) {
    String host = answer.observer().host();
    return truth.peers(partition.host()).contains(host)
        && answer.untilMillis() >= partition.untilMillis()
        && truth.outages(host).stream()
            .filter(outage -> BEFORE_A_JOIN.contains(outage.kind()))
            .map(outage -> answer.atMillis() - outage.untilMillis())
            .anyMatch(upMillis -> upMillis >= 0 && upMillis < Bounds.COPIED_NEGATIVE_MILLIS);
  }

  private static void judge(Answered answer, List<Span> promises, AnswerTally tally) {
    for (Span promise : promises) {
      if (promise.covers(answer)) {
        tally.count(answer);
        if (answer.reply().kind() == Reply.Kind.NEGATIVE) {
          tally.reject(answer, promise.reason(), promise.instance());
        }
        return;
      }
    }
  }

  /** Returns the periods in which a host must not report a service as absent. */
  private static List<Span> promises(GroundTruth truth, Key key) {
    long settledMillis = truth.startOf(Phase.Kind.SETTLED);
    List<Span> promises = new ArrayList<>();
    for (Instance instance : truth.instances(key.service())) {
      String host = key.observer().host();
      String source = truth.readsConsul(host) ? Outage.CONSUL : host;
      for (Span healthy : healthyAndReachable(truth, instance)) {
        // Instances registered before the cluster settled are known to be visible from then on.
        // Periods that follow an outage still get the full bound, because even an early outage may
        // have lingering effects.
        boolean beginsWithChange =
            truth.changes(instance).stream()
                .anyMatch(one -> one.atMillis() == healthy.fromMillis());
        long visibleMillis =
            beginsWithChange && healthy.fromMillis() <= settledMillis
                ? settledMillis
                : truth.deadline(
                    healthy.fromMillis(),
                    Bounds.VISIBLE_MILLIS,
                    NoFalseNegatives::delays,
                    host,
                    source);
        promises.add(new Span(visibleMillis, healthy.untilMillis(), instance, healthy.reason()));
      }
    }
    return promises;
  }

  private static boolean delays(Outage outage) {
    return outage.kind() == Outage.Kind.PAUSED
        || outage.kind() == Outage.Kind.LOSSY
        || outage.host().equals(Outage.CONSUL);
  }

  private static List<Span> healthyAndReachable(GroundTruth truth, Instance instance) {
    List<Outage> outages =
        truth.disruptions(instance.owner()).stream()
            .filter(NoFalseNegatives::interrupts)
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

  private static boolean interrupts(Outage outage) {
    return outage.kind() != Outage.Kind.OVERFULL && outage.kind() != Outage.Kind.OUTNUMBERED;
  }

  /** Returns the part of an outage that is not covered by an announced restart's grace period. */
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

  /**
   * Returns whether all peers stayed healthy during a restart, and therefore received and retained
   * its announcement.
   */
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
