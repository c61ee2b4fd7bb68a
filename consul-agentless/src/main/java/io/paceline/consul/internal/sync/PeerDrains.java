package io.paceline.consul.internal.sync;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.SnapshotSource;
import io.paceline.consul.internal.mapping.NodeIdentity;
import io.paceline.consul.internal.read.ConsulSource;
import java.util.List;

/**
 * Decides when a member that answers from Consul may acknowledge a peer's drain (rule A2).
 *
 * <p>The request for an acknowledgment arrives through gossip, but the member's answers change only
 * once the owner has written the drain to Consul and the member has read it back. Gossip tells this
 * class what to wait for. Thread-safe; no method blocks.
 */
public final class PeerDrains {
  private final SnapshotSource gossip;
  private final ConsulSource consul;

  public PeerDrains(SnapshotSource gossip, ConsulSource consul) {
    this.gossip = gossip;
    this.consul = consul;
  }

  /**
   * Returns whether the answers from Consul have stopped offering every instance that the owner has
   * withdrawn. Services that still offer one are polled immediately. The owner repeats its request
   * until it is acknowledged, so this class needs no timer.
   */
  public boolean mayAcknowledge(String owner) {
    CatalogSnapshot announced = gossip.snapshot();
    List<String> outdated =
        SnapshotBuilder.instancesAt(consul.snapshot(), NodeIdentity.of(owner).name()).stream()
            .map(ServiceEntry::instance)
            .filter(PeerDrains::acceptsTraffic)
            .filter(offered -> isWithdrawn(owner, offered, announced.service(offered.service())))
            .map(ServiceInstance::service)
            .distinct()
            .toList();
    outdated.forEach(consul::pollNow);
    return outdated.isEmpty();
  }

  /** A missing instance counts only in a current view, because a limit may have excluded it. */
  private static boolean isWithdrawn(String owner, ServiceInstance offered, ServiceView announced) {
    return announced.entries().stream()
        .filter(entry -> entry.node().name().equals(owner))
        .map(ServiceEntry::instance)
        .filter(instance -> instance.id().equals(offered.id()))
        .findFirst()
        .map(instance -> !acceptsTraffic(instance))
        .orElse(announced.freshness().isCurrent());
  }

  private static boolean acceptsTraffic(ServiceInstance instance) {
    return instance.health() != HealthStatus.CRITICAL && instance.drainingUntil().isEmpty();
  }
}
