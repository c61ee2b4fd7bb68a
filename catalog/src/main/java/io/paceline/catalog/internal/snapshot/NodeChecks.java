package io.paceline.catalog.internal.snapshot;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;

/**
 * Marks node checks so that they can be recognized after being copied into the node's services. See
 * {@link CheckReport#isNodeCheck}.
 */
public final class NodeChecks {
  /** Consul's liveness check, as reported for a live member. */
  public static final CheckReport SERF_HEALTH =
      CheckReport.builder("serfHealth", HealthStatus.PASSING)
          .name("Serf Health Status")
          .output("Agent alive and reachable")
          .build();

  private NodeChecks() {}

  /** Returns the check marked as a node check, ready to be copied into the node's services. */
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
