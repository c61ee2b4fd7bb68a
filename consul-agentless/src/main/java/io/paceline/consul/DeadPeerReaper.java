package io.paceline.consul;

import io.paceline.consul.Cluster.Member;
import io.paceline.service.ServiceCatalog.Subscription;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the gossip cluster's failure detector stand in for the health check of a Consul agent: when
 * a peer is declared dead, the survivors with access to Consul turn its services critical, long
 * before its session ends, and remove its node later. It never makes a member healthy: only the
 * member itself does that.
 *
 * <p>Safe for use by many threads; one thread of its own does the work.
 */
public final class DeadPeerReaper implements AutoCloseable {
  /** Tag by which a member says which Consul datacenter it can write to. */
  public static final String ACCESS_TAG = "pl_c";

  private static final Logger log = LoggerFactory.getLogger(DeadPeerReaper.class);

  /** Further events are dropped; the sessions of these members still expire. */
  private static final int EVENTS_MAX = 100_000;

  private final ConsulServers servers;
  private final ReaperLoop loop;
  private final Subscription membership;
  private final Thread thread = Threads.daemon("paceline-consul-reaper", this::run);

  // guarded by this
  private final Queue<Member> events = new ArrayDeque<>();
  private boolean closed;
  private Counts counts = new Counts(0, 0);

  /**
   * What it has done so far.
   *
   * @param turnedCritical dead members whose services this one turned critical
   * @param removed dead members whose nodes this one removed
   */
  public record Counts(int turnedCritical, int removed) {}

  private DeadPeerReaper(ConsulServers servers, ReaperConfig config, Cluster cluster) {
    this.servers = servers;
    this.loop = new ReaperLoop(servers, config, cluster.localName(), cluster.members());
    this.membership = cluster.listen(this::onMembership, ForkJoinPool.commonPool());
  }

  /** Starts to follow the cluster's members. The caller closes the servers, after the reaper. */
  public static DeadPeerReaper start(ConsulServers servers, ReaperConfig config, Cluster cluster) {
    DeadPeerReaper reaper = new DeadPeerReaper(servers, config, cluster);
    reaper.thread.start();
    return reaper;
  }

  private synchronized void onMembership(Member event) {
    if (!closed && events.size() < EVENTS_MAX) {
      events.add(event);
      notifyAll();
    }
  }

  /** What was done since the start. */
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
      log.error("the reaper ended: a bug", e);
      throw e;
    }
  }

  /** Waits for events or for the time; returns whether to go on. */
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

  /** Ends; dead peers are left to their sessions and to the other reapers. */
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
