package io.paceline.consul.read;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Freshness;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.status.ConsulException;
import io.paceline.ratelimit.Backoff;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the server for all blocking queries of a catalog, and probes it (ADR 76). A blocking
 * query is silent both when nothing changes and when its server is frozen or cut off from the
 * leader. A probe tells the two apart.
 *
 * <p>Thread-safe; a dedicated thread probes.
 */
final class ServerMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ServerMonitor.class);

  private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);

  private final ServerGroup servers;
  private final Runnable onChange;

  /** Between probes, and their timeout. That leaves a third of maxStale for changing servers. */
  private final Duration interval;

  private final OutageGrace grace;
  private final AtomicReference<ConsulAddress> selected;
  private final Semaphore probeNow = new Semaphore(0);
  private final Cancellation cancellation = new Cancellation();

  private volatile @Nullable LeaderContact contact;
  private volatile boolean inContact;
  private volatile boolean outage;
  private volatile long calmAtNanos;

  /** The listener is called after each probe and each change of the server. It must not block. */
  ServerMonitor(ServerGroup servers, Duration maxStale, Runnable onChange) {
    this.servers = servers;
    this.onChange = onChange;
    this.interval = interval(maxStale);
    this.calmAtNanos = servers.nanoTime();
    this.grace = new OutageGrace(maxStale);
    this.selected = new AtomicReference<>(servers.pick(null));
  }

  static Duration interval(Duration maxStale) {
    return Collections.min(List.of(maxStale.dividedBy(3), INTERVAL_MAX));
  }

  void start() {
    OwnedThreads.daemon("paceline-consul-probe", this::run).start();
  }

  /** The server for the next request. */
  ConsulAddress server() {
    return requireNonNull(selected.get());
  }

  /** The last response of a selected server to a probe; null before the first. */
  @Nullable LeaderContact contact() {
    return contact;
  }

  /** Whether the last round of probes found a server that follows a leader. */
  boolean isInContact() {
    return inContact;
  }

  /** Whether it found none. Before the first round ends, both methods return false. */
  boolean isOutage() {
    return outage;
  }

  /** Whether a selected server failed or restarted within the last three intervals. */
  boolean hasFailedRecently() {
    return servers.nanoTime() - calmAtNanos < 0;
  }

  private void noteFailure() {
    calmAtNanos = servers.nanoTime() + 3 * interval.toNanos();
  }

  /** What a server reports, but not current while owners catch up after an outage. */
  Freshness corrected(Freshness reported) {
    return grace.apply(reported, servers.nanoTime());
  }

  /** A query failed in a way that another server may not. */
  void onFailure(ConsulAddress failed) {
    noteFailure();
    ConsulAddress other = servers.pick(failed);
    if (!other.equals(failed) && selected.compareAndSet(failed, other)) {
      probeNow.release();
      onChange.run();
    }
  }

  private void run() {
    Backoff backoff = Backoff.withFullJitter(BACKOFF_FIRST, interval, servers.random());
    try {
      while (!cancellation.isCancelled()) {
        inContact = probeOrReplace();
        outage = !inContact;
        LeaderContact last = contact;
        if (last != null && last.leaderKnown()) {
          grace.onLeader(last.atNanos() - last.lag().toNanos());
        }
        onChange.run();
        if (inContact) {
          backoff.reset();
          boolean unused = probeNow.tryAcquire(interval.toNanos(), TimeUnit.NANOSECONDS);
          probeNow.drainPermits();
        } else {
          cancellation.sleep(backoff.nextNanos());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Only a better server replaces the selected one, because each change repeats every query. */
  private boolean probeOrReplace() {
    ConsulAddress current = server();
    LeaderContact own = probe(current);
    if (own != null) {
      LeaderContact before = contact;
      if (before != null && own.hasGoneBack(before)) {
        noteFailure();
      }
      contact = own;
      if (own.isWithin(interval)) {
        return true;
      }
    }
    noteFailure();
    for (ConsulAddress other : servers.order(current)) {
      LeaderContact found = other.equals(current) ? null : probe(other);
      if (found != null && found.isWithin(interval)) {
        log.info(
            "switching to Consul server {}, because {} is unreachable or behind its leader",
            other,
            current);
        contact = found;
        selected.set(other);
        return true;
      }
    }
    return false;
  }

  /** Reads the checks of a node that does not exist: an empty list, which needs no ACL rule. */
  private @Nullable LeaderContact probe(ConsulAddress server) {
    Duration timeout = Collections.min(List.of(interval, servers.requestDeadline()));
    ConsulRequest request =
        ConsulRequest.get(timeout, "health", "node", "_probe").with(ReadConsistency.STALE);
    long askedAt = servers.nanoTime();
    try {
      ConsulResponse response = servers.at(server, request, cancellation);
      return LeaderContact.of(server, askedAt, response.headers(), ReadConsistency.STALE);
    } catch (ConsulException e) {
      log.debug("could not probe Consul server {}: {}", server, e.getMessage());
      return null;
    }
  }

  @Override
  public void close() {
    cancellation.cancel();
    probeNow.release();
  }
}
