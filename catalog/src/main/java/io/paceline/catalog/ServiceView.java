package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.internal.eligibility.Availability;
import io.paceline.common.internal.collect.SortedTree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a service's visible instances, ordered by node and ID. A catalog
 * replaces a view if and only if its instances or freshness change, so if two reads return the same
 * object, nothing has changed.
 *
 * <p>An empty view means either that the service {@linkplain #isAbsent does not exist} or that the
 * catalog {@linkplain #isInconclusive does not know} whether it does. In the latter case, clients
 * should keep using any instances from an earlier view.
 */
@AutoValue
public abstract class ServiceView {
  /** The order of the entries: by node, then by ID. */
  public static final Comparator<ServiceEntry> ORDER =
      Comparator.<ServiceEntry, String>comparing(entry -> entry.node().name())
          .thenComparing(entry -> entry.instance().id());

  /** Caches {@link #available}. A race is harmless, because views are immutable. */
  private @Nullable ServiceView available;

  ServiceView() {}

  /**
   * Creates a view from entries that are already sorted by {@link #ORDER}. Intended for catalog
   * implementations.
   */
  public static ServiceView of(String service, List<ServiceEntry> entries, Freshness freshness) {
    return new AutoValue_ServiceView(service, SortedTree.immutable(entries), freshness);
  }

  /** Returns the service's name, capitalized as in its first instance. */
  public abstract String service();

  /**
   * Returns the instances. In the result of {@link ServiceCatalog#lookup}, these are the {@link
   * #available} ones. Any other view has all registered instances, regardless of health.
   */
  public abstract List<ServiceEntry> entries();

  /**
   * Returns the freshness of the view. Unless it is current, some instances may be missing, and
   * some may no longer exist.
   */
  public abstract Freshness freshness();

  /**
   * Returns whether this view has no instances, in which case it is either {@linkplain #isAbsent
   * absent} or {@linkplain #isInconclusive inconclusive}.
   */
  public boolean isEmpty() {
    return entries().isEmpty();
  }

  /** Returns whether this view is empty and current, so there are certainly no such instances. */
  public boolean isAbsent() {
    return isEmpty() && freshness().isCurrent();
  }

  /**
   * Returns whether this view is empty even though instances may exist, because its {@link
   * #freshness} is stale or unknown.
   */
  public boolean isInconclusive() {
    return isEmpty() && !freshness().isCurrent();
  }

  /**
   * Returns a view of the instances that can take traffic. Critical instances are left out, which
   * includes those in maintenance. An instance that is draining or has a {@linkplain
   * SuspicionLevel#CONFIRMED confirmed suspicion} is left out unless no better one remains.
   */
  public ServiceView available() {
    ServiceView known = available;
    if (known == null) {
      List<ServiceEntry> kept = select(Availability.bestAmong(entries()));
      known = kept.size() == entries().size() ? this : of(service(), kept, freshness());
      available = known;
    }
    return known;
  }

  /** Returns a copy with the given freshness. Intended for catalog implementations. */
  public ServiceView withFreshness(Freshness value) {
    return value.equals(freshness())
        ? this
        : new AutoValue_ServiceView(service(), entries(), value);
  }

  /** Returns the entries that pass the filter, in the same order. */
  public List<ServiceEntry> select(Predicate<? super ServiceEntry> filter) {
    List<ServiceEntry> selected = new ArrayList<>(entries().size());
    for (ServiceEntry entry : entries()) {
      if (filter.test(entry)) {
        selected.add(entry);
      }
    }
    return Collections.unmodifiableList(selected);
  }

  /** Returns a one-line summary for logs, such as {@code web: 3 instances (current)}. */
  @Override
  public final String toString() {
    int count = entries().size();
    return "%s: %s %s (%s)"
        .formatted(service(), count, count == 1 ? "instance" : "instances", freshness());
  }
}
