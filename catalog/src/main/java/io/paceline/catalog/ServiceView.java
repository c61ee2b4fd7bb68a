package io.paceline.catalog;

import static java.util.Objects.requireNonNull;

import io.paceline.collect.SortedTree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All visible instances of one service at one moment, immutable, ordered by node and id. A catalog
 * replaces the view of a service when, and only when, that service changes: two reads that return
 * the same object mean that nothing changed.
 */
public final class ServiceView {
  /** The order of the entries: by node, then by id. */
  public static final Comparator<ServiceEntry> ORDER =
      Comparator.<ServiceEntry, String>comparing(entry -> entry.node().name())
          .thenComparing(entry -> entry.instance().id());

  private final String service;
  private final List<ServiceEntry> entries;

  private ServiceView(String service, List<ServiceEntry> entries) {
    this.service = requireNonNull(service, "service");
    this.entries = SortedTree.immutable(entries);
  }

  /** A view of entries that are already in {@link #ORDER}, for implementations of a catalog. */
  public static ServiceView of(String service, List<ServiceEntry> entries) {
    return new ServiceView(service, entries);
  }

  /** The service's name, in the letter case of its first instance. */
  public String service() {
    return service;
  }

  /** The instances, in any health. */
  public List<ServiceEntry> entries() {
    return entries;
  }

  /** Whether the service has no instances. */
  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** The entries that pass the filter, in the same order. */
  public List<ServiceEntry> select(Predicate<? super ServiceEntry> filter) {
    List<ServiceEntry> selected = new ArrayList<>(entries.size());
    for (ServiceEntry entry : entries) {
      if (filter.test(entry)) {
        selected.add(entry);
      }
    }
    return Collections.unmodifiableList(selected);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof ServiceView that
            && service.equals(that.service)
            && entries.equals(that.entries));
  }

  @Override
  public int hashCode() {
    return Objects.hash(service, entries);
  }

  @Override
  public String toString() {
    return "ServiceView[service=%s, entries=%s]".formatted(service, entries);
  }
}
