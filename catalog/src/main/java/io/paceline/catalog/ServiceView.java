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
 * replaces the view of a service when, and only when, its instances or its freshness change: two
 * reads that return the same object mean that nothing changed.
 *
 * <p>A view without instances has one of two meanings: the service {@linkplain #isAbsent does not
 * exist}, or the catalog {@linkplain #isUnknown does not know}. In the second case, a client that
 * has instances from an earlier view should keep them.
 */
@AutoValue
public abstract class ServiceView {
  /** The order of the entries: by node, then by id. */
  public static final Comparator<ServiceEntry> ORDER =
      Comparator.<ServiceEntry, String>comparing(entry -> entry.node().name())
          .thenComparing(entry -> entry.instance().id());

  ServiceView() {}

  /** A view of entries that are already in {@link #ORDER}, for implementations of a catalog. */
  public static ServiceView of(String service, List<ServiceEntry> entries, Freshness freshness) {
    return new AutoValue_ServiceView(service, SortedTree.immutable(entries), freshness);
  }

  /** The service's name, in the letter case of its first instance. */
  public abstract String service();

  /** The instances, in any health. */
  public abstract List<ServiceEntry> entries();

  /** Whether the instances are current. If not, some may be missing, and some may have ended. */
  public abstract Freshness freshness();

  /** Whether no instance is shown: the service is either absent or unknown. */
  public boolean isEmpty() {
    return entries().isEmpty();
  }

  /** Whether the service is known to have no instances. */
  public boolean isAbsent() {
    return isEmpty() && freshness().isCurrent();
  }

  /** Whether no instance is shown, but some may exist. {@link #freshness} has the reason. */
  public boolean isUnknown() {
    return isEmpty() && !freshness().isCurrent();
  }

  /** The same instances with a freshness, for implementations of a catalog. */
  public ServiceView withFreshness(Freshness value) {
    return value.equals(freshness())
        ? this
        : new AutoValue_ServiceView(service(), entries(), value);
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
