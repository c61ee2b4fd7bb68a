package io.paceline.sidecar.api;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Difference;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * The services whose last instance vanished with its member, which crashed, failed or left. An
 * instance that vanishes while its member stays was deregistered, and does not count (ADR 39).
 * Thread-safe.
 */
final class DownServices {
  static final Duration RETENTION = Duration.ofHours(24);

  /** Beyond this the oldest is dropped: peers choose the names. */
  static final int SERVICES_MAX = 1_024;

  /** A service, the node of its last instance, and when this agent saw that instance vanish. */
  record Down(String service, String node, Instant since) {}

  private final Supplier<CatalogSnapshot> catalog;
  private final InstantSource clock;

  // Guarded by this.
  private final Deque<Down> down = new ArrayDeque<>();
  private CatalogSnapshot previous;

  DownServices(Supplier<CatalogSnapshot> catalog, InstantSource clock) {
    this.catalog = catalog;
    this.clock = clock;
    this.previous = catalog.get();
  }

  /** Oldest first; includes changes of the catalog whose notification is still pending. */
  synchronized List<Down> list() {
    update();
    return List.copyOf(down);
  }

  /** To be called when the catalog has changed. */
  synchronized void update() {
    CatalogSnapshot current = catalog.get();
    Instant now = clock.instant();
    Instant expired = now.minus(RETENTION);
    down.removeIf(
        one -> !one.since().isAfter(expired) || !current.service(one.service()).isEmpty());
    for (Difference<ServiceView> change :
        Difference.ofServices(previous.services(), current.services())) {
      if (change.after() != null) {
        continue;
      }
      ServiceView view = change.latest();
      view.entries().stream()
          .filter(entry -> lostItsMember(entry, current))
          .findFirst()
          .ifPresent(entry -> add(new Down(view.service(), entry.node().name(), now)));
    }
    previous = current;
  }

  /** An external node also vanishes when its last instance is deregistered. */
  private static boolean lostItsMember(ServiceEntry entry, CatalogSnapshot current) {
    return entry.instance().externalNode().isEmpty()
        && current.node(entry.node().name()).map(NodeEntry::crashed).orElse(true);
  }

  private void add(Down service) {
    if (down.size() == SERVICES_MAX) {
      down.removeFirst();
    }
    down.addLast(service);
  }
}
