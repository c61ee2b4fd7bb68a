package io.paceline.simulator.wan;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.engine.Command;
import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.NoFalseFailures;
import io.paceline.simulator.swarm.SeedRun;
import io.paceline.simulator.swarm.SwarmReport;
import io.paceline.wan.config.WanConfig;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed across several pools, with the same two phases as {@link
 * io.paceline.simulator.swarm.Swarm}. It injects WAN partitions, connection resets and crashes
 * (mostly of gateways, sometimes with data loss). Most runs also include one permanent {@link
 * Event}. Single-use.
 */
public final class WanSwarm implements SeedRun {
  private static final List<String> EXPORTED = List.of("web", "db", "queue");
  private static final List<String> SERVICES = List.of("web", "db", "queue", "private");
  private static final Duration STEP = Duration.ofSeconds(1);

  private static final Duration FIRST_LINKS = Duration.ofSeconds(15);

  /** The deadline for recovery after the repair, including convergence within each pool. */
  private static final Duration HEAL_BOUND = Duration.ofMinutes(2);

  /** How long the views must stay equal. Round-trip times are measured again during this period. */
  private static final Duration STABLE = Duration.ofSeconds(25);

  /** A permanent change that is never repaired. Removals always target the last datacenter. */
  private enum Event {
    NONE,
    /**
     * During the fault phase, the other pools' gateway candidates remove the last datacenter from
     * their lists, one at a time.
     */
    UNLINK,
    /** Links are limited to 1 Mbit/s with 2% packet loss. */
    POOR_LINKS,
    /** During the fault phase, a second pool tries to link under the first datacenter's name. */
    TWIN,
    /**
     * After the repair, the last datacenter's members leave, and the other datacenters remove it
     * from their lists.
     */
    SHUT_DOWN,
    /** After the repair, a firewall blocks the WAN traffic of one pool's elected gateways. */
    FIREWALL
  }

  /**
   * The settings generated from a seed.
   *
   * @param chain whether only neighbors are linked, so that other traffic must be relayed
   * @param crashes whether members crash; if not, no member may ever be suspected
   */
  private record Plan(
      boolean chain,
      boolean crashes,
      int candidates,
      Duration staleTime,
      int driftPpm,
      int faultEveryMillis,
      Event event) {
    static Plan draw(SeededRandom random) {
      boolean chain = random.nextInt(3) == 0;
      boolean crashes = random.nextInt(4) > 0;
      int candidates = random.nextInt(1, chain ? 3 : 5);
      Event event = Event.values()[random.nextInt(Event.values().length)];
      // TWIN needs a long stale time to keep the name reserved. FIREWALL needs a third candidate.
      boolean shortStaleTime = random.nextBoolean() && event != Event.TWIN;
      return new Plan(
          chain && event != Event.FIREWALL,
          crashes,
          event == Event.FIREWALL ? Math.max(3, candidates) : candidates,
          Duration.ofSeconds(shortStaleTime ? 10 : 600),
          random.nextInt(5_000),
          random.nextInt(500, 6_000),
          event);
    }
  }

  private final long seed;
  private final int datacenters;
  private final int nodes;
  private final Duration duration;
  private final SeededRandom random;
  private final Plan plan;
  private final Simulation simulation;
  private final Federation federation;
  private boolean healed;
  private int registrations;

  /**
   * Creates a run without starting it.
   *
   * @param nodes the number of nodes per datacenter, at least 2
   * @param duration how long faults are injected
   * @param trace receives one line per event, or null to disable tracing
   */
  public WanSwarm(
      long seed, int datacenters, int nodes, Duration duration, @Nullable Consumer<String> trace) {
    this.seed = seed;
    this.datacenters = datacenters;
    this.nodes = nodes;
    this.duration = duration;
    this.random = new SeededRandom(SeededRandom.mix(seed));
    this.plan = Plan.draw(random);
    this.simulation =
        new Simulation(
            random.nextLong(),
            SimulationOptions.lan().withClockDriftPpm(plan.driftPpm()).withTrace(trace));
    this.federation = new Federation(simulation);
  }

