package io.paceline.spring;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.front.CatalogFront;
import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.internal.wiring.PacelineInternals;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes a {@link HeartbeatEvent} with an increasing sequence number when the catalog changes,
 * prompting listeners to query the discovery client again. Events are rate-limited because a
 * gateway reloads all its routes on each one. Requests do not depend on these events to find their
 * instances.
 *
 * <p>Events are published one at a time on a dedicated thread. Thread-safe.
 */
final class PacelineHeartbeats implements SmartLifecycle {
  /** The minimum interval between events, which matches Eureka's. */
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** The minimum interval between events when the set of available services has changed. */
  private final Duration servicesInterval;

  private final PacelineLifecycle lifecycle;
  private final ApplicationEventPublisher publisher;
  private final boolean hasLocator;
  private final AtomicLong beats = new AtomicLong();

  private @Nullable Subscription running; // guarded by this

  /**
   * @param hasLocator whether a gateway has a route for each available service. Such a gateway
   *     responds with 404 for a new service until the next event.
   */
  PacelineHeartbeats(
      PacelineLifecycle lifecycle, ApplicationEventPublisher publisher, boolean hasLocator) {
    this.lifecycle = lifecycle;
    this.publisher = publisher;
    this.hasLocator = hasLocator;
    this.servicesInterval = hasLocator ? Duration.ZERO : Duration.ofSeconds(5);
  }

  @Override
  public synchronized void start() {
    if (running == null) {
      CatalogFront catalog = PacelineInternals.runtime(lifecycle.paceline()).catalog();
      Pacer pacer = new Pacer();
      Subscription watch =
          hasLocator
              ? catalog.watchAll(pacer::onChange, pacer.thread)
              : catalog.watchLoaded(pacer::onChange, pacer.thread);
      running = watch.and(pacer.thread::shutdownNow);
    }
  }

  @Override
  public synchronized void stop() {
    if (running != null) {
      running.close();
      running = null;
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return running != null;
  }

  /**
   * Schedules heartbeat events until the node stops. All state is confined to the pacer's thread.
   */
  private final class Pacer {
    final ScheduledExecutorService thread = new LoggingScheduler(PacelineHeartbeats::thread);

    private Map<String, Boolean> available = Map.of();
    private long lastBeatNanos = System.nanoTime() - INTERVAL.toNanos();
    private @Nullable Future<?> nextBeat;

    void onChange(CatalogSnapshot snapshot) {
      Map<String, Boolean> before = available;
      available = availableServices(snapshot);
      if (!available.equals(before)) {
        scheduleBeat(servicesInterval);
      } else if (nextBeat == null) {
        scheduleBeat(INTERVAL);
      }
    }

    private void scheduleBeat(Duration interval) {
      if (nextBeat != null) {
        nextBeat.cancel(false);
      }
      long delayNanos = lastBeatNanos + interval.toNanos() - System.nanoTime();
      nextBeat = thread.schedule(this::beat, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void beat() {
      nextBeat = null;
      lastBeatNanos = System.nanoTime();
      publisher.publishEvent(new HeartbeatEvent(PacelineHeartbeats.this, beats.incrementAndGet()));
    }
  }

  /**
   * Returns a map keyed by available service name. The value is true if the service would also be
   * available with {@code only-passing} set.
   */
  private static Map<String, Boolean> availableServices(CatalogSnapshot snapshot) {
    return snapshot.services().stream()
        .filter(service -> has(service, HealthStatus.PASSING) || has(service, HealthStatus.WARNING))
        .collect(
            Collectors.toMap(ServiceView::service, service -> has(service, HealthStatus.PASSING)));
  }

  private static boolean has(ServiceView service, HealthStatus health) {
    return service.entries().stream()
        .anyMatch(entry -> entry.instance().health() == health && !entry.isSuspect());
  }

  private static Thread thread(Runnable task) {
    Thread thread = new Thread(task, "paceline-heartbeats");
    thread.setDaemon(true);
    return thread;
  }
}
