package io.paceline.faults.testbed;

import static java.util.Objects.requireNonNull;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import io.paceline.faults.check.Bounds;
import io.paceline.faults.history.Fact.Addressed;
import io.paceline.faults.history.Fact.Failed;
import io.paceline.faults.history.Fact.Measured;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Sent;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.history.Recorder.OpenOutage;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.WallClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An {@link IsolatedHost} with one network interface, one small disk and one daemon. Each method
 * that disrupts the machine records the outage. The process, network, disk and clock may each have
 * one fault at a time.
 */
public final class Machine {
  static final String DISK = "/run/disk";
  static final String DATA = DISK + "/data";

  private static final int CLONE_NEWNET = 0x40000000;
  private static final int O_CLOEXEC = 0x80000;
  private static final LibC LIBC = Native.load("c", LibC.class);
  private static final int HOME = LIBC.open("/proc/self/ns/net", O_CLOEXEC);

  /** The firewall rules that count the packets, connections and requests of a {@link Sent}. */
  private static final List<String> COUNTED =
      List.of("-p udp", "-p tcp --syn", "-p tcp --tcp-flags PSH PSH");

  interface LibC extends Library {
    int open(String path, int flags) throws LastErrorException;

    int setns(int descriptor, int type) throws LastErrorException;

    int close(int descriptor);
  }

  /** The program that a machine runs. */
  interface Daemon {
    /** Returns the command line. Called each time the daemon starts. */
    List<String> command() throws IOException;

    /** Returns whether the daemon has started. It need not have reached any peer. */
    boolean responds() throws IOException;
  }

  /** An operation that returns a value and may throw {@code IOException}. */
  interface Io<T> {
    T call() throws IOException;
  }

  /** An action that runs as part of a fault. */
  public interface Step {
    void run() throws IOException;
  }

  private final String name;
  private final int number;
  private final Lan lan;
  private final Recorder recorder;
  private final Path log;
  private final IsolatedHost host = new IsolatedHost();
  private final int namespace = LIBC.open(host.networkNamespace().toString(), O_CLOEXEC);

  private final AtomicInteger generation = new AtomicInteger(1);
  // Null if the daemon uses the real clock.
  private volatile @Nullable WallClock clock;
  private volatile @Nullable Daemon daemon;
  // Null while the daemon is intentionally stopped.
  private volatile @Nullable ChildProcess process;

  /**
   * @param number a number from 1 to 12 that is unique among all machines
   */
  Machine(String name, int number, Lan lan, Recorder recorder, Path directory) throws IOException {
    this.name = name;
    this.number = number;
    this.lan = lan;
    this.recorder = recorder;
    this.log = directory.resolve(name + ".log");
    lan.plugIn(host, name);
    configureAddress();
    shell("mkdir " + DISK + " && mount -t tmpfs -o size=128m,mode=700 tmpfs " + DISK);
  }

  /** Returns the machine's name, which is also the name of its network interface. */
  public String name() {
    return name;
  }

  int number() {
    return number;
  }

  String datacenter() {
    return lan.datacenter();
  }

  Lan lan() {
    return lan;
  }

  String endpoint(int port) {
    return Lan.endpoint(address(), port);
  }

  String address() {
    return lan.address(number, generation.get());
  }

  /** Runs code in this host's network namespace, so that its sockets belong to the host. */
  <T> T inside(Io<T> code) throws IOException {
    LIBC.setns(namespace, CLONE_NEWNET); // affects only the calling thread
    try {
      return code.call();
    } finally {
      LIBC.setns(HOME, CLONE_NEWNET);
    }
  }

  void shell(String script) throws IOException {
    host.check("sh", "-c", script);
  }

  /** Reads a file from this host's disk. */
  String read(String file) throws IOException {
    return host.run("cat", file);
  }

