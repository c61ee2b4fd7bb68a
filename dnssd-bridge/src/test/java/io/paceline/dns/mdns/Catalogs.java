package io.paceline.dns.mdns;

import io.paceline.service.CatalogSnapshot;
import io.paceline.service.CheckReport;
import io.paceline.service.HealthStatus;
import io.paceline.service.NodeEntry;
import io.paceline.service.ServiceEntry;
import io.paceline.service.ServiceInstance;
import io.paceline.service.internal.SnapshotBuilder;

/** Snapshots of a catalog with just some instances. */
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
