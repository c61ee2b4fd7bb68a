package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.Contestant.CONSUL;
import static io.paceline.benchmarks.calls.Contestant.CONSUL_TUNED;
import static io.paceline.benchmarks.calls.Contestant.EUREKA;
import static io.paceline.benchmarks.calls.Contestant.EUREKA_TUNED;
import static io.paceline.benchmarks.calls.Contestant.HAPROXY;
import static io.paceline.benchmarks.calls.Contestant.HAPROXY_NO_KEEP_ALIVE;
import static io.paceline.benchmarks.calls.Contestant.HAPROXY_TUNED;
import static io.paceline.benchmarks.calls.Contestant.HAZELCAST;
import static io.paceline.benchmarks.calls.Contestant.JGROUPS;
import static io.paceline.benchmarks.calls.Contestant.PACELINE;
import static io.paceline.benchmarks.calls.Contestant.PACELINE_NO_KEEP_ALIVE;
import static io.paceline.benchmarks.calls.Contestant.SERF;

import io.paceline.benchmarks.calls.OrdersDeployment.Stack;
import io.paceline.benchmarks.calls.PacelineCrashes.Victim;
import io.paceline.testing.RoutedNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command: runs each trial for each of its systems, and prints the tables. */
@Command(name = "tools/calls-benchmark/run", showDefaultValues = true, sortOptions = false)
public final class CallsBenchmark implements Callable<Integer> {
  /** A trial, and the systems that take part in it. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of
  enum Trial {
    CRASH(PACELINE, HAZELCAST, JGROUPS, SERF),
    AGENT(PACELINE),
    FAULTS(
        PACELINE,
        PACELINE_NO_KEEP_ALIVE,
        EUREKA,
        EUREKA_TUNED,
        CONSUL,
        CONSUL_TUNED,
        HAPROXY,
        HAPROXY_TUNED,
        HAPROXY_NO_KEEP_ALIVE),
    OVERLAP(PACELINE),
    BAD(PACELINE, CONSUL_TUNED, HAPROXY_NO_KEEP_ALIVE),
    ROLLING(PACELINE);

    private final List<Contestant> systems;

    Trial(Contestant... systems) {
      this.systems = List.of(systems);
    }
  }

  @Option(
      names = "--rows",
      split = ",",
      description = "crash, agent, faults, overlap, bad, rolling")
  Set<Trial> trials = EnumSet.allOf(Trial.class);

  @Option(
      names = "--systems",
      split = ",",
      description =
          "paceline, hazelcast, jgroups, serf, eureka, eureka_tuned, consul, consul_tuned,"
              + " haproxy, haproxy_tuned, haproxy_no_keep_alive, paceline_no_keep_alive")
  Set<Contestant> systems = EnumSet.allOf(Contestant.class);

  @Option(names = "--kills", description = "how many embedded members to kill")
  int kills = 200;

  @Option(names = "--agent-kills", description = "how many applications to kill behind an agent")
  int agentKills = 30;

  @Option(names = "--rival-kills", description = "how many members to kill in each other system")
  int rivalKills = 3;

  @Option(names = "--rounds", description = "rounds of seven faults for Paceline")
  int rounds = 3;

  @Option(names = "--rival-rounds", description = "rounds of seven faults for each other system")
  int rivalRounds = 1;

  @Option(names = "--faults", description = "that overlap")
  int overlappingFaults = 40;

  @Option(
      names = "--seed",
      description = "the random seed for the faults",
      showDefaultValue = CommandLine.Help.Visibility.NEVER)
  long seed = System.currentTimeMillis();

  @Option(names = "--restarts", description = "restarts in the rolling restart trial")
  int restarts = 24;

  @Option(
      names = "--rolling-rate",
      description = "requests per second per client in the rolling restart")
  int rollingRate = 2_000;

  @Option(names = "--help", usageHelp = true, hidden = true)
  boolean help;

  @Option(names = "--directory", hidden = true)
  Path directory = Path.of("");

  @Mixin Installation programs = new Installation();

  private final CallsReport report = new CallsReport();
  private final FaultReport faultReport = new FaultReport();

  private CallsBenchmark() {}

  /** Runs the benchmark. If a trial fails, prints the remaining results and exits with status 1. */
  public static void main(String[] args) {
    System.exit(
        new CommandLine(new CallsBenchmark())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(args));
  }