  @Override
  public String plan() {
    return plan.toString();
  }

  @Override
  public SwarmReport run() {
    Duration agreedAfter = Duration.ZERO;
    Throwable failure = null;
    try {
      agreedAfter = phases();
    } catch (InvariantViolation e) {
      failure = e;
    }
    return new SwarmReport(
        seed,
        datacenters,
        nodes,
        duration,
        plan.toString(),
        simulation.now(),
        agreedAfter,
        simulation.events(),
        simulation.traceHash(),
        failure);
  }

  private Duration phases() {
    EqualAfterHeal equal = new EqualAfterHeal(federation, EXPORTED);
    List<WanChecker> checkers =
        List.of(
            equal,
            new NothingReturns(federation, plan.staleTime()),
            new NoFalseNegatives(federation, EXPORTED),
            new StaysOut(federation),
            new LocalFirst(federation, EXPORTED));
    checkers.forEach(federation::watch);
    if (!plan.crashes()) {
      simulation.watch(new NoFalseFailures(simulation));
    }
    addPools();
    federation.members().forEach(federation::start);
    repeat(200, this::work);
    prepareEvent();
    repeat(plan.faultEveryMillis(), this::injectFault);
    simulation.run(duration);

    healed = true;
    federation.network.heal();
    federation.members().forEach(this::restart);
    Duration agreedAfter = agree(equal);
    if (eventAfterHeal()) {
      agree(equal);
    }
    checkers.forEach(WanChecker::onHealed);
    return agreedAfter;
  }

  private void prepareEvent() {
    Site last = federation.sites().get(datacenters - 1);
    switch (plan.event()) {
      case UNLINK -> unlist(last, duration);
      case POOR_LINKS -> federation.network.degrade(1_000_000, 0.02);
      case TWIN -> addTwin(last);
      default -> {}
    }
  }

  /**
   * Removes the last datacenter from the other pools' datacenter lists. Each gateway candidate is
   * reconfigured at a random time within the given period.
   */
  private void unlist(Site last, Duration period) {
    for (WanMember member : federation.members()) {
      if (member.config.isCandidate() && !last.has(member)) {
        simulation.schedule(
            Duration.ofMillis(random.nextLong(period.toMillis())),
            () -> {
              simulation.note("operator: removes " + last + " from the list of " + member);
              federation.exclude(last);
              federation.reconfigure(member, config -> config.datacenters(names(datacenters - 1)));
            });
      }
    }
  }

