package io.paceline.faults.check;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Addressed;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Delayed;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.ReadsConsul;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Observer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** An indexed history that tells the checkers what was actually running at any time. Immutable. */
public final class GroundTruth {
  private static final Set<Outage.Kind> PARTS_OF_RESTART =
      Set.of(Outage.Kind.RESTARTING, Outage.Kind.DOWN, Outage.Kind.STARTING);

  /** The outages that end with the start of a new process. */
  static final Set<Outage.Kind> NEW_PROCESS = Set.of(Outage.Kind.DOWN, Outage.Kind.STARTING);

  /**
   * A sentinel time that is later than any real timestamp, yet small enough that adding a bound
   * cannot overflow.
   */
  static final long NEVER = Long.MAX_VALUE / 2;

  private final List<Fact> history;
  private final List<Phase> phases;
  private final Map<String, String> datacenters; // keyed by member
  private final List<String> consulReaders;
  private final long roundTripMillis;
  private final List<Outage> outages;
  private final Map<Instance, List<Changed>> changes;
  private final Map<String, List<Instance>> instances;
  private final Map<String, List<Addressed>> addresses;

  /**
   * Indexes a history.
   *
   * @param history the facts in chronological order
   */
  public GroundTruth(List<Fact> history) {
    this.history = history;
    phases = facts(Phase.class).toList();
    datacenters = new LinkedHashMap<>();
    facts(Watching.class)
        .map(Watching::observer)
        .filter(Observer::isMember)
        .forEach(observer -> datacenters.put(observer.host(), observer.datacenter()));
    consulReaders = facts(ReadsConsul.class).map(ReadsConsul::host).toList();
    roundTripMillis = facts(Delayed.class).mapToLong(Delayed::roundTripMillis).max().orElse(0);
    addresses = index(facts(Addressed.class), Addressed::host);
    outages = facts(Outage.class).sorted(Comparator.comparingLong(Outage::atMillis)).toList();
    changes = index(facts(Changed.class), Changed::instance);
    instances = index(changes.keySet().stream(), Instance::service);
  }

  static <K, V> Map<K, List<V>> index(Stream<V> values, Function<V, K> key) {
    return values.collect(groupingBy(key, LinkedHashMap::new, toList()));
  }

  <F extends Fact> Stream<F> facts(Class<F> type) {
    return history.stream().filter(type::isInstance).map(type::cast);
  }

  /** Returns the time at which the phase began, or {@link #NEVER} if it has not begun. */
  long startOf(Phase.Kind kind) {
    return phases.stream()
        .filter(phase -> phase.kind() == kind)
        .mapToLong(Phase::atMillis)
        .findFirst()
        .orElse(NEVER);
  }

  /** Returns the longest round-trip time in a simulated cluster, or 0 for a real run. */
  long roundTripMillis() {
    return roundTripMillis;
  }

  Set<Instance> instances() {
    return changes.keySet();
  }

  /** Returns all instances that the service had at any point in the run. */
  List<Instance> instances(String service) {
    return instances.getOrDefault(service, List.of());
  }

  /** Returns an instance's changes in chronological order. */
  List<Changed> changes(Instance instance) {
    return changes.getOrDefault(instance, List.of());
  }

