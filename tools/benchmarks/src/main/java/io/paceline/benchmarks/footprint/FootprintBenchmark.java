package io.paceline.benchmarks.footprint;

import java.io.File;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Starts each system several times into a cluster with 100 services, and reads from /proc the idle
 * resource use of the last process. Run it by {@code tools/benchmarks/footprint/run}.
 */
@Command(name = "tools/benchmarks/footprint/run", sortOptions = false)
public final class FootprintBenchmark implements Callable<Integer> {
  private static final int SERVICES = 100;
  private static final int STARTS = 7;

  /** Periods of rest, until a JVM has compiled what a quiet member does repeatedly. */
  private static final int REST_PERIODS = 6;

  private static final String SEED = "127.71.0.1";
  private static final String CONSUL_SEED = "127.72.0.1";

  @Option(names = "--launcher", required = true)
  private String launcher = "";

  @Option(names = "--baseline", description = "the launcher of another commit")
  private Optional<String> baseline = Optional.empty();

  @Option(names = "--jar", required = true)
  private String jar = "";

  @Option(names = "--consul", required = true)
  private String consul = "";

  @Option(names = "--serf", required = true)
  private String serf = "";

  @Option(names = "--members", description = "of each cluster")
  private int members = 30;

  @Option(
      names = "--seconds",
      description = "a period: the clusters settle for one, rest for six, and are measured for one")
  private long periodSeconds = 30;

  private final Path work =
      Files.createTempDirectory(Path.of("tools/benchmarks/target"), "footprint");
  private final List<Process> running = new ArrayList<>();

  private FootprintBenchmark() throws IOException {}

