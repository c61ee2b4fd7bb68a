package io.paceline.faults;

import static java.util.stream.Collectors.joining;

import io.paceline.faults.check.Bounds;
import io.paceline.faults.check.GroundTruth;
import io.paceline.faults.check.ResourcesReturn;
import io.paceline.faults.check.Timeline;
import io.paceline.faults.check.Verdict;
import io.paceline.faults.check.ViewsConverge;
import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Failed;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.testbed.Background;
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
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** One run: start, settle, inject faults, heal, and judge the history. */
@Command(
    name = "tools/faults/run",
    description =
        "Runs all features under random faults, and checks docs/explanation/guarantees.md.",
    sortOptions = false)
public final class FaultInjection implements Callable<Integer> {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration TICK = Duration.ofMillis(100);

  /** Not a guarantee: six JVMs start at once, perhaps on a busy machine. */
  private static final long SETTLE_MILLIS_MAX = 480_000;

  /** Pools keep an idle thread for a minute. */
  private static final long RESOURCES_MILLIS_MAX = 75_000;

  private static final int TIMELINES_PRINTED = 5;

  @Option(names = "--seed", description = "decides the faults (default: a random one)")
  private long seed = new SplittableRandom().nextLong(1_000_000);

  @Option(names = "--seconds", description = "of faults (default: ${DEFAULT-VALUE})")
  private int seconds = 120;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "FAULT",
      description = "some of ${COMPLETION-CANDIDATES} (default: all)")
  private Set<Fault> faults = EnumSet.allOf(Fault.class);

  @Option(names = "--jar", description = "the build to test (default: ${DEFAULT-VALUE})")
  private Path jar = Path.of("sidecar/target/paceline.jar");

  @Option(names = "--output", description = "for history and logs (default: ${DEFAULT-VALUE})")
  private Path output = Path.of("tools/faults/target/runs");

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "print this text")
  boolean help;

  private final Instant start = Instant.now();
  private final Recorder recorder = new Recorder();

  private FaultInjection() {}

  public static void main(String[] arguments) {
    System.exit(run(arguments));
  }

  /** Returns the exit code: 0 if every guarantee held. */
  static int run(String... arguments) {
    return new CommandLine(new FaultInjection()).execute(arguments);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path directory =
        Files.createTempDirectory(Files.createDirectories(output), "seed-" + seed + "-")
            .toRealPath();
    System.out.println(replay() + "\nbegan at " + start + "; logs are in " + directory);
    // A copy, because a build during the run would replace the file under the running JVMs.
    Path copy = Files.copy(jar, directory.resolve("paceline.jar"));
    try (Testbed testbed = new Testbed(copy, directory, recorder)) {
      Runtime.getRuntime().addShutdownHook(new Thread(testbed::close));
      exercise(testbed);
    } catch (IOException e) {
      recorder.add(new Failed(recorder.nowMillis(), "the run", e.toString()));
    } finally {
      Files.delete(copy);
    }
    return report(directory) ? 0 : 1;
  }

  private void exercise(Testbed testbed) throws IOException, InterruptedException {
    testbed.start();
    Background clients = new Background();
    try {
      testbed.startClients(clients);
      watchForStalls(clients);
      testbed.watchForStarvation(clients);
      settle();
      testbed.recordResources();
      enter(Phase.Kind.SETTLED);
      disturb(testbed);
      enter(Phase.Kind.HEALED);
      awaitEqualViews();
    } finally {
      clients.stop();
    }
    awaitResources(testbed);
  }

  private void disturb(Testbed testbed) throws IOException, InterruptedException {
    SplittableRandom random = new SplittableRandom(seed);
    Background disturbances = new Background();
    testbed.startChurn(disturbances, random.split());
    new Nemesis(testbed, recorder, faults, disturbances).start(random.split());
    disturbances.sleep(Duration.ofSeconds(seconds));
    disturbances.stop();
  }

  /** Records when this machine was too busy to run even a thread that only sleeps. */
  private void watchForStalls(Background threads) {
    threads.repeat(
        "the stall detector",
        Duration.ZERO,
        () -> {
          long beforeMillis = recorder.nowMillis();
          threads.sleep(TICK);
          long afterMillis = recorder.nowMillis();
          if (afterMillis - beforeMillis > Bounds.STARVED_MILLIS) {
            recorder.add(
                new Outage(beforeMillis, afterMillis, Outage.ALL_HOSTS, Outage.Kind.PAUSED));
          }
        });
  }

  private void settle() throws IOException, InterruptedException {
    long endMillis = recorder.nowMillis() + SETTLE_MILLIS_MAX;
    do {
      if (recorder.nowMillis() > endMillis) {
        throw new IOException(
            "the views differ before any fault: " + new ViewsConverge().checkSettled(truth()));
      }
      Thread.sleep(POLL.toMillis());
    } while (!new ViewsConverge().checkSettled(truth()).hold());
  }

  /** The checker decides afterwards whether that took too long: pauses extend the bound. */
  private void awaitEqualViews() throws InterruptedException {
    long endMillis = recorder.nowMillis() + SETTLE_MILLIS_MAX;
    do {
      Thread.sleep(POLL.toMillis());
    } while (!new ViewsConverge().check(truth()).hold() && recorder.nowMillis() < endMillis);
  }

  private void awaitResources(Testbed testbed) throws IOException, InterruptedException {
    long endMillis = recorder.nowMillis() + RESOURCES_MILLIS_MAX;
    testbed.recordResources();
    while (!new ResourcesReturn().check(truth()).hold() && recorder.nowMillis() < endMillis) {
      Thread.sleep(POLL.multipliedBy(10).toMillis());
      testbed.recordResources();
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

  private boolean report(Path directory) throws IOException {
    List<Fact> history = recorder.history();
    Files.write(directory.resolve("history.txt"), history.stream().map(Timeline::line).toList());
    Verdict verdict = Verdict.of(history);
    List<String> timelines = verdict.timelines();
    Path violations = Files.write(directory.resolve("violations.txt"), timelines);
    timelines.stream().limit(TIMELINES_PRINTED).forEach(System.out::println);
    if (timelines.size() > TIMELINES_PRINTED) {
      System.out.println("all " + timelines.size() + " timelines are in " + violations);
    }
    System.out.print(verdict.summary());
    System.out.println(verdict.passed() ? "PASSED" : "FAILED; replay: " + replay());
    return verdict.passed();
  }

  private String replay() {
    String command = "tools/faults/run --seed=" + seed + " --seconds=" + seconds;
    return faults.size() == Fault.values().length
        ? command
        : command + " --faults=" + faults.stream().map(Fault::toString).collect(joining(","));
  }
}