  /** Returns the periods in which an instance was in the given state. */
  List<Span> spans(Instance instance, Changed.State state) {
    List<Span> spans = new ArrayList<>();
    List<Changed> all = changes(instance);
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).state() == state) {
        long untilMillis = i + 1 < all.size() ? all.get(i + 1).atMillis() : NEVER;
        spans.add(new Span(all.get(i).atMillis(), untilMillis, instance, all.get(i).cause()));
      }
    }
    return spans;
  }

  /** Returns a host's addresses in chronological order. */
  List<Addressed> addresses(String host) {
    return addresses.getOrDefault(host, List.of());
  }

  /** Returns the other members in the given member's datacenter. */
  List<String> peers(String host) {
    String own = datacenters.get(host);
    return datacenters.keySet().stream()
        .filter(other -> !other.equals(host) && Objects.equals(datacenters.get(other), own))
        .toList();
  }

  /** Returns whether at least two and at least half of a member's peers are out around a time. */
  boolean losesMostPeers(String host, long millis) {
    List<String> peers = peers(host);
    Set<Outage.Kind> out = EnumSet.complementOf(EnumSet.of(Outage.Kind.OVERFULL));
    long fromMillis = millis - Bounds.REJOIN_MILLIS;
    long untilMillis = millis + Bounds.DETECTION_MILLIS;
    long lost = peers.stream().filter(one -> hasOutage(one, out, fromMillis, untilMillis)).count();
    return lost >= Math.max(2, (peers.size() + 1) / 2);
  }

  boolean readsConsul(String host) {
    return consulReaders.contains(host);
  }

  /** Returns the announced restart that contains this outage, if any. */
  Optional<Outage> restartAround(Outage outage) {
    return outages(outage.host()).stream()
        .filter(one -> one.kind() == Outage.Kind.RESTARTING)
        .filter(one -> one.atMillis() <= outage.atMillis())
        .filter(one -> outage.untilMillis() <= one.untilMillis())
        .findFirst();
  }

  /** Returns the part of an outage that is not covered by an announced restart's grace period. */
  Optional<Outage> afterGrace(Outage outage) {
    long fromMillis =
        restartAround(outage)
            .filter(restart -> PARTS_OF_RESTART.contains(outage.kind()))
            .filter(restart -> isUndisturbed(restart))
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
  private boolean isUndisturbed(Outage restart) {
    return disruptions(peers(restart.host()).toArray(String[]::new)).stream()
        .noneMatch(
            other ->
                other.atMillis() < restart.untilMillis()
                    && other.untilMillis() + Bounds.REJOIN_MILLIS > restart.atMillis());
  }

  /**
   * Returns the outages that affect the given hosts, including machine-wide outages, ordered by
   * start time.
   */
  List<Outage> outages(String... hosts) {
    List<String> wanted = new ArrayList<>(List.of(hosts));
    wanted.add(Outage.ALL_HOSTS);
    return outages.stream().filter(outage -> wanted.contains(outage.host())).toList();
  }

  /**
   * Returns the given hosts' outages. Short pauses are excluded, because they only cause delays.
   */
  List<Outage> disruptions(String... hosts) {
    return outages(hosts).stream().filter(outage -> !isShortPause(outage)).toList();
  }

  /** Returns whether the outages had ended long enough before the answer for a full recovery. */
  static boolean areOver(List<Outage> outages, Answered answer) {
    return outages.stream()
        .noneMatch(
            outage ->
                outage.atMillis() <= answer.untilMillis()
                    && answer.atMillis() < outage.untilMillis() + Bounds.RECOVERY_MILLIS);
  }

  static boolean isShortPause(Outage outage) {
    return outage.kind() == Outage.Kind.PAUSED
        && outage.untilMillis() - outage.atMillis() < Bounds.HARMLESS_PAUSE_MILLIS;
  }

  /** Returns when the member stops waiting longer for silent peers after an outage (rule M5). */
  static long endOfLateness(Outage outage) {
    if (outage.kind() != Outage.Kind.PAUSED && outage.kind() != Outage.Kind.STARVED) {
      return 0;
    }
    long earnedMillis = Bounds.LATE_GRACE_FACTOR * (outage.untilMillis() - outage.atMillis());
    return outage.untilMillis() + Math.min(earnedMillis, Bounds.LATE_GRACE_MILLIS);
  }

  /** Returns whether the host has one of the given kinds of outage between two times. */
  boolean hasOutage(String host, Set<Outage.Kind> kinds, long fromMillis, long untilMillis) {
    return disruptions(host).stream()
        .filter(outage -> kinds.contains(outage.kind()))
        .anyMatch(outage -> outage.atMillis() <= untilMillis && fromMillis < outage.untilMillis());
  }

  /**
   * Returns when a time bound expires. If a matching outage begins before then, the countdown
   * restarts when that outage ends.
   */
  long deadline(long fromMillis, long boundMillis, Predicate<Outage> restarts, String... hosts) {
    long startMillis = fromMillis;
    for (Outage outage : outages(hosts)) {
      if (restarts.test(outage) && outage.atMillis() < startMillis + boundMillis) {
        startMillis = Math.max(startMillis, outage.untilMillis());
      }
    }
    return startMillis + boundMillis;
  }
}
