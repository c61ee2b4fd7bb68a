package io.paceline.faults.check;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Addressed;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Observer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A history, indexed by the questions that guarantees ask about what really ran. Immutable. */
public final class GroundTruth {
  /** Later than any time of a run, and safe to add a bound to. */
  static final long NEVER = Long.MAX_VALUE / 2;

  private final List<Fact> history;
  private final List<Phase> phases;
  private final List<Outage> outages;
  private final Map<Instance, List<Changed>> changes;
  private final Map<String, List<Instance>> instances;
  private final Map<String, List<Addressed>> addresses;

  /**
   * @param history in the order of time
   */
  public GroundTruth(List<Fact> history) {
    this.history = history;
    phases = facts(Phase.class).toList();
    outages =
        Stream.concat(facts(Outage.class), starvation())
            .sorted(Comparator.comparingLong(Outage::atMillis))
            .toList();
    changes = index(facts(Changed.class), Changed::instance);
    instances = index(changes.keySet().stream(), Instance::service);
    addresses = index(facts(Addressed.class), Addressed::host);
  }

  static <K, V> Map<K, List<V>> index(Stream<V> values, Function<V, K> key) {
    return values.collect(groupingBy(key, LinkedHashMap::new, toList()));
  }

  /** No bound can hold for a process that gets no CPU time, so a slow answer counts as a pause. */
  private Stream<Outage> starvation() {
    return facts(Answered.class)
        .filter(answer -> answer.untilMillis() - answer.atMillis() > Bounds.STARVED_MILLIS)
        .map(
            slow ->
                new Outage(
                    slow.atMillis(),
                    slow.untilMillis(),
                    slow.observer().host(),
                    Outage.Kind.PAUSED));
  }

  <F extends Fact> Stream<F> facts(Class<F> type) {
    return history.stream().filter(type::isInstance).map(type::cast);
  }

  /** When the phase began, or {@link #NEVER}. */
  long startOf(Phase.Kind kind) {
    return phases.stream()
        .filter(phase -> phase.kind() == kind)
        .mapToLong(Phase::atMillis)
        .findFirst()
        .orElse(NEVER);
  }

  Set<Instance> instances() {
    return changes.keySet();
  }

  /** Every instance that the service ever had. */
  List<Instance> instances(String service) {
    return instances.getOrDefault(service, List.of());
  }

  /** Not empty, and in the order of time. */
  List<Changed> changes(Instance instance) {
    return changes.getOrDefault(instance, List.of());
  }

  /** In the order of time. */
  List<Addressed> addresses(String host) {
    return addresses.getOrDefault(host, List.of());
  }

  /** The other members of a member's datacenter. */
  List<String> peers(String host) {
    List<Observer> all = facts(Watching.class).map(Watching::observer).toList();
    List<String> own =
        all.stream().filter(one -> one.host().equals(host)).map(Observer::datacenter).toList();
    return all.stream()
        .filter(one -> own.contains(one.datacenter()) && one.isMember())
        .map(Observer::host)
        .filter(other -> !other.equals(host))
        .toList();
  }

  /** The outages of these hosts and of the whole machine, in the order of their starts. */
  List<Outage> outages(String... hosts) {
    List<String> wanted = new ArrayList<>(List.of(hosts));
    wanted.add(Outage.ALL_HOSTS);
    return outages.stream().filter(outage -> wanted.contains(outage.host())).toList();
  }

  /**
   * When a bound expires. A process cannot learn anything while it does not run, so the bound
   * starts again after each pause of one of these hosts.
   */
  long deadline(long fromMillis, long boundMillis, String... hosts) {
    return deadline(fromMillis, boundMillis, outage -> outage.kind() == Outage.Kind.PAUSED, hosts);
  }

  /** The same for a bound that starts again after other outages. */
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
