package io.paceline.gossip.replication;

import io.paceline.common.memory.HeapShare;

/**
 * The capacity of the catalog.
 *
 * @param ownerRecordsMax services that one member may own
 * @param ownerBytesMax bytes that the records of one member may take on the wire. A whole log
 *     travels as one reliable user message, of which memberlist takes 20 MiB
 * @param replicasHeapMax memory for the logs of all other members; one gets at most half of it
 * @param localHeapMax memory for the local log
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