  /** Adds a line to the daemon's log. */
  void note(String text) throws IOException {
    String line = "=== at %.2f s of the run: %s\n".formatted(recorder.nowMillis() / 1e3, text);
    Files.writeString(log, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /**
   * Makes the daemon use an adjustable wall clock. Takes effect the next time the daemon starts.
   */
  void useFakeClock() throws IOException {
    // Use a private /dev/shm because libfaketime leaves files there after a SIGKILL.
    shell("mount -t tmpfs tmpfs /dev/shm");
    clock = new WallClock(log.resolveSibling(name + ".clock"));
  }

  /** Records an outage of this host for as long as a step runs. */
  void during(Outage.Kind kind, Step step) throws IOException {
    OpenOutage outage = recorder.begin(name, kind);
    try {
      step.run();
    } finally {
      outage.end();
    }
  }

  /** Starts the daemon without waiting for it. */
  void launch(Daemon program) throws IOException {
    daemon = program;
    note("started");
    // Restore default SIGINT handling. Background shell jobs ignore the signal, and child processes
    // inherit that setting.
    List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT"));
    WallClock fake = clock;
    if (fake != null) {
      command.addAll(fake.environment());
    }
    command.addAll(program.command());
    ChildProcess started = host.start(command, log);
    process = started;
    started.onExit().thenAccept(status -> onExit(started, status));
  }

  private void onExit(ChildProcess ended, int status) {
    if (ended.equals(process)) {
      recorder.add(new Failed(recorder.nowMillis(), name, "exit code " + status));
    }
  }

  void awaitStart() throws IOException {
    ChildProcess started = requireNonNull(process);
    Retry.until(name + " starts", () -> !started.isRunning() || requireNonNull(daemon).responds());
    if (!started.isRunning()) {
      throw new IOException(name + " could not start");
    }
  }

  /** Stops the daemon with a signal such as KILL, runs the step, and restarts the daemon. */
  public void stopped(String signal, Step meanwhile) throws IOException {
    stopped(signal, Outage.Kind.UNREACHABLE, meanwhile);
  }

  /**
   * Stops the daemon, runs the step, and restarts the daemon. Records an outage of the given kind
   * from when the signal is sent until the daemon responds again.
   */
  void stopped(String signal, Outage.Kind kind, Step meanwhile) throws IOException {
    during(
        kind,
        () -> {
          end(signal);
          during(Outage.Kind.DOWN, meanwhile);
          during(Outage.Kind.STARTING, this::startAgain);
        });
  }

  private void startAgain() throws IOException {
    launch(requireNonNull(daemon));
    awaitStart();
  }

  /** Stops the daemons one by one, runs the step, and restarts them in reverse order. */
  public static void allStopped(List<Machine> machines, String signal, Step meanwhile)
      throws IOException {
    if (machines.isEmpty()) {
      meanwhile.run();
    } else {
      List<Machine> rest = machines.subList(1, machines.size());
      machines.get(0).stopped(signal, () -> allStopped(rest, signal, meanwhile));
    }
  }

  /**
   * Disconnects the machines before it kills their daemons, so that no peer sees a connection
   * close. Runs the step, and then reconnects the machines and restarts the daemons.
   */
  public static void allVanished(List<Machine> machines, Step meanwhile) throws IOException {
    if (machines.isEmpty()) {
      meanwhile.run();
    } else {
      machines.get(0).vanished(() -> allVanished(machines.subList(1, machines.size()), meanwhile));
    }
  }

  private void vanished(Step meanwhile) throws IOException {
    during(
        Outage.Kind.UNREACHABLE,
        () -> {
          partitioned(
              () -> {
                end("KILL");
                during(Outage.Kind.DOWN, meanwhile);
              });
          during(Outage.Kind.STARTING, this::startAgain);
        });
  }

  private void end(String signal) throws IOException {
    ChildProcess ending = requireNonNull(process);
    process = null;
    ending.signal(signal);
    Retry.until(name + " ends after SIG" + signal, () -> !ending.isRunning());
  }

  /** Pauses the daemon with SIGSTOP. */
  public void paused(Step meanwhile) throws IOException {
    ChildProcess paused = requireNonNull(process);
    during(
        Outage.Kind.PAUSED,
        () -> {
          paused.signal("STOP");
          meanwhile.run();
          paused.signal("CONT");
        });
  }

  /** Makes the daemons share the given percentage of one core. */
  public static void allThrottled(List<Machine> machines, int percent, Step meanwhile)
      throws IOException {
    List<OpenOutage> outages =
        machines.stream().map(one -> one.recorder.begin(one.name, Outage.Kind.STARVED)).toList();
    try (Cgroup cgroup = Cgroup.withCpuQuota(percent)) {
      for (Machine machine : machines) {
        cgroup.add(machine.pid());
      }
      meanwhile.run();
    } finally {
      outages.forEach(OpenOutage::end);
    }
  }

  /** Keeps the daemon from starting threads, as a container's limit on processes does. */
  void withoutNewThreads(Step meanwhile) throws IOException {
    during(
        Outage.Kind.STARVED,
        () -> {
          try (Cgroup cgroup = Cgroup.withoutNewThreads()) {
            cgroup.add(pid());
            meanwhile.run();
            note("could not start " + cgroup.refusedThreads() + " threads");
          }
        });
  }

  /** Keeps the daemon from opening files and sockets. Those that are open keep working. */
  public void withoutNewDescriptors(Step meanwhile) throws IOException {
    String prlimit = RealProgram.UNSHARE.path().resolveSibling("prlimit") + " --pid " + pid();
    String former = host.run("sh", "-c", prlimit + " --nofile --noheadings --output SOFT").strip();
    during(
        Outage.Kind.STARVED,
        () -> {
          shell(prlimit + " --nofile=3:"); // the three standard streams
          meanwhile.run();
          shell(prlimit + " --nofile=" + former + ":");
        });
  }

  private long pid() {
    return requireNonNull(process).pid();
  }

  /** Drops all of the machine's packets at the switch. The network interface stays up. */
  public void partitioned(Step meanwhile) throws IOException {
    during(
        Outage.Kind.PARTITIONED,
        () -> {
          lan.disconnect(name);
          meanwhile.run();
          lan.connect(name);
        });
  }

  /** Drops inbound packets only. */
  public void deaf(Step meanwhile) throws IOException {
    during(Outage.Kind.PARTITIONED, () -> dropping("INPUT -i " + name, meanwhile));
  }

  /** Drops outbound packets only. */
  public void mute(Step meanwhile) throws IOException {
    during(Outage.Kind.PARTITIONED, () -> dropping("OUTPUT -o " + name, meanwhile));
  }

  /** Drops the given fraction of the machine's packets in each direction. */
  public void lossy(double share, Step meanwhile) throws IOException {
    String some = name + " -m statistic --mode random --probability " + share;
    during(
        Outage.Kind.LOSSY,
        () -> dropping("INPUT -i " + some, () -> dropping("OUTPUT -o " + some, meanwhile)));
  }

  private void dropping(String packets, Step meanwhile) throws IOException {
    shell(iptables() + " -A " + packets + " -j DROP");
    meanwhile.run();
    shell(iptables() + " -D " + packets + " -j DROP");
  }

  private String iptables() {
    Path ipv4 = RealProgram.IPTABLES.path();
    return ipv4.resolveSibling(lan.isIpv6() ? "ip6tables" : "iptables") + " --wait";
  }

  /** Skews the daemon's wall clock while the step runs. This does not count as an outage. */
  public void withWrongClock(int offsetSeconds, Step meanwhile) throws IOException {
    requireNonNull(clock).setOffset(offsetSeconds);
    meanwhile.run();
    requireNonNull(clock).setOffset(0);
  }

  /** Fills the disk that holds the data directory. */
  public void withFullDisk(Step meanwhile) throws IOException {
    shell("cat /dev/zero >" + DISK + "/filler; true");
    meanwhile.run();
    shell("rm " + DISK + "/filler");
  }

  /** Deletes the data directory. The daemon must be stopped. */
  public void eraseData() throws IOException {
    shell("rm -r " + DATA);
  }

  /** Moves the machine to a previously unused IP address. */
  public void move() throws IOException {
    OpenOutage unreachable = recorder.begin(name, Outage.Kind.UNREACHABLE);
    host.ip("address delete " + lan.withPrefix(address()) + " dev " + name);
    generation.incrementAndGet();
    configureAddress();
    unreachable.end();
  }

  private void configureAddress() throws IOException {
    recorder.add(new Addressed(recorder.nowMillis(), name, address()));
    host.ip("address add " + lan.withPrefix(address()) + " dev " + name);
    host.ip("route replace default via " + lan.router());
  }

  void recordResources(long heapKib) throws IOException {
    recorder.add(new Measured(recorder.nowMillis(), name, heapKib, count("task"), count("fd")));
  }

  /**
   * Starts a thread that records the host's traffic. The kernel counts it, so the counts include
   * what the daemon's metrics would miss. Clients and health checks use loopback, and do not count.
   */
  void recordTraffic(Background threads) throws IOException {
    shell(iptables() + " -N sent && " + iptables() + " -I OUTPUT -o " + name + " -j sent");
    for (String packets : COUNTED) {
      shell(iptables() + " -A sent " + packets);
    }
    AtomicReference<Sent> previous = new AtomicReference<>(totalSent());
    threads.repeat(
        "the traffic of " + name,
        Duration.ofMillis(Bounds.WORK_PERIOD_MILLIS),
        () -> {
          Sent total = totalSent();
          recorder.add(total.since(requireNonNull(previous.getAndSet(total))));
        });
  }

  private Sent totalSent() throws IOException {
    String table = host.run("sh", "-c", iptables() + " -nvxL sent");
    long[] counts =
        table
            .lines()
            .map(line -> line.strip().split(" ")[0])
            .filter(first -> first.matches("\\d+"))
            .mapToLong(Long::parseLong)
            .toArray();
    if (counts.length != COUNTED.size()) {
      throw new IOException("could not count the traffic of " + name + ": " + table);
    }
    return new Sent(0, recorder.nowMillis(), name, counts[0], counts[1], counts[2]);
  }

  Path procFolder() throws IOException {
    ChildProcess running = process;
    if (running == null) {
      throw new IOException(name + " is down");
    }
    return running.procFolder();
  }

  private long count(String folder) throws IOException {
    try (Stream<Path> entries = Files.list(procFolder().resolve(folder))) {
      return entries.count();
    }
  }

  /** Tears down the host by killing its processes. */
  void close() {
    process = null;
    host.close();
    LIBC.close(namespace);
  }
}
