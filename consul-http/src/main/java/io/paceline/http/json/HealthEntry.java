package io.paceline.http.json;

import io.paceline.catalog.ServiceEntry;
import java.util.List;

/** An instance with all checks that determine its health. */
public record HealthEntry(ServiceEntry entry, List<ShownCheck> checks) {
  public HealthEntry {
    checks = List.copyOf(checks);
  }
}