  private static List<String> names(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> "dc" + i).toList();
  }

  private void addTwin(Site target) {
    simulation.run(FIRST_LINKS);
    Site twin = new Site("dc1", 0);
    List<WanMember> pool = federation.addPool(twin, 2);
    federation.exclude(twin);
    for (WanMember member : pool) {
      member.config =
          WanConfig.builder()
              .join(List.of(federation.members(target).get(0).host))
              .datacenters(names(datacenters))
              .exports(EXPORTED)
              .build();
      federation.start(member);
    }
  }

  /** Applies the planned post-repair event, and returns whether there was one. */
  private boolean eventAfterHeal() {
    if (plan.event() == Event.SHUT_DOWN) {
      Site last = federation.sites().get(datacenters - 1);
      simulation.note("operator: shuts down " + last);
      federation.exclude(last);
      for (WanMember member : federation.members(last)) {
        federation.node(member).command(new Command.Leave());
      }
      unlist(last, FIRST_LINKS);
    } else if (plan.event() == Event.FIREWALL) {
      List<WanMember> elected =
          federation.members(any(federation.sites())).stream()
              .filter(member -> member.status().gateways().contains(member.name))
              .toList();
      simulation.note("network: cuts " + elected + " from all");
      federation.network.cut(elected::contains, member -> true);
    }
    return plan.event() == Event.SHUT_DOWN || plan.event() == Event.FIREWALL;
  }

  /**
   * Adds the pools, each of which joins the previous one. The distance doubles with each pool, so
   * that the nearest pool is unambiguous.
   */
  private void addPools() {
    List<String> join = List.of();
    for (int i = 0; i < datacenters; i++) {
      List<WanMember> pool = federation.addPool(new Site("dc" + (i + 1), 5 << i), nodes);
      List<WanMember> candidates = pool.subList(0, Math.min(nodes, plan.candidates()));
      for (WanMember member : pool) {
        WanConfig.Builder config =
            WanConfig.builder().imports(random.nextBoolean() ? SERVICES : List.of("*"));
        if (candidates.contains(member)) {
          config
              .candidate(true)
              .join(join)
              .joinOnly(plan.chain())
              .datacenters(names(datacenters))
              .exports(EXPORTED)
              .staleTime(plan.staleTime());
        }
        member.config = config.build();
      }
      join = candidates.stream().limit(plan.chain() ? 2 : 1).map(member -> member.host).toList();
    }
  }

  private Duration agree(EqualAfterHeal equal) {
    Duration elapsed = Duration.ZERO;
    Duration agreedAfter = Duration.ZERO;
    while (elapsed.minus(agreedAfter).compareTo(STABLE) < 0
        && agreedAfter.compareTo(HEAL_BOUND) < 0) {
      simulation.run(STEP);
      elapsed = elapsed.plus(STEP);
      agreedAfter = equal.difference().isPresent() ? elapsed : agreedAfter;
    }
    return agreedAfter;
  }

  private void repeat(int meanMillis, Runnable action) {
    simulation.schedule(
        Duration.ofMillis(random.nextInt(2 * meanMillis)),
        () -> {
          if (!healed) {
            action.run();
            repeat(meanMillis, action);
          }
        });
  }

  private void work() {
    VirtualNode node = any(simulation.nodes());
    if (!node.isUp()) {
      return;
    }
    ServiceInstance own = node.services().stream().findFirst().orElse(null);
    if (own == null) {
      node.command(
          new Command.Register(
              ServiceInstance.builder(any(SERVICES))
                  .port(0)
                  .id("i" + registrations++)
                  .node(node.name())
                  .build()));
      // The last node in each pool never deregisters, so its instance is long-lived.
    } else if (random.nextBoolean() || node.index() % nodes == nodes - 1) {
      node.command(new Command.Register(own.toBuilder().port(own.port() + 1).build()));
    } else {
      node.command(new Command.Deregister(own.id()));
    }
  }

  private void injectFault() {
    boolean anyMember = random.nextInt(5) == 0;
    WanMember victim =
        any(
            federation.members().stream()
                .filter(member -> anyMember || member.config.isCandidate())
                .toList());
    Site other = any(federation.sites());
    switch (random.nextInt(plan.crashes() ? 7 : 5)) {
      case 0 -> cut(victim.site + " from " + other, victim.site::has, other::has);
      case 1 -> cut(victim.site + " from all", victim.site::has, member -> true);
      case 2 -> cut(victim + " from all", victim::equals, member -> true);
      case 3, 4 -> {
        simulation.note("network: resets the streams of " + victim);
        federation.network.reset(victim::equals);
      }
      default -> {
        if (victim.isRunning()) {
          federation.crash(victim, random.nextBoolean());
          // Never wipe stored state in TWIN runs, because a pool with no stored state accepts
          // whichever pool claims a name first.
          if (random.nextInt(3) == 0 && plan.event() != Event.TWIN) {
            victim.stored = List.of();
          }
          later(() -> restart(victim));
        }
      }
    }
  }

  private void cut(String what, Predicate<WanMember> one, Predicate<WanMember> other) {
    simulation.note("network: cuts " + what);
    Runnable repair = federation.network.cut(one, other);
    later(
        () -> {
          simulation.note("network: no longer cuts " + what);
          repair.run();
        });
  }

  /**
   * Schedules a repair, usually after about one link timeout but sometimes after the stale time.
   */
  private void later(Runnable repair) {
    simulation.schedule(
        Duration.ofMillis(random.nextInt(random.nextInt(6) == 0 ? 90_000 : 10_000)), repair);
  }

  private void restart(WanMember member) {
    if (!member.isRunning() && !federation.node(member).hasLeft()) {
      federation.start(member);
    }
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
