package io.paceline.faults;

import static java.util.stream.Collectors.joining;

import io.paceline.faults.check.Bounds;
import io.paceline.faults.check.CrashIsHidden;
import io.paceline.faults.check.Findings;
import io.paceline.faults.check.GroundTruth;
import io.paceline.faults.check.NoResourceLeaks;
import io.paceline.faults.check.Timeline;
import io.paceline.faults.check.Verdict;
import io.paceline.faults.check.ViewsConverge;
import io.paceline.faults.check.WorkSubsides;
import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Failed;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.testbed.Background;
import io.paceline.faults.testbed.Mode;
import io.paceline.faults.testbed.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs one test: starts the testbed, injects faults, waits for recovery and checks the history. */
@Command(
    name = "tests/faults/run",
    description =
        "Runs two independent clusters under pairs of random faults, and checks"
            + " docs/specification.md.",
    sortOptions = false)
public final class FaultInjection implements Callable<Integer> {
  private static final Duration POLL = Duration.ofSeconds(1);

  /**
   * How long to wait before checking an answer. The delay is needed because CPU starvation is only
   * recorded a few seconds after it occurs.
   */
  private static final Duration JUDGING_DELAY = Duration.ofSeconds(5);

  /**
   * The minimum time to keep running after the last fault. It lets every client query twice after
   * guarantee 6's recovery deadline has passed.
   */
  private static final long MIN_RECOVERY_MILLIS = Bounds.RECOVERY_MILLIS + 5_000;

  /** The startup timeout. It is generous because six JVMs start at once on a possibly busy host. */
  private static final long SETTLE_TIMEOUT_MILLIS = 480_000;

  /**
   * The maximum time to wait for resource usage to settle. It allows for thread pools, which keep
   * idle threads for a minute.
   */
  private static final long RESOURCE_SETTLE_TIMEOUT_MILLIS = 75_000;

  /** The maximum time to wait for a minute in which the machine starves no process of CPU. */
  private static final long MAX_TRAFFIC_MILLIS = 180_000;

  private static final int MAX_LONE_CRASHES = 3;
  private static final int TIMELINES_PRINTED = 5;

  @Option(
      names = "--seed",
      description = "decides the faults and the modes (default: a random one)")
  private long seed = new SplittableRandom().nextLong(1_000_000);

