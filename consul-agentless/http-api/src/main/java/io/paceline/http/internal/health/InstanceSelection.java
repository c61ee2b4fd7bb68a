package io.paceline.http.internal.health;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.common.internal.validation.Names;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Selects a few instances of a large catalog, by looking only at those that differ from the last
 * snapshot that it was given. Snapshots may come in any order. Thread-safe.
 */
final class InstanceSelection {
  private static final Comparator<ServiceEntry> ORDER =
      Comparator.comparing((ServiceEntry entry) -> Names.lowerCase(entry.instance().service()))
          .thenComparing(ServiceView.ORDER);

  private final Predicate<ServiceEntry> isWanted;

  // Guarded by this.
  private final Set<ServiceEntry> selected = new TreeSet<>(ORDER);
  private Collection<ServiceView> last = List.of();

  InstanceSelection(Predicate<ServiceEntry> isWanted) {
    this.isWanted = isWanted;
  }

  /** Returns the wanted instances in the catalog's order. It costs O(log n) for each change. */
  synchronized List<ServiceEntry> in(CatalogSnapshot catalog) {
    Collection<ServiceView> now = catalog.services();
    Difference.ofInstances(last, now).forEach(this::apply);
    last = now;
    return List.copyOf(selected);
  }

  private void apply(Difference<ServiceEntry> change) {
    selected.remove(change.latest());
    if (change.after() != null && isWanted.test(change.after())) {
      selected.add(change.after());
    }
  }
}
