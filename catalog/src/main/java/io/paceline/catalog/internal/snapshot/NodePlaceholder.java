package io.paceline.catalog.internal.snapshot;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import java.util.List;
import java.util.Optional;

/**
 * Utilities for node placeholders. A placeholder is an instance that keeps a node and its checks in
 * the catalog even when it has no services. It is replicated like any other instance but is never
 * listed as one (rule R5).
 */
public final class NodePlaceholder {
  /** The placeholder ID that is reserved for a member's own node. No service can use this ID. */
  public static final String MEMBER_ID = "/";

  private static final String SERVICE = "_node";

  private NodePlaceholder() {}

  /**
   * Creates the placeholder for an external node. The caller should add the node's checks before
   * registering it.
   */
  public static ServiceInstance of(NodeEntry node) {
    return ServiceInstance.builder(SERVICE).port(0).id(id(node.name())).externalNode(node).build();
  }

  /** Returns the placeholder ID for the given node. */
  public static String id(String node) {
    return node + "/";
  }

  /** Returns whether the instance is an external node's placeholder. */
  public static boolean is(ServiceInstance placeholder) {
    return placeholder.externalNode().isPresent()
        && placeholder.service().equals(SERVICE)
        && placeholder.id().equals(id(placeholder.node().orElseThrow()));
  }

  /** Converts a placeholder to a node entry, including its checks. */
  public static NodeEntry node(ServiceInstance placeholder) {
    NodeEntry node = placeholder.externalNode().orElseThrow();
    return node.toBuilder().checks(checks(placeholder)).build();
  }

  /** Returns the placeholder for a member's own node, or empty if the node has no checks. */
  public static Optional<ServiceInstance> ofMember(List<CheckReport> checks) {
    if (checks.isEmpty()) {
      return Optional.empty();
    }
    List<CheckReport> marked = checks.stream().map(NodeChecks::mark).toList();
    return Optional.of(
        InstanceBuilder.of(SERVICE).port(0).id(MEMBER_ID).checkReports(marked).build());
  }

  /** Returns whether the instance is the placeholder for a member's own node. */
  public static boolean isOfMember(ServiceInstance placeholder) {
    return placeholder.id().equals(MEMBER_ID) && placeholder.service().equals(SERVICE);
  }

  /** Returns the checks in a node's placeholder. */
  public static List<CheckReport> checks(ServiceInstance placeholder) {
    return placeholder.checks().stream().map(NodeChecks::unmark).toList();
  }
}
