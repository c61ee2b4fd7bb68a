package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.collect.SortedTree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * All visible instances of one service at one moment, immutable, ordered by node and id. A catalog
 * replaces the view of a service when, and only when, that service changes: two reads that return
 * the same object mean that nothing changed.
 */
@AutoValue
public abstract class ServiceView {
  /** The order of the entries: by node, then by id. */
  public static final Comparator<ServiceEntry> ORDER =
      Comparator.<ServiceEntry, String>comparing(entry -> entry.node().name())
          .thenComparing(entry -> entry.instance().id());

  ServiceView() {}

  /** A view of entries that are already in {@link #ORDER}, for implementations of a catalog. */
  public static ServiceView of(String service, List<ServiceEntry> entries) {
    return new AutoValue_ServiceView(service, SortedTree.immutable(entries));
  }

  /** The service's name, in the letter case of its first instance. */
  public abstract String service();

  /** The instances, in any health. */
  public abstract List<ServiceEntry> entries();

  /** Whether the service has no instances. */
  public boolean isEmpty() {
    return entries().isEmpty();
  }

  /** The entries that pass the filter, in the same order. */
  public List<ServiceEntry> select(Predicate<? super ServiceEntry> filter) {
    List<ServiceEntry> selected = new ArrayList<>(entries().size());
    for (ServiceEntry entry : entries()) {
      if (filter.test(entry)) {
        selected.add(entry);
      }
    }
    return Collections.unmodifiableList(selected);
  }
}
