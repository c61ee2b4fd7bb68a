package io.paceline.faults.check;

import static io.paceline.faults.check.GroundTruth.NEW_PROCESS;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.ConsulErased;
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
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks guarantee 1: no member reports a service as absent while the service has a healthy
 * instance on a running member that it can reach. If the owner announces a restart, the guarantee
 * continues to hold during the grace period, unless another outage interferes.
 *
 * <p>It also holds for the first minute in which a member cannot reach the only owner of a service
 * (rule F4), and while a member that has started in isolation waits for a peer (rule F3).
 *
 * <p>There are two exceptions. A starting member knows only what its first peer knows, which is too
 * little if that peer has just started too, or has just been cut off. And only running processes
 * can make up for data that Consul has lost.
 */
final class NoFalseNegatives implements Guarantee {
  private static final Set<Outage.Kind> SILENT =
      Set.of(Outage.Kind.PARTITIONED, Outage.Kind.PAUSED, Outage.Kind.LOSSY);

  private record Key(Observer observer, String service) {}

  @Override
  public String name() {
    return "no false negatives";
  }

  @Override
  public Findings check(GroundTruth truth) {
    AnswerTally tally = new AnswerTally(truth);
    Map<Key, List<Span>> promises = new HashMap<>();
    tally
        .answers()
        .filter(answer -> answer.observer().isMember() && statesInstances(answer.reply()))
        .forEach(
            answer -> {
              Key key = new Key(answer.observer(), answer.service());
              judge(truth, answer, promises.computeIfAbsent(key, k -> promises(truth, k)), tally);
            });
    return tally.findings();
  }

  private static boolean statesInstances(Reply reply) {
    return reply.kind() != Reply.Kind.NONE && reply.kind() != Reply.Kind.UNKNOWN;
  }

  private static void judge(
      GroundTruth truth, Answered answer, List<Span> promises, AnswerTally tally) {
    for (Span promise : promises) {
      if (promise.covers(answer)) {
        tally.count(answer);
        if (answer.reply().kind() == Reply.Kind.NEGATIVE
            && !mayHaveCopied(truth, answer)
            && !mayBeLost(truth, answer, promise.instance())) {
          tally.reject(answer, promise.reason(), promise.instance());
        }
        return;
      }
    }
  }

  /** Returns whether the answering member may just have loaded a catalog with a gap. */
  private static boolean mayHaveCopied(GroundTruth truth, Answered answer) {
    String host = answer.observer().host();
    long fromMillis = answer.atMillis() - Bounds.REJOIN_MILLIS;
    Predicate<Outage> hasJustEnded =
        outage -> fromMillis < outage.untilMillis() && outage.untilMillis() <= answer.untilMillis();
    List<Outage> ofPeers = truth.outages(truth.peers(host).toArray(String[]::new));
    return !truth.readsConsul(host)
        && truth.outages(host).stream().filter(NoFalseNegatives::isStart).anyMatch(hasJustEnded)
        && ofPeers.stream()
            .filter(outage -> isStart(outage) || outage.kind() == Outage.Kind.PARTITIONED)
            .anyMatch(hasJustEnded);
  }

  /** Returns whether Consul has just lost its data, and the reader or the owner was down since. */
  private static boolean mayBeLost(GroundTruth truth, Answered answer, Instance instance) {
    String host = answer.observer().host();
    long nowMillis = answer.untilMillis();
    return truth.readsConsul(host)
        && truth
            .facts(ConsulErased.class)
            .mapToLong(ConsulErased::atMillis)
            .filter(millis -> millis <= nowMillis && nowMillis < millis + Bounds.RESYNC_MILLIS)
            .anyMatch(
                millis ->
                    truth.hasOutage(host, NEW_PROCESS, millis, nowMillis)
                        || truth.hasOutage(instance.owner(), NEW_PROCESS, millis, nowMillis));
  }

  /** Returns whether the outage ends with the start of a new process. */
  private static boolean isStart(Outage outage) {
    return NEW_PROCESS.contains(outage.kind());
  }

  /** Returns the periods in which a host must not report a service as absent. */
  private static List<Span> promises(GroundTruth truth, Key key) {
    String host = key.observer().host();
    List<Instance> instances = truth.instances(key.service());
    boolean hasOneOwner = instances.stream().map(Instance::owner).distinct().count() == 1;
    List<Span> promises = new ArrayList<>();
    for (Instance instance : instances) {
      List<Outage> ofOwner = outagesOfOwner(truth, instance);
      List<Span> whileOwnerIsConnected = visible(truth, instance, host, ofOwner);
      if (truth.readsConsul(host) || host.equals(instance.owner())) {
        promises.addAll(whileOwnerIsConnected);
        continue;
      }
      List<Outage> partitions =
          truth.outages(host).stream()
              .filter(one -> one.kind() == Outage.Kind.PARTITIONED)
              .toList();
      List<Outage> onPath = Stream.concat(ofOwner.stream(), partitions.stream()).toList();
      for (Span reachable : visible(truth, instance, host, onPath)) {
        promises.add(reachable);
        if (hasOneOwner) {
          promises.add(firstMinuteAfter(truth, reachable, host, ofOwner));
        }
      }
      for (Outage partition : partitions) {
        whileOwnerIsConnected.forEach(span -> promises.addAll(whileAlone(truth, partition, span)));
      }
    }
    return promises;
  }

