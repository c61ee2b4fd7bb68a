package io.paceline.spring;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.internal.wiring.PacelineInternals;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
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

  /**
   * The minimum interval between events when a service's availability has changed. It is short
   * because a gateway's discovery locator responds with 404 for a new service until the next event.
   */
  private static final Duration AVAILABILITY_INTERVAL = Duration.ofSeconds(1);

  /** How often Consul is asked for new services, if the application lists them. */
  private static final Duration NAMES_INTERVAL = Duration.ofSeconds(5);

  private final PacelineLifecycle lifecycle;
  private final ApplicationEventPublisher publisher;
  private final AtomicLong beats = new AtomicLong();

  private @Nullable Subscription running; // guarded by this

  PacelineHeartbeats(PacelineLifecycle lifecycle, ApplicationEventPublisher publisher) {
    this.lifecycle = lifecycle;
    this.publisher = publisher;
  }

  @Override
  public synchronized void start() {
    if (running == null) {
      DefaultServiceCatalog catalog = PacelineInternals.runtime(lifecycle.paceline()).catalog();
      Pacer pacer = new Pacer();
      ServiceNames names = lifecycle.serviceNames();
      long nanos = NAMES_INTERVAL.toNanos();
      pacer.thread.scheduleWithFixedDelay(
          () -> pacer.poll(names), nanos, nanos, TimeUnit.NANOSECONDS);
      running = catalog.watchLoaded(pacer::onChange, pacer.thread).and(pacer.thread::shutdownNow);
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

    private Collection<ServiceView> services = List.of();
    private List<String> listed = List.of();
    private long lastBeatNanos = System.nanoTime() - INTERVAL.toNanos();
    private @Nullable Future<?> nextBeat;

    void onChange(CatalogSnapshot snapshot) {
      Collection<ServiceView> before = services;
      services = snapshot.services();
      if (differInAvailability(before, services)) {
        scheduleBeat(AVAILABILITY_INTERVAL);
      } else if (nextBeat == null) {
        scheduleBeat(INTERVAL);
      }
    }

    void poll(ServiceNames names) {
      if (names.needPolling()) {
        names.list().thenAcceptAsync(this::onListed, thread);
      }
    }

    private void onListed(List<String> names) {
      if (!names.equals(listed)) {
        listed = names;
        scheduleBeat(AVAILABILITY_INTERVAL);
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
   * How well an instance can take calls, best first. A suspect instance is still discovered if it
   * is the last one, so its later removal needs an event of its own.
   */
  private enum Availability {
    PASSING,
    WARNING,
    SUSPECT
  }

  /** Compares each service's best instance. Only the services that have changed cost any time. */
  static boolean differInAvailability(Collection<ServiceView> before, Collection<ServiceView> now) {
    return Difference.ofServices(before, now).stream()
        .anyMatch(service -> !best(service.before()).equals(best(service.after())));
  }

  /** Returns the availability of a service's best instance. Critical ones do not count. */
  private static Optional<Availability> best(@Nullable ServiceView service) {
    List<ServiceEntry> entries = service == null ? List.of() : service.entries();
    return Stream.of(Availability.values())
        .filter(
            wanted ->
                entries.stream()
                    .filter(entry -> entry.instance().health() != HealthStatus.CRITICAL)
                    .anyMatch(entry -> availability(entry) == wanted))
        .findFirst();
  }

  private static Availability availability(ServiceEntry entry) {
    if (entry.isSuspect()) {
      return Availability.SUSPECT;
    }
    return entry.instance().health() == HealthStatus.PASSING
        ? Availability.PASSING
        : Availability.WARNING;
  }

  private static Thread thread(Runnable task) {
    Thread thread = new Thread(task, "paceline-heartbeats");
    thread.setDaemon(true);
    return thread;
  }
}
