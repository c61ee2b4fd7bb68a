package io.paceline.consul.reap;

import io.paceline.consul.client.Backoff;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.config.ReaperConfig;
import io.paceline.consul.status.ClusterMember;
import io.paceline.consul.status.ClusterMember.Status;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import io.paceline.hash.RendezvousRank;
import io.paceline.ratelimit.TokenBucket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of a reaper. Time is a parameter, requests block, one thread owns it.
 *
 * <p>Each death is a case with three steps. The record is read at once, to remember the incarnation
 * of the registration that is to be turned critical: a member that returns registers with a higher
 * one, which is not touched. After {@code 1 s + 3 s · rank} the record is read again, from the
 * leader, and turned critical by compare-and-set; the next member in rank finds it done. After
 * {@code reapAfter} the node is removed, by compare-and-set again.
 *
 * <p>A member that was declared dead and came back twice within 5 minutes has a bad connection to
 * its peers, or crashes repeatedly: for 10 minutes its session alone decides.
 */
public final class ReaperLoop {
  private static final Logger log = LoggerFactory.getLogger(ReaperLoop.class);

  private static final int RANKS = 5;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long MINUTE = 60 * SECOND;
  private static final int CASES_MAX = 10_000;
  private static final int RETURNS_MAX = 2;

  /** Short, because the leader may have failed with the member and an election takes seconds. */
  private static final Duration RETRY_FIRST = Duration.ofSeconds(1);

  private static final Duration RETRY_LONGEST = Duration.ofSeconds(10);

  private enum Step {
    REMEMBER,
    TURN_CRITICAL,
    REMOVE
  }

  /** A dead member, and what to do next about it. */
  private static final class Case {
    final String member;
    final long diedAt;
    final int rank;
    final Backoff backoff;
    Step step = Step.REMEMBER;
    long at;
    long incarnation;

    Case(String member, long diedAt, int rank, RandomGenerator random) {
      this.member = member;
      this.diedAt = diedAt;
      this.rank = rank;
      this.backoff = new Backoff(RETRY_FIRST, RETRY_LONGEST, random);
      this.at = diedAt;
    }
  }

  /** How often a member that was declared dead came back. */
  private record Returns(int count, long since) {}

  private final ServerGroup servers;
  private final ReaperConfig config;
  private final String self;
  private final MassFailureGuard guard = new MassFailureGuard();
  private final TokenBucket marks;
  private final TokenBucket removals;

  private final Map<String, ClusterMember> members = new TreeMap<>();
  private final Map<String, Case> cases = new TreeMap<>();
  private final Map<String, Returns> returns = new TreeMap<>();
  private int marked;
  private int removed;

  public ReaperLoop(
      ServerGroup servers, ReaperConfig config, String self, List<ClusterMember> members) {
    this.servers = servers;
    this.config = config;
    this.self = self;
    this.marks = new TokenBucket(10, 10);
    this.removals = new TokenBucket(2, 2);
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
    boolean wasFailed = before != null && before.status() == Status.FAILED;
    switch (member.status()) {
      case ALIVE -> {
        if (wasFailed) {
          onReturn(now, member.name());
        }
      }
      case FAILED -> {
        if (!wasFailed) {
          onDeath(now, member.name());
        }
      }
      case LEFT -> cases.remove(member.name()); // it removes its node itself
      case REAPED -> members.remove(member.name()); // its node still has to be removed
    }
  }

  private void onDeath(long now, String member) {
    guard.onDeath(now);
    int rank = RendezvousRank.of(self, member, candidates(member));
    if (rank >= RANKS || member.equals(self) || isMuted(now, member)) {
      return;
    }
    if (cases.size() < CASES_MAX) {
      cases.put(member, new Case(member, now, rank, servers.random()));
    }
  }

  /**
   * Counted by every member, not only the one that acted: else the next in rank would take over.
   */
  private void onReturn(long now, String member) {
    cases.remove(member);
    Returns before = returns.get(member);
    int recent = before != null && now - before.since() < 5 * MINUTE ? before.count() : 0;
    returns.put(member, new Returns(recent + 1, now));
  }

  private boolean isMuted(long now, String member) {
    returns.values().removeIf(entry -> now - entry.since() > 10 * MINUTE);
    Returns entry = returns.get(member);
    return entry != null && entry.count() >= RETURNS_MAX;
  }

  /** The alive members whose tag says that they may write to Consul. */
  private List<String> candidates(String dead) {
    List<String> candidates = new ArrayList<>();
    for (ClusterMember member : members.values()) {
      boolean access = member.hasAccessTo(config.datacenter());
      if (member.status() == Status.ALIVE && access && !member.name().equals(dead)) {
        candidates.add(member.name());
      }
    }
    return candidates;
  }

