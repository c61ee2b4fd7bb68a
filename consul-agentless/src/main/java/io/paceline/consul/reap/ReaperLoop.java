package io.paceline.consul.reap;

import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.cluster.ClusterMember.Status;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import io.paceline.hash.RendezvousRank;
import io.paceline.ratelimit.Backoff;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the cluster's nodes in Consul with its membership (Consul: the leader's {@code
 * reconcile}). Time is a parameter, requests block, one thread owns it.
 *
 * <p>A node whose member is not alive is an orphan. It is marked critical, and later removed, both
 * by compare-and-set, if there is evidence that its process has ended:
 *
 * <ol>
 *   <li>Gossip has reported the member as failed or left, and the node has not been registered
 *       again since. This takes seconds: five members act in turn, 3 s apart. The report counts
 *       only while the own gossip catalog is current.
 *   <li>The node has no session. This needs no history, so it covers every other case: missed
 *       events, a mass failure, a member that this one never knew. A process that runs outside this
 *       cluster, or is cut off from it, renews its session and is not touched.
 * </ol>
 *
 * <p>A sweep lists the nodes and finds the orphans that no event has reported. The member of rank r
 * sweeps every 30 s · (r + 1)². So each member sweeps eventually, but a cluster of any size sweeps
 * less than twice in 30 s (ADR 88).
 */
public final class ReaperLoop {
  private static final Logger log = LoggerFactory.getLogger(ReaperLoop.class);

  private static final int RANKS = 5;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long MINUTE = 60 * SECOND;
  private static final long SWEEP_INTERVAL = 30 * SECOND;

  /** Its interval is about a year; later ranks would overflow. */
  private static final int SWEEP_RANK_MAX = 1_000;

  /** Limits a reaper to ten inspections, and so to ten writes, per second. */
  private static final long INSPECTION_GAP = SECOND / 10;

  /** Further orphans are found by a later sweep. */
  private static final int ORPHANS_MAX = 10_000;

  /** Short, because the leader may have failed with the member and an election takes seconds. */
  private static final Duration RETRY_FIRST = Duration.ofSeconds(1);

  private static final Duration RETRY_LONGEST = Duration.ofSeconds(10);

  /** What gossip has reported about the registration that a node has now. */
  private enum Report {
    FAILED,
    LEFT,
    /** Nothing, so the session decides. */
    NONE
  }

  /** A node whose member is not alive. */
  private final class Orphan {
    final String member;
    final int rank;
    final Backoff backoff = Backoff.withFullJitter(RETRY_FIRST, RETRY_LONGEST, servers.random());
    Report report;
    long inspectAt;
    long version = -1; // of its node; negative until the node is read
    long removeAt;
    boolean denialLogged;

    Orphan(String member, Report report, int rank, long now) {
      this.member = member;
      this.report = report;
      this.rank = rank;
      this.inspectAt = now;
    }
  }

  private final ServerGroup servers;
  private final ReaperConfig config;
  private final String self;
  private final BooleanSupplier gossipIsCurrent;
  private final MassFailureGuard guard = new MassFailureGuard();

  private final Map<String, ClusterMember> members = new TreeMap<>();
  private final Map<String, Orphan> orphans = new TreeMap<>();
  private long sweptAt;
  private long inspectedAt;
  private int marked;
  private int removed;

  public ReaperLoop(
      ServerGroup servers,
      ReaperConfig config,
      String self,
      List<ClusterMember> members,
      BooleanSupplier gossipIsCurrent,
      long nowNanos) {
    this.servers = servers;
    this.config = config;
    this.self = self;
    this.gossipIsCurrent = gossipIsCurrent;
    this.sweptAt = nowNanos; // the first interval leaves time to join the cluster
    this.inspectedAt = nowNanos - INSPECTION_GAP;
    members.forEach(member -> this.members.put(member.name(), member));
  }

  public int marked() {
    return marked;
  }

  public int removed() {
    return removed;
  }

