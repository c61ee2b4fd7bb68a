package io.paceline.catalog.snapshot;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;

/**
 * The record of an external node itself. It keeps the node and its checks in the catalog while the
 * node has no service. It is registered, stored and replicated like an instance, but no catalog
 * shows it as one (rule R5).
 */
public final class NodeRecord {
  private static final String SERVICE = "_node";

  private NodeRecord() {}

  /** Returns the record to register for a node. Add the node's checks to it. */
  public static ServiceInstance of(NodeEntry node) {
    return ServiceInstance.builder(SERVICE).port(0).id(id(node.name())).externalNode(node).build();
  }

  /** Returns the id of a node's record among the records of its owner. */
  public static String id(String node) {
    return node + "/";
  }

  /** Returns whether this is the record of a node, and not of a service. */
  public static boolean is(ServiceInstance record) {
    return record.externalNode().isPresent()
        && record.service().equals(SERVICE)
        && record.id().equals(id(record.node().orElseThrow()));
  }

  /** Returns the node that a node record describes, with its checks. */
  public static NodeEntry node(ServiceInstance record) {
    NodeEntry node = record.externalNode().orElseThrow();
    return node.toBuilder()
        .checks(record.checks().stream().map(NodeChecks::unmark).toList())
        .build();
  }
}
