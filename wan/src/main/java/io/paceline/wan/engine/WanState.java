package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.validation.DisplayText;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.LinkConfig;
import io.paceline.wan.engine.WanMessage.PoolState;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The state that all parts of an engine share, and the log of their problems. */
final class WanState {
  private static final int PROBLEMS_MAX = 32;
  private static final long PROBLEM_NANOS = TimeUnit.MINUTES.toNanos(1);

  final WanConfig config;
  final WanOutbox out;
  final RandomGenerator random;

  /** The open links to gateways, of this and of other datacenters. */
  final Set<Link> gatewayLinks = new LinkedHashSet<>();

  /** The open links from members that import through this gateway. */
  final Set<Link> memberLinks = new LinkedHashSet<>();

  /** The time of the current input. */
  long nowNanos;

  LanPool pool;
  FailoverPolicy policy;

  /** The configuration that the local member announces for its pool. */
  LinkConfig linkConfig;

  /** See {@link WanMessage.PoolInfo#id}. */
  long poolId;

  /** See {@link PoolState#joinTargets}. The map is replaced, and never modified. */
  Map<HostAndPort, String> joinTargets;

  /** Whether the local member is a candidate, and has had its catalog for long enough. */
  boolean ready;

  /** Whether the local member is ready, and elected or needed as a {@link Standby}. */
  boolean serving;

  /** Whether the local member has just started, and may not have found its pool yet. */
  boolean alone;

  /**
   * Whether the local member has learned which datacenters are linked. Once true, it stays true.
   */
  boolean knowsDatacenters;

  /** The names that each datacenter was last known to export, also in an earlier run. */
  Map<String, Set<String>> storedDirectories;

  /** How often a limit has kept something from being imported or exported. */
  long limitsReached;

  private record Problem(long loggedNanos, long seenNanos) {}

  private final Map<String, Problem> problems = new LinkedHashMap<>();
  private final long startedMillis;

  WanState(
      WanConfig config, LanPool pool, WanMemory memory, RandomGenerator random, WanOutbox out) {
    this.config = config;
    this.pool = pool;
    this.random = random;
    this.out = out;
    this.policy = FailoverPolicy.DEFAULT.overriddenBy(config);
    this.poolId = memory.poolState.poolId();
    this.linkConfig =
        new LinkConfig(memory.poolState.configVersion(), List.of(JoinGraph.UNRESOLVED), List.of());
    this.joinTargets = memory.poolState.joinTargets();
    this.storedDirectories = memory.directories;
    this.startedMillis = memory.restoredMillis;
  }

  PoolState poolState() {
    Map<HostAndPort, String> shared = new LinkedHashMap<>();
    joinTargets.entrySet().stream()
        .limit(WanLimits.SHARED_JOINS)
        .forEach(each -> shared.put(each.getKey(), each.getValue()));
    return new PoolState(poolId, linkConfig.version(), shared);
  }

  /**
   * Gives the configuration a new version if the local member is a gateway. The version is a
   * Lamport clock that the pool shares. It is at least the gateway's start time, so it also rises
   * if the pool has lost all its data.
   */
  void raiseConfigVersion() {
    if (serving) {
      linkConfig = linkConfig.withVersionAtLeast(Math.max(linkConfig.version() + 1, startedMillis));
    }
  }

  long since(long thenNanos) {
    return nowNanos - thenNanos;
  }

  /**
   * Logs a problem at most once a minute, and lists it until a minute after its last occurrence.
   */
  void problem(String text) {
    String line = DisplayText.line(text);
    Problem last = problems.get(line);
    if (last != null && since(last.loggedNanos()) <= PROBLEM_NANOS) {
      problems.put(line, new Problem(last.loggedNanos(), nowNanos));
    } else if (last != null || problems().size() < PROBLEMS_MAX) {
      problems.put(line, new Problem(nowNanos, nowNanos));
      out.warn(line);
    }
  }

  /** Counts and logs that a limit is reached. */
  void limitReached(String text) {
    limitsReached++;
    problem(text);
  }

  List<String> problems() {
    problems.values().removeIf(problem -> since(problem.seenNanos()) > PROBLEM_NANOS);
    return List.copyOf(problems.keySet());
  }
}
