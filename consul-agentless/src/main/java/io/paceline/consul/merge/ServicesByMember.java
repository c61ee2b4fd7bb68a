package io.paceline.consul.merge;

import io.paceline.common.validation.Names;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An index from members to their services, used to find the services affected when a member
 * changes. Not thread-safe.
 */
final class ServicesByMember {
  private final Map<String, Set<String>> services = new HashMap<>();
  private final Map<String, Set<String>> members = new TreeMap<>(Names.ORDER);

  /** Sets the members that have an instance of a service, in either catalog. */
  void set(String service, Set<String> now) {
    Set<String> before = now.isEmpty() ? members.remove(service) : members.put(service, now);
    for (String member : before == null ? Set.<String>of() : before) {
      if (!now.contains(member)) {
        services.computeIfPresent(
            member, (key, own) -> own.remove(service) && own.isEmpty() ? null : own);
      }
    }
    for (String member : now) {
      services.computeIfAbsent(member, key -> new TreeSet<>(Names.ORDER)).add(service);
    }
  }

  Set<String> of(String member) {
    return services.getOrDefault(member, Set.of());
  }
}
