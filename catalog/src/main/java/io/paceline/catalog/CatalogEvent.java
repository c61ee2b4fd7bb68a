package io.paceline.catalog;

import static java.util.Objects.requireNonNull;

import io.paceline.collect.SortedTree;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An event of a watched service. A subscription starts with the full state ({@link Current}); each
 * later event replaces the previous state of one instance.
 */
public sealed interface CatalogEvent {
  /** The service's name, as passed to the watch. */
  String service();

  /**
   * The changes that lead from one state of a service to another, for implementations of a catalog.
   * Both lists and the result are in {@link ServiceView#ORDER}.
   */
  static List<Change> between(String service, List<ServiceEntry> before, List<ServiceEntry> after) {
    return SortedTree.differences(
        before, after, ServiceView.ORDER, (old, now) -> change(service, old, now));
  }

  private static Change change(
      String service, @Nullable ServiceEntry before, @Nullable ServiceEntry after) {
    if (after == null) {
      return Deregistered.of(service, requireNonNull(before));
    }
    return before == null ? Registered.of(service, after) : Updated.of(service, after);
  }

  /** The full state, which replaces any previous state. */
  final class Current implements CatalogEvent {

    private final String service;
    private final ServiceView view;

    private Current(String service, ServiceView view) {
      this.service = requireNonNull(service, "service");
      this.view = requireNonNull(view, "view");
    }

    /** The event, for implementations of a catalog. */
    public static Current of(String service, ServiceView view) {
      return new Current(service, view);
    }

    @Override
    public String service() {
      return service;
    }

    /** All instances of the service. */
    public ServiceView view() {
      return view;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Current that
          && service.equals(that.service)
          && view.equals(that.view);
    }

    @Override
    public int hashCode() {
      return Objects.hash(service, view);
    }

    @Override
    public String toString() {
      return "Current[service=%s, view=%s]".formatted(service, view);
    }
  }

  /** A change of one instance. */
  abstract sealed class Change implements CatalogEvent {
    private final String service;
    private final ServiceEntry entry;

    private Change(String service, ServiceEntry entry) {
      this.service = requireNonNull(service, "service");
      this.entry = requireNonNull(entry, "entry");
    }

    @Override
    public String service() {
      return service;
    }

    /** The instance's new state, or its last state if it was deregistered. */
    public ServiceEntry entry() {
      return entry;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Change that
          && getClass() == that.getClass()
          && service.equals(that.service)
          && entry.equals(that.entry);
    }

    @Override
    public int hashCode() {
      return Objects.hash(service, entry);
    }

    @Override
    public String toString() {
      return "%s[service=%s, entry=%s]".formatted(getClass().getSimpleName(), service, entry);
    }
  }

  /** A new instance. */
  final class Registered extends Change {
    private Registered(String service, ServiceEntry entry) {
      super(service, entry);
    }

    /** The event, for implementations of a catalog. */
    public static Registered of(String service, ServiceEntry entry) {
      return new Registered(service, entry);
    }
  }

  /** An instance whose record, node or suspicion changed. */
  final class Updated extends Change {
    private Updated(String service, ServiceEntry entry) {
      super(service, entry);
    }

    /** The event, for implementations of a catalog. */
    public static Updated of(String service, ServiceEntry entry) {
      return new Updated(service, entry);
    }
  }

  /** An instance was deregistered, or its owner failed or left. The entry is its last state. */
  final class Deregistered extends Change {
    private Deregistered(String service, ServiceEntry entry) {
      super(service, entry);
    }

    /** The event, for implementations of a catalog. */
    public static Deregistered of(String service, ServiceEntry entry) {
      return new Deregistered(service, entry);
    }
  }
}
