package io.paceline.dns.internal.zone;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Transport;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.internal.records.CacheDependency;
import io.paceline.dns.internal.records.InstanceName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The DNS-SD names of a service's instances in one datacenter. All instances take part, healthy or
 * not, so that a health change never renames an instance. Immutable.
 */
final class NamedInstances {
  private record Key(String lowercaseLabel, Transport transport) {}

  private final Map<ServiceEntry, String> labels = new HashMap<>();
  private final Map<Key, ServiceEntry> entries = new HashMap<>();
  private final @Nullable CacheDependency dependency;

  NamedInstances(MatchingInstances instances) {
    dependency = instances.dependency();
    List<String> names = InstanceName.of(instances.entries());
    for (int i = 0; i < names.size(); i++) {
      ServiceEntry entry = instances.entries().get(i);
      labels.put(entry, names.get(i));
      entries.put(new Key(Names.lowerCase(names.get(i)), entry.instance().transport()), entry);
    }
  }

  @Nullable String labelOf(ServiceEntry entry) {
    return labels.get(entry);
  }

  @Nullable ServiceEntry find(String label, Transport transport) {
    return entries.get(new Key(Names.lowerCase(label), transport));
  }

  /** Returns the catalog data that the names depend on, or null if they must not be cached. */
  @Nullable CacheDependency dependency() {
    return dependency;
  }

  /**
   * Keeps the names for as long as a service's view is in use. One name depends on all the others,
   * so resolving every instance would otherwise take quadratic time. Thread-safe.
   */
  static final class PerView {
    // Weak keys are compared by identity, and a catalog replaces a view when its service changes.
    private final Cache<ServiceView, Map<String, NamedInstances>> byView =
        Caffeine.newBuilder().executor(Runnable::run).weakKeys().build();

    NamedInstances get(ServiceView view, String datacenter, Supplier<MatchingInstances> instances) {
      if (view.isEmpty()) { // any query can make up such a service
        return new NamedInstances(instances.get());
      }
      return byView
          .get(view, _ -> new ConcurrentHashMap<>())
          .computeIfAbsent(Names.lowerCase(datacenter), _ -> new NamedInstances(instances.get()));
    }
  }
}