  /**
   * Returns the period after a promise in which the owner is merely silent. It ends early if the
   * instance or the owner really ends, or if the observer restarts and so forgets the service.
   */
  private static Span firstMinuteAfter(
      GroundTruth truth, Span reachable, String host, List<Outage> ofOwner) {
    long fromMillis = reachable.untilMillis();
    LongStream ends =
        Stream.of(
                ofOwner.stream().filter(outage -> !SILENT.contains(outage.kind())),
                truth.outages(host).stream().filter(NoFalseNegatives::isStart))
            .flatMap(outages -> outages)
            .filter(outage -> outage.untilMillis() + Bounds.REJOIN_MILLIS > fromMillis)
            .mapToLong(Outage::atMillis);
    LongStream changes =
        truth.changes(reachable.instance()).stream()
            .mapToLong(Changed::atMillis)
            .filter(millis -> millis >= fromMillis);
    long limitMillis =
        reachable.fromMillis() < fromMillis ? fromMillis + Bounds.SILENCE_MILLIS : fromMillis;
    return new Span(
        fromMillis,
        LongStream.concat(ends, changes).reduce(limitMillis, Math::min),
        reachable.instance(),
        reachable.instance() + " has been out of reach only since " + Timeline.time(fromMillis));
  }

  /**
   * Returns the parts of a promise in which a member that has started during its partition waits
   * for a peer. There are none if a peer may be on its side of the partition.
   */
  private static List<Span> whileAlone(GroundTruth truth, Outage partition, Span promise) {
    boolean mayHavePeer =
        truth.outages(truth.peers(partition.host()).toArray(String[]::new)).stream()
            .filter(other -> other.kind() == Outage.Kind.PARTITIONED)
            .anyMatch(
                other ->
                    other.atMillis() < partition.untilMillis()
                        && partition.atMillis() < other.untilMillis());
    return truth.outages(partition.host()).stream()
        .filter(outage -> outage.kind() == Outage.Kind.DOWN && !mayHavePeer)
        .map(Outage::untilMillis)
        .filter(millis -> partition.atMillis() <= millis && millis < partition.untilMillis())
        .map(
            startMillis ->
                new Span(
                    Math.max(promise.fromMillis(), startMillis),
                    Math.min(promise.untilMillis(), startMillis + Bounds.ALONE_MILLIS),
                    promise.instance(),
                    "the member has been alone only since " + Timeline.time(startMillis)))
        .toList();
  }

  /** Returns the periods between the outages in which the host must know a healthy instance. */
  private static List<Span> visible(
      GroundTruth truth, Instance instance, String host, List<Outage> outages) {
    long settledMillis = truth.startOf(Phase.Kind.SETTLED);
    String source = truth.readsConsul(host) ? Outage.CONSUL : host;
    List<Span> spans = new ArrayList<>();
    for (Span healthy : healthyBetween(truth, instance, outages)) {
      // Instances registered before the cluster settled are known to be visible from then on.
      // Periods that follow an outage still get the full bound, because even an early outage may
      // have lingering effects.
      boolean beginsWithChange =
          truth.changes(instance).stream().anyMatch(one -> one.atMillis() == healthy.fromMillis());
      long visibleMillis =
          beginsWithChange && healthy.fromMillis() <= settledMillis
              ? settledMillis
              : truth.deadline(
                  healthy.fromMillis(),
                  Bounds.VISIBLE_MILLIS,
                  NoFalseNegatives::delays,
                  host,
                  source);
      spans.add(new Span(visibleMillis, healthy.untilMillis(), instance, healthy.reason()));
    }
    return spans;
  }

  private static boolean delays(Outage outage) {
    return outage.kind() == Outage.Kind.PAUSED
        || outage.kind() == Outage.Kind.STARVED
        || outage.kind() == Outage.Kind.LOSSY
        || outage.host().equals(Outage.CONSUL);
  }

  private static List<Outage> outagesOfOwner(GroundTruth truth, Instance instance) {
    return truth.disruptions(instance.owner()).stream()
        .filter(outage -> outage.kind() != Outage.Kind.OVERFULL)
        .flatMap(outage -> truth.afterGrace(outage).stream())
        .toList();
  }

  private static List<Span> healthyBetween(
      GroundTruth truth, Instance instance, List<Outage> unsorted) {
    List<Outage> outages =
        unsorted.stream().sorted(Comparator.comparingLong(Outage::atMillis)).toList();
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

  private static Span span(Instance instance, long fromMillis, long untilMillis) {
    String reason = " has been healthy and reachable since " + Timeline.time(fromMillis);
    return new Span(fromMillis, untilMillis, instance, instance + reason);
  }
}
