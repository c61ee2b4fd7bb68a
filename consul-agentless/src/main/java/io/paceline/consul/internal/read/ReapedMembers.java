package io.paceline.consul.internal.read;

import io.paceline.consul.internal.cluster.ClusterMember;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The members that gossip has forgotten, but that a response from Consul may still list. Gossip
 * reaps a failed member as soon as its address is reused. The caller supplies the time. Not
 * thread-safe.
 */
final class ReapedMembers {
  private static final int MAX_MEMBERS = 10_000;

  /** A healthy Consul has lost a failed member's node by then (rule A8). */
  private static final long REMOVAL_NANOS = Duration.ofMinutes(10).toNanos();

  private final Map<String, Long> reapedAtNanos = new LinkedHashMap<>();

  void onChanged(ClusterMember member, long nowNanos) {
    reapedAtNanos.remove(member.name());
    if (member.status() == ClusterMember.Status.REAPED
        && member.tags().containsKey(ClusterMember.ACCESS_TAG)) {
      reapedAtNanos.put(member.name(), nowNanos);
    }
    if (reapedAtNanos.size() > MAX_MEMBERS) {
      reapedAtNanos.remove(reapedAtNanos.keySet().iterator().next());
    }
  }

  void onConsulHealthy(long nowNanos) {
    reapedAtNanos.values().removeIf(atNanos -> nowNanos - atNanos > REMOVAL_NANOS);
  }

  /** Returns a reaped member as a failed one that registers in Consul. */
  Optional<ClusterMember> get(String name) {
    return reapedAtNanos.containsKey(name)
        ? Optional.of(
            new ClusterMember(
                name, Map.of(ClusterMember.ACCESS_TAG, ""), ClusterMember.Status.FAILED))
        : Optional.empty();
  }
}
