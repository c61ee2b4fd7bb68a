package io.paceline.gossip.internal.replication;

import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.memory.HeapBudget;
import java.util.List;

/**
 * Applies changes to a log that is never published, to learn whether they fit a member's limits.
 * The heap is not among those, because the member may have another one than this process.
 */
public final class LogDryRun {
  private static final ReplicationConfig ANY_HEAP =
      new ReplicationConfig(
          ReplicationConfig.DEFAULT.maxOwnerRecords(),
          ReplicationConfig.DEFAULT.maxOwnerBytes(),
          Long.MAX_VALUE,
          Long.MAX_VALUE);

  private final LocalLog log;

  /** Starts with an empty log. */
  public LogDryRun(String node) {
    log = new LocalLog(ANY_HEAP, node, new HeapBudget());
  }

  /**
   * Registers and deregisters services.
   *
   * @throws IllegalArgumentException if that would exceed a limit; nothing is changed
   */
  public void change(List<ServiceInstance> registered, List<String> deregistered) {
    log.reserve(registered, deregistered);
    log.publishReserved(0, List.of());
  }
}
