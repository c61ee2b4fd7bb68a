package io.paceline.catalog.internal.registry;

import static java.util.Objects.requireNonNullElse;

import io.paceline.common.internal.collect.SortedTree;
import java.util.List;
import java.util.function.UnaryOperator;

/** An immutable index of services by each {@link ServiceAttribute}. Updates are O(log n). */
final class ServiceIndex {
  static final ServiceIndex EMPTY = new ServiceIndex(SortedTree.empty());

  private record Key(ServiceAttribute attribute, String value) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return attribute == other.attribute
          ? value.compareToIgnoreCase(other.value)
          : attribute.compareTo(other.attribute);
    }
  }

  private final SortedTree<Key, List<RegisteredService>> matches;

  private ServiceIndex(SortedTree<Key, List<RegisteredService>> matches) {
    this.matches = matches;
  }

  /** See {@link ManagedRegistry#find}. */
  List<RegisteredService> find(ServiceAttribute attribute, String value) {
    return requireNonNullElse(matches.get(new Key(attribute, value)), List.of());
  }

  ServiceIndex with(DefaultRegisteredService service) {
    return updated(service, byId -> byId.with(service.key(), service));
  }

  ServiceIndex without(DefaultRegisteredService service) {
    return updated(service, byId -> byId.without(service.key()));
  }

  private ServiceIndex updated(
      DefaultRegisteredService service,
      UnaryOperator<SortedTree<String, RegisteredService>> update) {
    SortedTree<Key, List<RegisteredService>> result = matches;
    for (ServiceAttribute attribute : ServiceAttribute.values()) {
      for (String value : attribute.of(service)) {
        Key key = new Key(attribute, value);
        List<RegisteredService> now =
            update.apply(SortedTree.of(find(attribute, value), RegisteredService::key)).values();
        result = now.isEmpty() ? result.without(key) : result.with(key, SortedTree.immutable(now));
      }
    }
    return new ServiceIndex(result);
  }
}