  /** Runs the due tasks and returns the next deadline. */
  public long tick(long now) {
    for (Case open : List.copyOf(cases.values())) {
      if (now - open.at >= 0) {
        tryStep(now, open);
      }
    }
    long next = now + MINUTE;
    for (Case open : cases.values()) {
      next = open.at - next < 0 ? open.at : next;
    }
    return next;
  }

  private void tryStep(long now, Case open) {
    if (open.step != Step.REMEMBER && isHeld(now, open)) {
      return;
    }
    try {
      step(now, open);
    } catch (ConsulException e) {
      log.debug("could not update the node of failed member {}: {}", open.member, e.getMessage());
      open.at = now + open.backoff.nextNanos();
      if (e.kind() == Kind.DENIED) { // the next in rank may have a better token
        cases.remove(open.member);
        log.warn(
            "could not update the node of failed member {}; giving up: {}",
            open.member,
            e.getMessage());
      }
    }
  }

  /** Whether this step has to wait, for the guard or for the rate. */
  private boolean isHeld(long now, Case open) {
    int alive = (int) members.values().stream().filter(m -> m.status() == Status.ALIVE).count();
    if (guard.isTripped(now, alive)) {
      log.info("too many members failed at once; not marking {} critical yet", open.member);
      open.at = now + 10 * SECOND;
      return true;
    }
    TokenBucket rate = open.step == Step.REMOVE ? removals : marks;
    if (!rate.tryTake(now)) {
      open.at = now + SECOND / 4;
      return true;
    }
    return false;
  }

  private void step(long now, Case open) throws ConsulException {
    ReadConsistency consistency =
        open.step == Step.REMEMBER ? ReadConsistency.DEFAULT : ReadConsistency.CONSISTENT;
    PeerRecord record = PeerRecord.read(servers, config, open.member, consistency);
    boolean other = record != null && record.incarnation() != open.incarnation;
    if (record == null || (open.step != Step.REMEMBER && other)) {
      cases.remove(open.member); // gone, or back
      return;
    }
    switch (open.step) {
      case REMEMBER -> remember(open, record);
      case TURN_CRITICAL -> turnCritical(now, open, record);
      case REMOVE -> remove(open, record);
    }
  }

  private void remember(Case open, PeerRecord record) {
    open.incarnation = record.incarnation();
    open.step = Step.TURN_CRITICAL;
    open.at = open.diedAt + SECOND + 3 * SECOND * open.rank + servers.random().nextLong(SECOND);
  }

  private void turnCritical(long now, Case open, PeerRecord record) throws ConsulException {
    if (!record.isCritical()) {
      record.turnCritical(servers);
      marked++;
      log.info("{} was declared dead; marked its services critical", open.member);
    }
    open.step = Step.REMOVE;
    long after = config.reapAfter().toNanos();
    long jitter = after * 3 / 4 + servers.random().nextLong(after / 2 + 1);
    open.at = now + jitter + MINUTE * open.rank;
  }

  private void remove(Case open, PeerRecord record) throws ConsulException {
    cases.remove(open.member);
    if (record.isCritical()) {
      try {
        record.remove(servers);
        removed++;
        log.info("removed the node of failed member {} from Consul", open.member);
      } catch (ConsulException e) {
        if (e.kind() != Kind.CONFLICT) { // a peer has removed it, or the member is back
          cases.put(open.member, open);
          throw e;
        }
      }
    }
  }

  /**
   * Suspends reaping when many members fail at once (Eureka: self-preservation). It is then more
   * likely that this member is partitioned than that its peers are dead. Not thread-safe.
   */
  private static final class MassFailureGuard {
    private static final long WINDOW_NANOS = Duration.ofSeconds(60).toNanos();
    private static final int DEATHS_MIN = 2;
    private static final int DEATHS_PERCENT = 30;
    private static final int REMEMBERED_MAX = 10_000;

    private final ArrayDeque<Long> deaths = new ArrayDeque<>();

    void onDeath(long nowNanos) {
      deaths.addLast(nowNanos);
      if (deaths.size() > REMEMBERED_MAX) {
        deaths.removeFirst();
      }
    }

    /**
     * Whether reaping is suspended.
     *
     * @param alive the number of alive members; failures older than a minute do not count
     */
    boolean isTripped(long nowNanos, int alive) {
      while (!deaths.isEmpty() && nowNanos - deaths.getFirst() > WINDOW_NANOS) {
        deaths.removeFirst();
      }
      int known = alive + deaths.size();
      int tolerated = Math.max(DEATHS_MIN, known * DEATHS_PERCENT / 100);
      return deaths.size() > tolerated || alive * 2 < known;
    }
  }
}
