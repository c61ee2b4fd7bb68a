package io.paceline.grpc;

import io.paceline.catalog.ServiceEntry;

/**
 * Identifies a subchannel's target. Changes to an instance's other fields don't affect its
 * connection.
 */
record InstanceKey(String node, String id, String address, int port) {
  static InstanceKey of(ServiceEntry entry) {
    return new InstanceKey(
        entry.node().name(), entry.instance().id(), entry.address(), entry.port());
  }

  boolean matches(ServiceEntry entry) {
    return id.equals(entry.instance().id()) && equals(of(entry));
  }
}
