package io.paceline.consul.internal.read;

import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.consul.internal.client.ResettableTimer;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Probes Consul every second while an instance that gossip has just announced is missing from its
 * answer (rule A1). An outage may have begun, and the regular probes would take up to 10 s to
 * notice. The extra probes stop after that time, because Consul may never get the instance. This
 * class is confined to the driver thread.
 */
final class OutageProbes {
  /** A healthy Consul delivers a change within this time, and is then not probed at all. */
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final FailoverClient servers;
  private final BooleanSupplier isMissing;
  private final ResettableTimer next;
  private long endsAtNanos;

  OutageProbes(FailoverClient servers, BooleanSupplier isMissing) {
    this.servers = servers;
    this.isMissing = isMissing;
    this.next = new ResettableTimer(servers.driver(), this::probe);
  }

  /** Starts the probes, or extends them. */
  void start() {
    endsAtNanos = servers.nanoTime() + servers.monitor().interval().toNanos();
    next.setNoLaterThan(INTERVAL_NANOS);
  }

  private void probe() {
    if (isMissing.getAsBoolean() && servers.nanoTime() - endsAtNanos < 0) {
      servers.monitor().probeNow();
      next.set(INTERVAL_NANOS);
    }
  }

  void close() {
    next.cancel();
  }
}