  @Option(
      names = "--seconds",
      description =
          "begin rounds of faults for this long, and until each of --faults has had its turn")
  private int seconds;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "FAULT",
      description = "some of ${COMPLETION-CANDIDATES} (default: all)")
  private Set<Fault> faults = EnumSet.noneOf(Fault.class);

  @Option(
      names = "--modes",
      split = ",",
      paramLabel = "MODE",
      description = "some of ${COMPLETION-CANDIDATES} (default: those of the seed)")
  private Set<Mode> modes = EnumSet.noneOf(Mode.class);

  @Option(names = "--fail-fast", description = "end the run at the first violation")
  private boolean failFast;

  @Option(names = "--jar", description = "the build to test (default: ${DEFAULT-VALUE})")
  private Path jar = Path.of("sidecar/target/paceline.jar");

  @Option(names = "--output", description = "for history and logs (default: ${DEFAULT-VALUE})")
  private Path output = Path.of("tests/faults/target/runs");

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "print this text")
  boolean help;

  private final Instant start = Instant.now();
  private final Recorder recorder = new Recorder();
  private final Coverage coverage = new Coverage();

  private FaultInjection() {}

  public static void main(String[] arguments) {
    System.exit(run(arguments));
  }

  /** Runs the test and returns the exit code, which is 0 if every guarantee held. */
  static int run(String... arguments) {
    return new CommandLine(new FaultInjection()).execute(arguments);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (modes.isEmpty()) {
      modes = Mode.of(seed);
    }
    Plan plan = new Plan(seed, faults, modes);
    Path directory =
        Files.createTempDirectory(Files.createDirectories(output), "seed-" + seed + "-")
            .toRealPath();
    System.out.println(replay() + "\nbegan at " + start + "; logs are in " + directory);
    // Copy the jar, because a concurrent build would replace it under the running JVMs.
    Path copy = Files.copy(jar, directory.resolve("paceline.jar"));
    try (Testbed testbed = new Testbed(copy, modes, directory, recorder)) {
      Runtime.getRuntime().addShutdownHook(new Thread(testbed::close));
      exercise(testbed, plan);
    } catch (IOException e) {
      recorder.add(new Failed(recorder.nowMillis(), "the run", e.toString()));
    } finally {
      Files.delete(copy);
    }
    return report(directory, plan) ? 0 : 1;
  }

  private void exercise(Testbed testbed, Plan plan) throws IOException, InterruptedException {
    testbed.start();
    Background clients = new Background();
    try {
      testbed.watchForStarvation(clients);
      testbed.startClients(clients);
      settle();
      testbed.recordResources();
      enter(Phase.Kind.SETTLED);
      testbed.recordTraffic(clients);
      disturb(testbed, plan);
      if (!hasFailedFast()) {
        enter(Phase.Kind.HEALED);
        awaitEqualViews();
        awaitResources(testbed);
        awaitTraffic();
      }
    } finally {
      clients.stop();
    }
  }

  private void disturb(Testbed testbed, Plan plan) throws IOException, InterruptedException {
    Background disturbances = new Background();
    testbed.startChurn(disturbances, new SplittableRandom(seed));
    Nemesis nemesis = new Nemesis(testbed, recorder, coverage, disturbances);
    long endMillis = recorder.nowMillis() + seconds * 1000L;
    boolean needsEachFault = seconds == 0 || !faults.isEmpty();
    disturbances.repeat(
        "the nemesis",
        Duration.ZERO,
        () -> {
          nemesis.play(plan.next());
          if (recorder.nowMillis() >= endMillis && (!needsEachFault || plan.hasUsedEachFault())) {
            if (plan.faults().contains(Fault.CRASH)) {
              crashUntilChecked(nemesis, plan);
            }
            disturbances.cancel();
          }
        });
    while (disturbances.sleep(JUDGING_DELAY)) {
      if (hasFailedFast()) {
        disturbances.cancel();
      }
    }
    disturbances.stop();
  }

  /**
   * Adds crashes until the crash detection bound has applied to one. A short run may have had no
   * crash, and a moment of CPU starvation exempts any crash in the next 30 s.
   */
  private void crashUntilChecked(Nemesis nemesis, Plan plan) {
    for (int i = 0;
        i < MAX_LONE_CRASHES && new CrashIsHidden().check(truth()).checked() == 0;
        i++) {
      nemesis.play(plan.loneCrash());
    }
  }

  private boolean hasFailedFast() {
    return failFast
        && Verdict.of(recorder.history())
            .isViolatedBefore(recorder.nowMillis() - JUDGING_DELAY.toMillis());
  }

  private void settle() throws IOException, InterruptedException {
    Findings findings = awaitViews(recorder.nowMillis(), new ViewsConverge()::checkSettled);
    if (!findings.hold()) {
      Stream<String> wrong =
          findings.violations().stream()
              .map(one -> one.evidence().describe() + "; " + one.expected());
      throw new IOException(
          Stream.concat(wrong, findings.gaps().stream())
              .collect(joining("\n    ", "the views differ before any fault:\n    ", "")));
    }
  }

  private void awaitEqualViews() throws InterruptedException {
    long healedMillis = recorder.nowMillis();
    Thread.sleep(MIN_RECOVERY_MILLIS);
    awaitViews(healedMillis, new ViewsConverge()::check);
  }

  /** Waits until the views converge or the deadline passes. Pauses extend the deadline. */
  private Findings awaitViews(long fromMillis, Function<GroundTruth, Findings> check)
      throws InterruptedException {
    while (true) {
      Thread.sleep(POLL.toMillis());
      GroundTruth truth = truth();
      Findings findings = check.apply(truth);
      long endMillis =
          Math.min(fromMillis + SETTLE_TIMEOUT_MILLIS, ViewsConverge.deadline(truth, fromMillis));
      if (findings.hold() || recorder.nowMillis() > endMillis) {
        return findings;
      }
    }
  }

  private void awaitResources(Testbed testbed) throws IOException, InterruptedException {
    long endMillis = recorder.nowMillis() + RESOURCE_SETTLE_TIMEOUT_MILLIS;
    testbed.recordResources();
    while (!new NoResourceLeaks().check(truth()).hold() && recorder.nowMillis() < endMillis) {
      Thread.sleep(POLL.multipliedBy(10).toMillis());
      testbed.recordResources();
    }
  }

  /** Waits until every member's traffic has been measured a minute after the last outage. */
  private void awaitTraffic() throws InterruptedException {
    long endMillis = recorder.nowMillis() + MAX_TRAFFIC_MILLIS;
    while (!new WorkSubsides().check(truth()).gaps().isEmpty()
        && recorder.nowMillis() < endMillis) {
      Thread.sleep(POLL.multipliedBy(5).toMillis());
    }
  }

  private GroundTruth truth() {
    return new GroundTruth(recorder.history());
  }

  private void enter(Phase.Kind kind) {
    Phase phase = new Phase(recorder.nowMillis(), kind);
    recorder.add(phase);
    System.out.println(Timeline.line(phase));
  }

  private boolean report(Path directory, Plan plan) throws IOException {
    List<Fact> history = recorder.history();
    Files.write(directory.resolve("history.txt"), history.stream().map(Timeline::line).toList());
    Verdict verdict = Verdict.of(history);
    List<String> timelines = verdict.timelines();
    Path violations = Files.write(directory.resolve("violations.txt"), timelines);
    timelines.stream().limit(TIMELINES_PRINTED).forEach(System.out::println);
    if (timelines.size() > TIMELINES_PRINTED) {
      System.out.println("all " + timelines.size() + " timelines are in " + violations);
    }
    System.out.print(coverage.describe(plan.faults()));
    System.out.print(verdict.summary());
    System.out.println(verdict.passed() ? "PASSED" : "FAILED; replay: " + replay());
    return verdict.passed();
  }

  private String replay() {
    return "tests/faults/run --seed=%s --modes=%s%s%s"
        .formatted(
            seed,
            names(modes),
            seconds == 0 ? "" : " --seconds=" + seconds,
            faults.isEmpty() ? "" : " --faults=" + names(faults));
  }

  private static String names(Set<? extends Enum<?>> values) {
    return values.stream().map(Object::toString).sorted().collect(joining(","));
  }
}
