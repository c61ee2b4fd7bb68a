package io.paceline.sidecar.api;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.http.internal.catalog.InstanceState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Dates the states of instances and node checks. It follows their members too, because a state that
 * arrives with its member is either one from before the member's absence or a first sight. Not
 * thread-safe.
 */
final class StateTimes {
  /**
   * How long after a member appears its instances and checks may still be arriving. Peers fetch
   * them separately, usually within a second.
   */
  static final Duration ARRIVAL = Duration.ofSeconds(30);

  private static final Set<InstanceState> UNHEALTHY =
      EnumSet.of(InstanceState.MAINTENANCE, InstanceState.CRITICAL, InstanceState.WARNING);

  /** Identifies a node check. Gossip and Consul give it the same name, but not the same ID. */
  record CheckKey(String member, String name) {}

  private final BooleanSupplier isLoading;
  private final Onsets<InstanceKey> instances = new Onsets<>();
  private final Onsets<CheckKey> nodeChecks = new Onsets<>();
  private final Map<String, Instant> presentSince = new HashMap<>();

  /**
   * Creates an empty record.
   *
   * @param isLoading tests whether the current changes belong to the catalog's initial sync
   */
  StateTimes(BooleanSupplier isLoading) {
    this.isLoading = isLoading;
  }

  /** Returns when an instance entered each state other than passing. */
  Map<InstanceState, Onset> of(InstanceKey instance) {
    return instances.of(instance);
  }

  Optional<Onset> of(CheckKey check, InstanceState state) {
    return Optional.ofNullable(nodeChecks.of(check).get(state));
  }

  /** Returns the lowercase names of the services with an instance that is not passing. */
  List<String> troubledServices() {
    return instances.subjects().stream().map(InstanceKey::service).distinct().toList();
  }

  /** Notes that a member has appeared or changed. */
  void onMember(@Nullable NodeEntry previous, NodeEntry member, Instant now) {
    presentSince.putIfAbsent(member.name(), now);
    Map<CheckKey, InstanceState> before = checksOf(previous);
    Map<CheckKey, InstanceState> after = checksOf(member);
    before.keySet().stream().filter(key -> !after.containsKey(key)).forEach(nodeChecks::remove);
    boolean isArriving = isArriving(member.name(), now);
    after.forEach(
        (key, state) -> {
          boolean isFirstSight = isArriving && !before.containsKey(key);
          if (isFirstSight) {
            nodeChecks.restore(key);
          }
          nodeChecks.put(key, Set.of(state), new Onset(now, isFirstSight));
        });
  }

  /** Notes that a member has failed or left. Call it before hiding the member's instances. */
  void onMemberGone(String name, @Nullable NodeEntry previous, boolean hasLeft, Instant now) {
    if (presentSince.containsKey(name) && !isArriving(name, now)) {
      // What did not come back after the member's last absence was deregistered meanwhile.
      instances.forgetHidden(key -> key.member().equals(name));
      nodeChecks.forgetHidden(key -> key.member().equals(name));
    }
    presentSince.remove(name);
    checksOf(previous).keySet().forEach(hasLeft ? nodeChecks::remove : nodeChecks::hide);
  }

  /**
   * Notes that an instance has appeared or changed.
   *
   * @return the health that it had when it was last seen, or empty if it is new
   */
  Optional<InstanceState> onInstance(
      @Nullable ServiceEntry previous, ServiceEntry entry, Instant now) {
    InstanceKey key = InstanceKey.of(entry);
    boolean isFirstSight = previous == null && isArriving(key.member(), now);
    Optional<InstanceState> earlier =
        isFirstSight
            ? instances.restore(key).map(StateTimes::health)
            : Optional.ofNullable(previous).map(InstanceState::ofChecks);
    instances.put(key, InstanceState.allOf(entry), new Onset(now, isFirstSight));
    return earlier;
  }

  void remove(InstanceKey instance) {
    instances.remove(instance);
  }

  /** Sets aside the times of an instance that may come back with its member. */
  void hide(InstanceKey instance) {
    instances.hide(instance);
  }

  /** Returns whether what appears on a member now may have been there before this agent saw it. */
  private boolean isArriving(String member, Instant now) {
    return isLoading.getAsBoolean()
        || now.isBefore(presentSince.getOrDefault(member, now).plus(ARRIVAL));
  }

  /** Of several checks with one name, the worst counts. */
  private static Map<CheckKey, InstanceState> checksOf(@Nullable NodeEntry node) {
    Map<CheckKey, InstanceState> states = new HashMap<>();
    if (node != null && !node.crashed()) {
      for (CheckReport check : node.checks()) {
        states.merge(
            new CheckKey(node.name(), check.name()),
            InstanceState.of(check),
            BinaryOperator.minBy(Comparator.naturalOrder()));
      }
    }
    return states;
  }

  private static InstanceState health(Set<InstanceState> states) {
    return states.stream().filter(UNHEALTHY::contains).findAny().orElse(InstanceState.PASSING);
  }
}
