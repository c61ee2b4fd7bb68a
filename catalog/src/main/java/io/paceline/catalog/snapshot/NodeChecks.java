package io.paceline.catalog.snapshot;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;

/** Marks the copies of a node's checks in its services; see {@link CheckReport#isNodeCheck}. */
public final class NodeChecks {
  /** Consul's liveness check, as reported for an alive member. */
  public static final CheckReport SERF_HEALTH =
      CheckReport.builder("serfHealth", HealthStatus.PASSING)
          .name("Serf Health Status")
          .output("Agent alive and reachable")
          .build();

  private NodeChecks() {}

  /** Returns a node check in the form in which it is copied into the node's services. */
  public static CheckReport mark(CheckReport check) {
    return check.isNodeCheck()
        ? check
        : check.toBuilder().type(CheckReport.NODE_TYPE_PREFIX + check.type()).build();
  }

  /** Reverses {@link #mark}; other checks are returned unchanged. */
  public static CheckReport unmark(CheckReport check) {
    return check.isNodeCheck()
        ? check.toBuilder()
            .type(check.type().substring(CheckReport.NODE_TYPE_PREFIX.length()))
            .build()
        : check;
  }
}
