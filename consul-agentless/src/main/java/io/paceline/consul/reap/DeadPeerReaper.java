package io.paceline.consul.reap;

import io.paceline.catalog.Subscription;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.concurrent.SharedThreads;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.cluster.Cluster;
import io.paceline.consul.cluster.ClusterMember;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a Consul agent's {@code serfHealth} check with the gossip cluster's failure detector.
 * When a peer is declared dead, members with access to Consul mark its services critical, long
 * before its session expires. They remove its node later. Only the member itself can mark its
 * services healthy again.
 *
 * <p>The members also keep comparing Consul's nodes with the membership. A node without a member
 * and without a session is treated in the same way, however it was left behind.
 *
 * <p>Thread-safe; a dedicated thread does the work.
 */
public final class DeadPeerReaper implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(DeadPeerReaper.class);

  /** Further events are dropped; a sweep finds the nodes of these members. */
  private static final int EVENTS_MAX = 100_000;

  private final ServerGroup servers;
  private final ReaperLoop loop;
  private final Subscription membership;
  private final Thread thread = OwnedThreads.daemon("paceline-consul-reaper", this::run);

  // guarded by this
  private final Queue<ClusterMember> events = new ArrayDeque<>();
  private boolean closed;
  private Counts counts = new Counts(0, 0);

  /**
   * The counters of a reaper.
   *
   * @param markedCritical the number of dead members whose services it marked critical
   * @param removed the number of dead members whose nodes it removed
   */
  public record Counts(int markedCritical, int removed) {}

  private DeadPeerReaper(ServerGroup servers, ReaperConfig config, Cluster cluster) {
    this.servers = servers;
    this.loop =
        new ReaperLoop(
            servers,
            config,
            cluster.localName(),
            cluster.members(),
            () -> cluster.catalog().snapshot().freshness().isCurrent(),
            servers.nanoTime());
    this.membership = cluster.listen(this::onMembership, SharedThreads.EXECUTOR);
  }

  /** Starts to follow the cluster's members. The caller closes the servers, after the reaper. */
  public static DeadPeerReaper start(ConsulServers servers, ReaperConfig config, Cluster cluster) {
    DeadPeerReaper reaper = new DeadPeerReaper(servers.unwrap(ServerGroup.class), config, cluster);
    reaper.thread.start();
    return reaper;
  }

  private synchronized void onMembership(ClusterMember event) {
    if (!closed && events.size() < EVENTS_MAX) {
      events.add(event);
      notifyAll();
    }
  }

  /** The counters since the start. */
  public synchronized Counts counts() {
    return counts;
  }

  private void run() {
    try {
      long next = servers.nanoTime();
      while (takeEvents(next)) {
        next = loop.tick(servers.nanoTime());
      }
    } catch (RuntimeException | Error e) {
      log.error("stopped removing the nodes of dead members from Consul: internal error", e);
      throw e;
    }
  }

  /** Waits for events or the next deadline; returns whether to continue. */
  private synchronized boolean takeEvents(long until) {
    counts = new Counts(loop.marked(), loop.removed());
    try {
      while (events.isEmpty() && !closed && until - servers.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, until - servers.nanoTime() + 1_000_000);
      }
    } catch (InterruptedException e) {
      closed = true;
    }
    while (!events.isEmpty()) {
      loop.onEvent(servers.nanoTime(), events.remove());
    }
    return !closed;
  }

  /** Stops the reaper. Session expiry and other reapers still handle dead peers. */
  @Override
  public void close() {
    membership.close();
    synchronized (this) {
      closed = true;
      events.clear();
      notifyAll();
    }
  }
}
