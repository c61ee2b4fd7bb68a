package io.paceline.sidecar.api;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.common.internal.validation.Names;

/**
 * Identifies an instance both in gossip and in Consul, which name its node differently.
 *
 * @param service the service's name, in lowercase
 */
record InstanceKey(String service, String member, String id) {
  static InstanceKey of(ServiceEntry entry) {
    return new InstanceKey(
        Names.lowerCase(entry.instance().service()),
        MemberNode.hostName(entry.node()),
        entry.instance().id());
  }
}
