package io.paceline.catalog.snapshot;

import io.paceline.catalog.CheckReport;

/** Marks the copies of a node's checks in its services; see {@link CheckReport#isNodeCheck}. */
public final class NodeChecks {
  /** Precedes the type of a marked check. */
  public static final String TYPE_PREFIX = "node/";

  private NodeChecks() {}

  /** A check of a node as it is written into the node's services. */
  public static CheckReport mark(CheckReport check) {
    return check.isNodeCheck() ? check : check.toBuilder().type(TYPE_PREFIX + check.type()).build();
  }

  /** Reverses {@link #mark}; other checks are returned unchanged. */
  public static CheckReport unmark(CheckReport check) {
    return check.isNodeCheck()
        ? check.toBuilder().type(check.type().substring(TYPE_PREFIX.length())).build()
        : check;
  }
}
