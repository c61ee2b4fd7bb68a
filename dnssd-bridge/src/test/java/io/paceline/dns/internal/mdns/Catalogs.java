package io.paceline.dns.internal.mdns;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;

/** Builds catalog snapshots from a few instances. */
final class Catalogs {
  private Catalogs() {}

  static CatalogSnapshot of(ServiceInstance... instances) {
    SnapshotBuilder builder = new SnapshotBuilder();
    for (ServiceInstance instance : instances) {
      NodeEntry node = NodeEntry.builder(instance.node().orElseThrow(), "10.0.0.1", "dc1").build();
      builder.putNode(node);
      builder.put(ServiceEntry.of(instance, node));
    }
    return builder.snapshot();
  }

  static CheckReport check(HealthStatus status) {
    return CheckReport.builder("check", status).type("tcp").build();
  }
}
