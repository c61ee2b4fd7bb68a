package io.paceline.sidecar.agent;

import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.host.LocalAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebinds servers that listen on an interface or CIDR block when the host's address on that network
 * changes. The gossip ports are handled separately by the gossip node. Thread-safe.
 */
final class ListenerMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ListenerMonitor.class);

  private static final long INTERVAL_SECONDS = 5;

  /** Rebinds to another address on the same port. On failure, the old listener stays open. */
  @FunctionalInterface
  interface Rebind {
    void to(InetAddress ip) throws IOException;
  }

  private final OwnedThreads thread = new OwnedThreads("paceline-listeners");
  private final LoggingScheduler executor = new LoggingScheduler(thread);
  private final RepeatFilter warnings = new RepeatFilter();

  /**
   * Starts monitoring a server if it is configured with an interface or a CIDR block. Servers on
   * loopback are never rebound, because they may be unsecured.
   *
   * @param bind the server's bind address, as configured
   */
  void watch(String what, String bind, Supplier<InetSocketAddress> bound, Rebind rebind)
      throws IOException {
    Optional<String> network = LocalAddress.network(bind);
    if (network.isPresent() && !bound.get().getAddress().isLoopbackAddress()) {
      executor.scheduleWithFixedDelay(
          () -> check(what, network.get(), bound.get().getAddress(), rebind),
          INTERVAL_SECONDS,
          INTERVAL_SECONDS,
          TimeUnit.SECONDS);
    }
  }

  private void check(String what, String network, InetAddress bound, Rebind rebind) {
    try {
      Optional<InetAddress> next =
          LocalAddress.follow(network, bound).filter(ip -> !ip.equals(bound));
      if (next.isPresent()) {
        rebind.to(next.get());
        log.info("moved {} from {} to {}", what, DisplayText.of(bound), DisplayText.of(next.get()));
      }
    } catch (IOException | RuntimeException e) {
      if (warnings.isNew(what, System.nanoTime())) {
        log.warn(
            "could not move {} to the new address; retrying every {} s: {}",
            what,
            INTERVAL_SECONDS,
            e.toString());
      }
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
    thread.join(Duration.ofSeconds(5));
  }
}
