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
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Starts each system several times in a cluster with 100 services, and reads its idle resource
 * usage from /proc. Run it with {@code tools/benchmarks/footprint/run}.
 */
@Command(name = "tools/benchmarks/footprint/run", sortOptions = false)
public final class FootprintBenchmark implements Callable<Integer> {
  private static final int SERVICES = 100;

  private static final String SEED = "127.71.0.1";
  private static final String CONSUL_SEED = "127.72.0.1";

  @Option(names = "--launcher", required = true)
  private String launcher = "";

  @Option(names = "--baseline", description = "the launcher of another commit")
  private Optional<String> baseline = Optional.empty();

  @Option(names = "--jar", required = true)
  private String jar = "";

  @Option(names = "--native", description = "the native agent")
  private Optional<String> nativeAgent = Optional.empty();

  @Option(names = "--consul", required = true)
  private String consul = "";

  @Option(names = "--serf", required = true)
  private String serf = "";

  @Option(names = "--members", description = "members per cluster")
  private int members = 30;

  @Option(
      names = "--seconds",
      description = "the delay before reading memory, and the length of the idle CPU measurement")
  private long periodSeconds = 30;

  @Option(names = "--starts", description = "how many times to start each system")
  private int starts = 7;

  @Option(names = "--rest", description = "JIT warm-up periods before idle CPU is measured")
  private int restPeriods = 5;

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
    List<Row> rows = systems().stream().map(Row::new).toList();
    // Interleave the systems so that background load affects them equally.
    for (int round = 0; round < starts; round++) {
      for (Row row : rows) {
        row.restart();
        TimeUnit.SECONDS.sleep(1); // its join would compete with the next start
      }
      TimeUnit.SECONDS.sleep(periodSeconds);
      for (Row row : rows) {
        row.readMemory();
      }
    }
    TimeUnit.SECONDS.sleep(restPeriods * periodSeconds);
    long[] before = rows.stream().mapToLong(Row::processorNanos).toArray();
    TimeUnit.SECONDS.sleep(periodSeconds);
    long[] after = rows.stream().mapToLong(Row::processorNanos).toArray();
    for (int round = 0; round < starts; round++) {
      for (Row row : rows) {
        row.listMembers();
      }
    }
    System.out.println(
        "| | start to first answer, ms | resident MB | private MB | members, ms | idle CPU % |");
    System.out.println("|---|---|---|---|---|---|");
    for (int i = 0; i < rows.size(); i++) {
      double idle = (after[i] - before[i]) / 1e7 / periodSeconds;
      System.out.printf(Locale.ROOT, "| %s | %.2f |%n", rows.get(i).cells(), idle);
    }
    System.out.printf("%nload at the end %s%n", load());
  }

  private List<MeasuredProgram> systems() {
    List<MeasuredProgram> systems = new ArrayList<>();
    systems.add(paceline("Paceline's launcher", "127.71.1.1", List.of(launcher)));
    baseline.ifPresent(other -> systems.add(paceline("baseline", "127.71.1.4", List.of(other))));
    systems.add(paceline("java -jar", "127.71.1.2", List.of("java", "-jar", jar)));
    nativeAgent.ifPresent(file -> systems.add(paceline("native", "127.71.1.5", List.of(file))));
    systems.add(consul("127.72.1.1"));
    systems.add(serf("127.71.1.3"));
    return systems;
  }

  /** The measurements of one system. */
  private final class Row {
    private final MeasuredProgram system;
    private final List<Double> startMillis = new ArrayList<>();
    private final List<Double> residentMegabytes = new ArrayList<>();
    private final List<Double> privateMegabytes = new ArrayList<>();
    private final List<Double> commandMillis = new ArrayList<>();
    private Optional<Process> process = Optional.empty();

    Row(MeasuredProgram system) {
      this.system = system;
    }

    void restart() throws IOException, InterruptedException {
      if (process.isPresent()) {
        process.get().destroyForcibly().waitFor();
      }
      long began = System.nanoTime();
      process = Optional.of(spawn(system.command()));
      system.awaitAnswer(process.get());
      startMillis.add((System.nanoTime() - began) / 1e6);
    }

    void readMemory() throws IOException {
      residentMegabytes.add(kilobytes(process.orElseThrow(), "Rss:") / 1024.0);
      privateMegabytes.add(kilobytes(process.orElseThrow(), "Anonymous:") / 1024.0);
    }

    void listMembers() throws IOException, InterruptedException {
      long began = System.nanoTime();
      if (spawn(system.listMembers()).waitFor() != 0) {
        throw new IOException(system.listMembers() + " failed");
      }
      commandMillis.add((System.nanoTime() - began) / 1e6);
    }

    long processorNanos() {
      return process.orElseThrow().info().totalCpuDuration().orElseThrow().toNanos();
    }

    String cells() {
      return String.join(
          " | ",
          system.name(),
          spread("%.0f (%.0f to %.0f)", startMillis),
          spread("%.1f (%.1f to %.1f)", residentMegabytes),
          spread("%.1f (%.1f to %.1f)", privateMegabytes),
          spread("%.0f (%.0f to %.0f)", commandMillis));
    }
  }

  /** Formats the median, the minimum and the maximum. */
  private static String spread(String format, List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int count = sorted.size();
    return String.format(
        Locale.ROOT, format, sorted.get(count / 2), sorted.get(0), sorted.get(count - 1));
  }

  // ---- the two clusters ----

  /** Starts one Paceline agent with all services, and fills the cluster with cheap Serf agents. */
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
      spawn(serf("127.71.0." + i).command());
    }
  }

  private void startConsul() throws IOException, InterruptedException {
    MeasuredProgram seed = consul(CONSUL_SEED);
    List<String> server = new ArrayList<>(seed.command());
    server.addAll(List.of("-server", "-bootstrap-expect=1"));
    seed.awaitAnswer(spawn(server));
    for (int i = 2; i < members; i++) {
      MeasuredProgram client = consul("127.72.0." + i);
      client.awaitAnswer(spawn(client.command()));
    }
  }

  private static MeasuredProgram paceline(String name, String ip, List<String> program) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("agent", "--node=" + ip, "--bind=" + ip + ":7946"));
    command.addAll(List.of("--dns=" + ip + ":8600", "--http=" + ip + ":8500"));
    if (!ip.equals(SEED)) {
      command.add("--join=" + SEED);
    }
    List<String> list = new ArrayList<>(program);
    list.addAll(List.of("members", "--http-addr=" + ip));
    return new MeasuredProgram(name, ip, true, command, list);
  }

  private MeasuredProgram serf(String ip) {
    String rpc = "-rpc-addr=" + ip + ":7373";
    List<String> command =
        List.of(serf, "agent", "-node=" + ip, "-bind=" + ip, rpc, "-join=" + SEED);
    return new MeasuredProgram("serf", ip, false, command, List.of(serf, "members", rpc));
  }

  private MeasuredProgram consul(String ip) {
    List<String> command =
        List.of(
            consul,
            "agent",
            "-node=n" + ip.replace('.', '-'),
            "-bind=" + ip,
            "-client=" + ip,
            "-data-dir=" + work.resolve("consul-" + ip),
            "-retry-join=" + CONSUL_SEED,
            "-hcl=connect{enabled=false}");
    List<String> list = List.of(consul, "members", "-http-addr=" + ip + ":8500");
    return new MeasuredProgram("Consul client", ip, true, command, list);
  }

  private Process spawn(List<String> command) throws IOException {
    File nowhere = new File("/dev/null");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(nowhere).start();
    running.add(process);
    return process;
  }

  // ---- /proc readers ----

  private static long kilobytes(Process process, String field) throws IOException {
    return Files.readAllLines(Path.of("/proc", "" + process.pid(), "smaps_rollup")).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  private static String load() throws IOException {
    return Files.readString(Path.of("/proc/loadavg")).split(" ")[0];
  }

  /**
   * An agent under test, which runs on its own IP address.
   *
   * @param answersDns whether it serves DNS on UDP port 8600. Serf does not, so it is probed by
   *     connecting to port 7373
   */
  private record MeasuredProgram(
      String name, String ip, boolean answersDns, List<String> command, List<String> listMembers) {
    /** A query for {@code consul. SOA}, which succeeds even if no service is registered. */
    private static final byte[] QUERY = {
      1, 2, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 6, 'c', 'o', 'n', 's', 'u', 'l', 0, 0, 6, 0, 1
    };

    private static final int RCODE = 0x0f;

    /** Polls about once per millisecond until the agent responds. */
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
