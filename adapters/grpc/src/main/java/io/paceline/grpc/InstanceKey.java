package io.paceline.grpc;

import io.paceline.catalog.ServiceEntry;

/** What a subchannel connects to. Other changes of an instance keep its connection. */
record InstanceKey(String datacenter, String node, String id, String address, int port) {
  static InstanceKey of(ServiceEntry entry) {
    return new InstanceKey(
        entry.node().datacenter(),
        entry.node().name(),
        entry.instance().id(),
        entry.address(),
        entry.port());
  }

  boolean matches(ServiceEntry entry) {
    return id.equals(entry.instance().id()) && equals(of(entry));
  }
}
