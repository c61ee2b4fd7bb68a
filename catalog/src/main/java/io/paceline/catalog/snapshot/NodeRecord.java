package io.paceline.catalog.snapshot;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import java.util.List;
import java.util.Optional;

/**
 * The record of a node itself. It keeps the node and its checks in the catalog while the node has
 * no service. It is replicated like an instance, but no catalog shows it as one (rule R5).
 */
public final class NodeRecord {
  /** The record ID that is reserved for a member's own node. No service can use this ID. */
  public static final String MEMBER_ID = "/";

  private static final String SERVICE = "_node";

  private NodeRecord() {}

  /** Returns the record to register for an external node. Add the node's checks to it. */
  public static ServiceInstance of(NodeEntry node) {
    return ServiceInstance.builder(SERVICE).port(0).id(id(node.name())).externalNode(node).build();
  }

  /** Returns the ID under which a node's record is registered by its owner. */
  public static String id(String node) {
    return node + "/";
  }

  /** Returns whether this is the record of an external node. */
  public static boolean is(ServiceInstance record) {
    return record.externalNode().isPresent()
        && record.service().equals(SERVICE)
        && record.id().equals(id(record.node().orElseThrow()));
  }

  /** Returns the node that a node record describes, with its checks. */
  public static NodeEntry node(ServiceInstance record) {
    NodeEntry node = record.externalNode().orElseThrow();
    return node.toBuilder().checks(checks(record)).build();
  }

  /** Returns the record of a member's own node, which exists only while that node has checks. */
  public static Optional<ServiceInstance> ofMember(List<CheckReport> checks) {
    if (checks.isEmpty()) {
      return Optional.empty();
    }
    List<CheckReport> marked = checks.stream().map(NodeChecks::mark).toList();
    return Optional.of(
        ServiceInstance.builder(SERVICE).port(0).id(MEMBER_ID).checks(marked).build());
  }

  /** Returns whether a record describes the node of the member that owns the record. */
  public static boolean isOfMember(ServiceInstance record) {
    return record.id().equals(MEMBER_ID) && record.service().equals(SERVICE);
  }

  /** Returns the checks in a node's record. */
  public static List<CheckReport> checks(ServiceInstance record) {
    return record.checks().stream().map(NodeChecks::unmark).toList();
  }
}
