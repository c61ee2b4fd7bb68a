package io.paceline.gossip.replication;

import io.paceline.common.memory.HeapShare;

/**
 * The capacity of the catalog.
 *
 * @param ownerRecordsMax the maximum number of services that one member may own
 * @param ownerBytesMax the maximum encoded size of one member's records. A whole log travels as one
 *     reliable user message, which memberlist limits to 20 MiB
 * @param replicasHeapMax the memory limit for the logs of all other members; a single member may
 *     use at most half of it
 * @param localHeapMax the memory limit for the local log
 */
public record ReplicationConfig(
    int ownerRecordsMax, int ownerBytesMax, long replicasHeapMax, long localHeapMax) {
  public static final ReplicationConfig DEFAULT =
      new ReplicationConfig(
          10_000,
          16 << 20,
          HeapShare.REPLICAS.bytes(),
          HeapShare.REGISTRATIONS.bytes() / 2); // the registry has a copy
}
