package io.paceline.sidecar.api;

import io.paceline.catalog.ServiceEntry;
import java.util.List;

/** An instance with all checks that determine its health. */
record HealthEntry(ServiceEntry entry, List<ShownCheck> checks) {
  HealthEntry {
    checks = List.copyOf(checks);
  }
}
