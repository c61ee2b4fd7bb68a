package io.paceline.gossip.wan.engine;

import io.paceline.gossip.wan.WanConfig;
import io.paceline.validation.DisplayText;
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

  /** See {@link WanMessage.PoolInfo#joined}. */
  List<String> joined = List.of(JoinGraph.UNRESOLVED);

  /** See {@link WanMessage.PoolInfo#id}. */
  long poolId;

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

  /** The names that each linked datacenter was last known to export, also in an earlier run. */
  Map<String, Set<String>> storedDirectories = Map.of();

  /** How often a limit has kept something from being imported or exported. */
  long limitsReached;

  private record Problem(long loggedNanos, long seenNanos) {}

  private final Map<String, Problem> problems = new LinkedHashMap<>();

  WanState(WanConfig config, LanPool pool, RandomGenerator random, WanOutbox out) {
    this.config = config;
    this.pool = pool;
    this.random = random;
    this.out = out;
    this.policy = FailoverPolicy.DEFAULT.overriddenBy(config);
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