  @Override
  public Integer call() throws IOException {
    Path logs = Files.createTempDirectory(Files.createDirectories(directory), "");
    System.err.println("logs: " + logs + ", seed: " + seed);
    boolean complete = true;
    for (Trial trial : trials) {
      for (Contestant system : trial.systems) {
        if (systems.contains(system)) {
          complete &= attempt(trial, system, logs);
        }
      }
    }
    System.out.print(faultReport.tables() + report.table());
    return complete ? 0 : 1;
  }

  private boolean attempt(Trial trial, Contestant system, Path logs) throws IOException {
    String name = (trial + "-" + system).toLowerCase(Locale.ROOT);
    System.err.println(name + ": load " + Files.readString(Path.of("/proc/loadavg")).split(" ")[0]);
    long began = System.nanoTime();
    try (ProcessGroup group = new ProcessGroup(logs.resolve(name))) {
      switch (trial) {
        case CRASH -> crash(system, group);
        case AGENT -> agent(group);
        case FAULTS -> faults(system, group);
        case OVERLAP -> overlap(system, group);
        case BAD -> bad(system, group);
        case ROLLING -> rolling(group);
      }
      return true;
    } catch (Exception e) {
      System.err.println(name + " could not be completed: " + e);
      return false;
    } finally {
      System.err.println(
          name + ": " + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s");
    }
  }

  private void crash(Contestant system, ProcessGroup group) throws Exception {
    CrashTrial.Subject subject =
        switch (system) {
          case HAZELCAST ->
              AlternativeCrashes.library(group, programs.classPath("hazelcast"), "HazelcastMember");
          case JGROUPS ->
              AlternativeCrashes.library(group, programs.classPath("jgroups"), "JGroupsMember");
          case SERF -> AlternativeCrashes.serf(group, programs.serf);
          default -> new PacelineCrashes(group, programs.jar, Victim.EMBEDDED_MEMBER);
        };
    report.addRemovals(
        "a member", system, CrashTrial.run(subject, system == PACELINE ? kills : rivalKills));
  }

  private void agent(ProcessGroup group) throws Exception {
    var subject = new PacelineCrashes(group, programs.jar, Victim.APPLICATION_BEHIND_AGENT);
    report.addRemovals(
        "an application behind an agent", PACELINE, CrashTrial.run(subject, agentKills));
  }

  private void faults(Contestant system, ProcessGroup group) throws Exception {
    try (RoutedNetwork network = new RoutedNetwork()) {
      OrdersDeployment deployment =
          new OrdersDeployment(
              system, Stack.SPRING, FaultTrial.INSTANCES, network, group, programs);
      FaultTrial.Result result =
          new FaultTrial(deployment, network, seed).run(system == PACELINE ? rounds : rivalRounds);
      for (FaultTrial.Fault fault : result.faults()) {
        System.err.println(fault.kind().label() + " " + fault.ports());
        System.err.print(CallsReport.details(fault.calls()));
      }
      faultReport.add(system, result);
    }
  }

  private void overlap(Contestant system, ProcessGroup group) throws Exception {
    try (RoutedNetwork network = new RoutedNetwork()) {
      OrdersDeployment deployment =
          new OrdersDeployment(system, Stack.PLAIN, FaultTrial.INSTANCES, network, group, programs);
      OverlapTrial.Result result =
          new OverlapTrial(deployment, network, seed).run(overlappingFaults);
      System.err.print(CallsReport.details(result.calls()));
      faultReport.add(system, result);
    }
  }

  private void bad(Contestant system, ProcessGroup group) throws Exception {
    try (RoutedNetwork network = new RoutedNetwork()) {
      OrdersDeployment deployment =
          new OrdersDeployment(
              system, Stack.SPRING, BadInstanceTrial.INSTANCES, network, group, programs);
      faultReport.add(system, BadInstanceTrial.run(deployment));
    }
  }

  private void rolling(ProcessGroup group) throws Exception {
    RollingRestart.Result result = RollingRestart.start(group, programs, rollingRate).run(restarts);
    System.err.print(CallsReport.details(result.calls()));
    report.addRestarts(PACELINE, result);
  }
}
