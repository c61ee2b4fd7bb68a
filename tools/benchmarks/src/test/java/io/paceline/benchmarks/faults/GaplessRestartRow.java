package io.paceline.benchmarks.faults;

import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Restarts all but three members one at a time, without a graceful leave, while querying those
 * three for every service over DNS. Each service has a single health-checked instance, so any gap
 * in availability shows.
 */
record GaplessRestartRow() implements Row {
  static final int OBSERVERS = 3;

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "restart-without-gap";
  }

  @Override
  public Outcome run(AgentCluster cluster, RandomGenerator random)
      throws IOException, InterruptedException {
    List<Integer> owners = IntStream.range(OBSERVERS, cluster.size()).boxed().toList();
    if (owners.isEmpty()) {
      throw new IOException(name() + " needs more than " + OBSERVERS + " nodes");
    }
    Path trial = Files.createTempDirectory(cluster.logs(), name());
    List<String> services = owners.stream().map(GaplessRestartRow::service).toList();
    List<DnsProbe> probes = new ArrayList<>();
    try {
      for (int owner : owners) {
        cluster.agent(owner).kill();
        start(cluster, owner, trial);
        register(cluster, owner, service(owner));
      }
      for (int observer = 0; observer < OBSERVERS; observer++) {
        probes.add(
            new DnsProbe(cluster.network(), observer, services, trial.resolve("dig-" + observer)));
      }
      long beganNanos = System.nanoTime();
      List<Duration> down = new ArrayList<>();
      for (int owner : owners) {
        down.add(restart(cluster, owner, trial));
      }
      return outcome(probes, cluster.deathsSince(beganNanos, List.of()), down);
    } finally {
      probes.forEach(DnsProbe::close);
      // Kill these agents so that they are restarted with the default options for the next
      // scenario.
      owners.forEach(owner -> cluster.agent(owner).kill());
    }
  }

  private static String service(int owner) {
    return "service-" + owner;
  }

  /** Restarts an agent and returns the time from SIGTERM until the new process binds its port. */
  private static Duration restart(AgentCluster cluster, int owner, Path trial)
      throws IOException, InterruptedException {
    long signalledNanos = System.nanoTime();
    cluster.terminate(owner);
    start(cluster, owner, trial);
    // Register a marker service. Once an observer sees it, the old process's records are gone.
    register(cluster, owner, "restarted-" + owner);
    return Duration.ofNanos(cluster.boundNanos(owner) - signalledNanos);
  }

  private static void start(AgentCluster cluster, int owner, Path trial)
      throws IOException, InterruptedException {
    Visibility seen = Visibility.of(cluster, owner, System.nanoTime());
    cluster.start(
        owner,
        "--skip-leave-on-interrupt=true",
        "--data-dir=" + trial.resolve(AgentCluster.name(owner)));
    if (!cluster.views().await(seen::isComplete, PATIENCE)) {
      throw new IOException(
          AgentCluster.name(owner) + " is not seen by all members after its start");
    }
  }

  /** Registers a service, marks its check as passing once, and waits until all observers see it. */
  private static void register(AgentCluster cluster, int owner, String service) throws IOException {
    String body = "{\"Name\":\"" + service + "\",\"Port\":80,\"Check\":{\"TTL\":\"1h\"}}";
    AgentHttp http = new AgentHttp(cluster.network(), owner);
    http.put("/v1/agent/service/register", body);
    http.put("/v1/agent/check/pass/service:" + service, "");
    for (int observer = 0; observer < OBSERVERS; observer++) {
      new AgentHttp(cluster.network(), observer).awaitPassing(service);
    }
  }

  private static Outcome outcome(List<DnsProbe> probes, int failed, List<Duration> down)
      throws IOException, InterruptedException {
    long healthy = 0;
    long queries = 0;
    for (DnsProbe probe : probes) {
      healthy += probe.finish();
      queries += probe.queries();
    }
    return new Outcome(
        queries > 0 && healthy == queries && failed == 0,
        failed,
        Map.of("from the signal to the next bind", down),
        healthy + " of " + queries + " responses name a healthy instance");
  }

  /** Sends SRV queries to one member every 100 ms, using a single {@code dig} process. */
  private static final class DnsProbe implements AutoCloseable {
    private static final long PERIOD_MILLIS = 100;
    private static final long END_SECONDS_MAX = 60;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger queries = new AtomicInteger();
    private final Process dig;
    private final Path records;

    /**
     * Starts querying.
     *
     * @param services the services to look up, each with one instance
     * @param records the output file for {@code dig}
     */
    DnsProbe(Network network, int member, List<String> services, Path records) throws IOException {
      String program = RealProgram.DIG.path().toString();
      ProcessBuilder command =
          new ProcessBuilder(
              program, "@127.0.0.1", "-p", "8600", "+noall", "+answer", "+tries=1", "-f", "-");
      this.records = records;
      this.dig =
          network
              .host(member)
              .start(command.redirectErrorStream(true).redirectOutput(records.toFile()));
      timer.scheduleAtFixedRate(() -> ask(services), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void ask(List<String> services) {
      // Increment before sending so that any query we fail to send counts as a failure.
      queries.addAndGet(services.size());
      try {
        for (String service : services) {
          dig.outputWriter().write(service + ".service.consul SRV\n");
        }
        dig.outputWriter().flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    int queries() {
      return queries.get();
    }

    /** Stops querying and returns the number of responses that contained the instance. */
    long finish() throws IOException, InterruptedException {
      timer.shutdown();
      timer.awaitTermination(END_SECONDS_MAX, TimeUnit.SECONDS);
      dig.outputWriter().close();
      dig.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS);
      try (Stream<String> lines = Files.lines(records)) {
        return lines.filter(line -> line.matches("[^;].*\\sIN\\s+SRV\\s.*")).count();
      }
    }

    @Override
    public void close() {
      timer.shutdownNow();
      dig.destroyForcibly();
    }
  }
}