  public void onEvent(long now, ClusterMember member) {
    ClusterMember before = members.put(member.name(), member);
    if (before != null && before.status() == member.status()) {
      return;
    }
    switch (member.status()) {
      case ALIVE -> {
        guard.onReturn(member.name());
        orphans.remove(member.name());
      }
      case FAILED -> {
        guard.onDeath(now, member.name());
        onGone(now, member.name(), Report.FAILED);
      }
      case LEFT -> onGone(now, member.name(), Report.LEFT); // its deregistration may have failed
      case REAPED -> members.remove(member.name());
    }
  }

  private void onGone(long now, String member, Report report) {
    int rank = rank(member);
    if (rank < RANKS && !member.equals(self) && orphans.size() < ORPHANS_MAX) {
      orphans.put(member, new Orphan(member, report, rank, now));
    }
  }

  /** This member's place among those that may write to Consul. */
  private int rank(String subject) {
    return RendezvousRank.of(
        self, subject, members.keySet().stream().filter(this::maintainsItsNode).toList());
  }

  private boolean maintainsItsNode(String name) {
    ClusterMember member = members.get(name);
    return member != null
        && member.status() == Status.ALIVE
        && member.hasAccessTo(config.datacenter());
  }

  /** Runs at most one inspection, so that events are seen in between. Returns the next deadline. */
  public long tick(long now) {
    if (now - inspectedAt >= INSPECTION_GAP) {
      mostUrgent(now).ifPresent(orphan -> inspectOrRetry(now, orphan));
    }
    long turn = Math.min(rank(config.cluster()), SWEEP_RANK_MAX) + 1L;
    long sweepInterval = SWEEP_INTERVAL * turn * turn;
    if (now - sweptAt >= sweepInterval) {
      sweep(now);
    }
    long wait = sweptAt + sweepInterval - now;
    for (Orphan orphan : orphans.values()) {
      wait = Math.min(wait, Math.max(orphan.inspectAt - now, INSPECTION_GAP));
    }
    return now + wait;
  }

  /** A member that has just failed does not wait for the findings of a sweep. */
  private Optional<Orphan> mostUrgent(long now) {
    return orphans.values().stream()
        .filter(orphan -> now - orphan.inspectAt >= 0)
        .min(
            Comparator.<Orphan, Report>comparing(orphan -> orphan.report)
                .thenComparingLong(orphan -> orphan.inspectAt - now));
  }

  private void sweep(long now) {
    sweptAt = now;
    try {
      for (String member : PeerRecord.listMembers(servers, config)) {
        Orphan known = orphans.get(member);
        if (known != null) { // its node may have changed while it waits for its removal
          known.inspectAt = now + Math.min(known.inspectAt - now, SWEEP_INTERVAL / 2);
        } else if (!member.equals(self)
            && !maintainsItsNode(member)
            && orphans.size() < ORPHANS_MAX) {
          orphans.put(member, new Orphan(member, Report.NONE, 0, now));
        }
      }
    } catch (ConsulException e) {
      log.debug("could not list the nodes in Consul; retrying later: {}", e.getMessage());
    }
  }

  private void inspectOrRetry(long now, Orphan orphan) {
    inspectedAt = now;
    try {
      inspect(now, orphan);
      orphan.backoff.reset();
    } catch (ConsulException e) {
      boolean denied = e.kind() == Kind.DENIED;
      orphan.inspectAt = now + (denied ? SWEEP_INTERVAL : orphan.backoff.nextNanos());
      if (denied && !orphan.denialLogged) {
        orphan.denialLogged = true;
        log.warn(
            "could not reconcile the node of {}, which is not an alive member; retrying. The token"
                + " needs node_prefix \"{}-\" { policy = \"write\" } and session_prefix \"{}-\" {"
                + " policy = \"read\" }: {}",
            orphan.member,
            config.prefix(),
            config.prefix(),
            e.getMessage());
      } else {
        log.debug("could not reconcile the node of {}: {}", orphan.member, e.getMessage());
      }
    }
  }

