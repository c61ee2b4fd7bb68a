package io.paceline.service;

/**
 * An event of a watched service. A subscription starts with the full state ({@link Current}); each
 * later event replaces the previous state of one instance.
 */
public sealed interface CatalogEvent {
  /** The service's name, as passed to the watch. */
  String service();

  /** The full state, which replaces any previous state. */
  record Current(String service, ServiceView view) implements CatalogEvent {}

  /** A new instance. */
  record Registered(String service, ServiceEntry entry) implements CatalogEvent {}

  /** An instance whose record, node or suspicion changed. */
  record Updated(String service, ServiceEntry entry) implements CatalogEvent {}

  /** An instance was deregistered, or its owner failed or left. The entry is its last state. */
  record Deregistered(String service, ServiceEntry entry) implements CatalogEvent {}
}