  public static void main(String[] args) throws IOException {
    System.exit(new CommandLine(new FootprintBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try {
      run();
      return 0;
    } finally {
      running.forEach(Process::destroyForcibly);
    }
  }

  private void run() throws IOException, InterruptedException {
    startPaceline();
    startConsul();
    TimeUnit.SECONDS.sleep(periodSeconds);
    System.out.printf("%d members, %d services; load %s%n%n", members, SERVICES, load());
    System.out.println("| | start to first answer, ms | resident MB | private MB | idle CPU % |");
    System.out.println("|---|---|---|---|---|");
    List<Process> idleProcesses = new ArrayList<>();
    List<MeasuredProgram> systems = systems();
    List<long[]> starts = new ArrayList<>();
    for (MeasuredProgram system : systems) {
      long[] nanos = new long[STARTS];
      Process last = start(system, nanos, 0);
      for (int i = 1; i < STARTS; i++) {
        last.destroyForcibly().waitFor();
        last = start(system, nanos, i);
      }
      Arrays.sort(nanos);
      starts.add(nanos);
      idleProcesses.add(last);
    }
    TimeUnit.SECONDS.sleep(REST_PERIODS * periodSeconds);
    long[] before = idleProcesses.stream().mapToLong(FootprintBenchmark::processorNanos).toArray();
    TimeUnit.SECONDS.sleep(periodSeconds);
    for (int i = 0; i < systems.size(); i++) {
      Process process = idleProcesses.get(i);
      double idle = (processorNanos(process) - before[i]) / 1e7 / periodSeconds;
      System.out.printf(
          Locale.ROOT,
          "| %s | %d (%d to %d) | %.1f | %.1f | %.2f |%n",
          systems.get(i).name(),
          starts.get(i)[STARTS / 2] / 1_000_000,
          starts.get(i)[0] / 1_000_000,
          starts.get(i)[STARTS - 1] / 1_000_000,
          kilobytes(process, "Rss:") / 1024.0,
          kilobytes(process, "Anonymous:") / 1024.0,
          idle);
    }
    System.out.printf("%nload at the end %s%n", load());
  }

  private List<MeasuredProgram> systems() {
    List<MeasuredProgram> systems = new ArrayList<>();
    systems.add(paceline("Paceline's launcher", "127.71.1.1", List.of(launcher)));
    baseline.ifPresent(other -> systems.add(paceline("baseline", "127.71.1.4", List.of(other))));
    systems.add(paceline("java -jar", "127.71.1.2", List.of("java", "-jar", jar)));
    systems.add(
        new MeasuredProgram("Consul client", "127.72.1.1", true, consulAgent("127.72.1.1")));
    systems.add(new MeasuredProgram("serf", "127.71.1.3", false, serfAgent("127.71.1.3")));
    return systems;
  }

  private Process start(MeasuredProgram system, long[] nanos, int trial)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    Process process = spawn(system.command());
    system.awaitAnswer(process);
    nanos[trial] = System.nanoTime() - began;
    return process;
  }

  // ---- the two clusters ----

  /** One Paceline with all services, and Serf agents, which cost little. */
  private void startPaceline() throws IOException, InterruptedException {
    Path services = Files.createDirectory(work.resolve("services"));
    StringBuilder definitions = new StringBuilder("services:\n");
    for (int i = 0; i < SERVICES; i++) {
      definitions.append("  - {name: s").append(i).append(", port: 80}\n");
    }
    Files.writeString(services.resolve("all.yaml"), definitions);
    MeasuredProgram seed = paceline("seed", SEED, List.of(launcher));
    List<String> command = new ArrayList<>(seed.command());
    command.addAll(List.of("--service-dir", services.toString()));
    seed.awaitAnswer(spawn(command));
    for (int i = 2; i < members; i++) {
      spawn(serfAgent("127.71.0." + i));
    }
  }

  private void startConsul() throws IOException, InterruptedException {
    List<String> server = new ArrayList<>(consulAgent(CONSUL_SEED));
    server.addAll(List.of("-server", "-bootstrap-expect=1"));
    new MeasuredProgram("server", CONSUL_SEED, true, server).awaitAnswer(spawn(server));
    for (int i = 2; i < members; i++) {
      String ip = "127.72.0." + i;
      List<String> client = consulAgent(ip);
      new MeasuredProgram("client", ip, true, client).awaitAnswer(spawn(client));
    }
  }

  private static MeasuredProgram paceline(String name, String ip, List<String> program) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("agent", "--node=" + ip, "--bind=" + ip + ":7946"));
    command.addAll(List.of("--dns=" + ip + ":8600", "--http=" + ip + ":8500"));
    if (!ip.equals(SEED)) {
      command.add("--join=" + SEED);
    }
    return new MeasuredProgram(name, ip, true, command);
  }

  private List<String> serfAgent(String ip) {
    return List.of(
        serf, "agent", "-node=" + ip, "-bind=" + ip, "-rpc-addr=" + ip + ":7373", "-join=" + SEED);
  }

  private List<String> consulAgent(String ip) {
    return List.of(
        consul,
        "agent",
        "-node=n" + ip.replace('.', '-'),
        "-bind=" + ip,
        "-client=" + ip,
        "-data-dir=" + work.resolve("consul-" + ip),
        "-retry-join=" + CONSUL_SEED,
        "-hcl=connect{enabled=false}");
  }

  private Process spawn(List<String> command) throws IOException {
    File nowhere = new File("/dev/null");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(nowhere).start();
    running.add(process);
    return process;
  }

  // ---- what /proc says ----

  private static long kilobytes(Process process, String field) throws IOException {
    return Files.readAllLines(Path.of("/proc", "" + process.pid(), "smaps_rollup")).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  private static long processorNanos(Process process) {
    return process.info().totalCpuDuration().orElseThrow().toNanos();
  }

  private static String load() throws IOException {
    return Files.readString(Path.of("/proc/loadavg")).split(" ")[0];
  }

  /**
   * A program that joins a cluster on an address of its own and answers there.
   *
   * @param answersDns by UDP at port 8600; Serf does not, and is asked for a connection to its port
   *     7373 instead
   */
  private record MeasuredProgram(String name, String ip, boolean answersDns, List<String> command) {
    /** {@code consul. SOA}, which needs no service. */
    private static final byte[] QUERY = {
      1, 2, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 6, 'c', 'o', 'n', 's', 'u', 'l', 0, 0, 6, 0, 1
    };

    private static final int RCODE = 0x0f;

    /** Asks until there is an answer; the resolution is about a millisecond. */
    void awaitAnswer(Process process) throws IOException, InterruptedException {
      while (!(answersDns ? answers() : accepts())) {
        if (!process.isAlive()) {
          throw new IOException(name + " has ended");
        }
        Thread.sleep(1);
      }
    }

    private boolean answers() throws IOException {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(new InetSocketAddress(InetAddress.getByName(ip), 8600));
        socket.setSoTimeout(50);
        socket.send(new DatagramPacket(QUERY, QUERY.length));
        DatagramPacket answer = new DatagramPacket(new byte[512], 512);
        socket.receive(answer);
        return (answer.getData()[3] & RCODE) == 0;
      } catch (SocketTimeoutException | PortUnreachableException notYet) {
        return false;
      }
    }

    private boolean accepts() {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(ip, 7373));
        return true;
      } catch (IOException notYet) {
        return false;
      }
    }
  }
}