  private void inspect(long now, Orphan orphan) throws ConsulException {
    if (orphan.report == Report.FAILED && guard.isTripped(now, alive())) {
      log.info(
          "too many members failed at once, so the fault may be local; marking {} critical in"
              + " Consul only if its session ends",
          orphan.member);
      orphan.report = Report.NONE;
    }
    if (orphan.report == Report.NONE && PeerRecord.hasSession(servers, config, orphan.member)) {
      orphans.remove(orphan.member); // the next sweep finds it again
      return;
    }
    PeerRecord record = PeerRecord.read(servers, config, orphan.member);
    if (record == null) {
      orphans.remove(orphan.member);
    } else if (record.version() != orphan.version) {
      onRegistration(now, orphan, record.version());
    } else if (mayBeFalseFailure(orphan)) {
      orphan.inspectAt = now + 3 * SECOND;
    } else if (!record.isCritical()) {
      record.turnCritical(servers);
      marked++;
      log.info("{} is not an alive member; marked its services critical in Consul", orphan.member);
      orphan.inspectAt = orphan.removeAt;
    } else if (now - orphan.removeAt >= 0) {
      record.remove(servers);
      removed++;
      log.info("removed the node of {} from Consul", orphan.member);
      orphans.remove(orphan.member);
    } else {
      orphan.inspectAt = orphan.removeAt;
    }
  }

  /** While its own view is not current, this member may be the one that was cut off. */
  private boolean mayBeFalseFailure(Orphan orphan) throws ConsulException {
    return orphan.report == Report.FAILED
        && !gossipIsCurrent.getAsBoolean()
        && PeerRecord.hasSession(servers, config, orphan.member);
  }

  /** Nothing is written at first sight: the member may refute, or be about to open its session. */
  private void onRegistration(long now, Orphan orphan, long version) {
    if (orphan.version >= 0) {
      orphan.report = Report.NONE; // the process has registered since, so it was running
    }
    orphan.version = version;
    orphan.inspectAt = now + SECOND + 3 * SECOND * orphan.rank + servers.random().nextLong(SECOND);
    long after = config.reapAfter().toNanos();
    long kept = after * 3 / 4 + servers.random().nextLong(after / 2 + 1) + MINUTE * orphan.rank;
    orphan.removeAt = orphan.report == Report.LEFT ? now : now + kept;
  }

  private int alive() {
    return (int) members.values().stream().filter(m -> m.status() == Status.ALIVE).count();
  }

  /**
   * Distrusts gossip when many members fail at once (Eureka: self-preservation). It is then more
   * likely that this member is partitioned than that its peers are dead. Not thread-safe.
   */
  private static final class MassFailureGuard {
    private static final long WINDOW_NANOS = Duration.ofSeconds(60).toNanos();
    private static final int DEATHS_MIN = 2;
    private static final int DEATHS_PERCENT = 30;
    private static final int REMEMBERED_MAX = 10_000;

    private final Map<String, Long> deaths = new LinkedHashMap<>(); // the oldest first

    void onDeath(long nowNanos, String member) {
      deaths.put(member, nowNanos);
      if (deaths.size() > REMEMBERED_MAX) {
        deaths.remove(deaths.keySet().iterator().next());
      }
    }

    /** A member that crashes repeatedly is one failure. */
    void onReturn(String member) {
      deaths.remove(member);
    }

    /**
     * Whether too many members have failed.
     *
     * @param alive the number of alive members; failures older than a minute do not count
     */
    boolean isTripped(long nowNanos, int alive) {
      deaths.values().removeIf(diedAt -> nowNanos - diedAt > WINDOW_NANOS);
      int known = alive + deaths.size();
      int tolerated = Math.max(DEATHS_MIN, known * DEATHS_PERCENT / 100);
      return deaths.size() > tolerated || alive * 2 < known;
    }
  }
}
