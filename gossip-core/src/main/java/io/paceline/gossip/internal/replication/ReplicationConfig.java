package io.paceline.gossip.internal.replication;

import io.paceline.common.internal.memory.HeapShare;

/**
 * Capacity limits for the catalog.
 *
 * @param maxOwnerRecords the maximum number of services per member
 * @param maxOwnerBytes the maximum encoded size of one member's records. A whole log is sent as a
 *     single reliable user message, which memberlist limits to 20 MiB
 * @param maxReplicaHeapBytes the combined memory limit for all other members' logs; a single member
 *     may use at most half of it
 * @param maxLocalHeapBytes the memory limit for the local log
 */
public record ReplicationConfig(
    int maxOwnerRecords, int maxOwnerBytes, long maxReplicaHeapBytes, long maxLocalHeapBytes) {
  public static final ReplicationConfig DEFAULT =
      new ReplicationConfig(
          10_000,
          16 << 20,
          HeapShare.REPLICAS.bytes(),
          // The local log gets half of the share, because the registry keeps a second copy.
          HeapShare.REGISTRATIONS.bytes() / 2);
}
