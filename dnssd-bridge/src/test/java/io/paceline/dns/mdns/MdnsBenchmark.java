package io.paceline.dns.mdns;

import static java.util.Objects.requireNonNull;

import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.jmdns.JmDNS;
import javax.jmdns.ServiceInfo;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Our responder and JmDNS as publishers, seen by a real Avahi: {@code tools/benchmarks/mdns/run}.
 */
final class MdnsBenchmark {
  private static final long SEED = 1;

  /** Longer than the second between two announcements (RFC 6762 section 8.3). */
  private static final Duration SILENCE = Duration.ofMillis(1_200);

  /** The samples of one contestant, by row. */
  private final Map<String, List<Long>> samples = new LinkedHashMap<>();

  private final Class<?> contestant;
  private final Path log;

  private MdnsBenchmark(Class<?> contestant, Path logs) {
    this.contestant = contestant;
    this.log = logs.resolve(contestant.getSimpleName() + ".log");
  }

  /**
   * Prints a Markdown table.
   *
   * @param args the number of rounds; a folder for the contestants' logs
   */
  public static void main(String[] args) throws IOException {
    MdnsBenchmark ours = new MdnsBenchmark(MdnsPeer.class, Path.of(args[1]));
    MdnsBenchmark jmdns = new MdnsBenchmark(JmdnsPeer.class, Path.of(args[1]));
    for (int round = Integer.parseInt(args[0]); round > 0; round--) {
      ours.round();
      jmdns.round();
    }
    System.out.println("| median (range) | Paceline | JmDNS |\n|---|---|---|");
    for (String row : ours.samples.keySet()) {
      System.out.printf("| %s | %s | %s |%n", row, ours.summary(row), jmdns.summary(row));
    }
  }

  private void round() throws IOException {
    try (AvahiLink link = new AvahiLink()) {
      link.open(contestant, log);
      measureTimes(link);
      // A dead responder would falsify the later rows.
      boolean alive =
          flood(link, "browse", 2_000, "2,000 queries")
              && flood(link, "announce", 5_000, "5,000 foreign announcements")
              && flood(link, "malformed", 2_000, "2,000 malformed packets");
      if (alive) {
        smallEdns(link);
        return;
      }
    }
    try (AvahiLink link = new AvahiLink()) {
      link.open(contestant, log);
      coldStart(link);
      smallEdns(link);
    }
  }

  private void smallEdns(AvahiLink link) throws IOException {
    flood(link, "small-edns", 1, "a query with an EDNS size of 30");
  }

  private ChildProcess coldStart(AvahiLink link) throws IOException {
    ChildProcess browse = link.avahiHost.start(AvahiLink.avahi("browse", "-prk", "_web._tcp"));
    link.command("heap"); // waits for the JVM
    long start = System.nanoTime();
    link.command("start");
    link.command("register", "cold", "80");
    await("resolved after a cold start, ms", start, browse, "=;eth0;IPv4;cold;");
    awaitSilence(link); // JmDNS responds only after its announcements
    return browse;
  }

  private void measureTimes(AvahiLink link) throws IOException {
    ChildProcess browse = coldStart(link);
    for (String name : List.of("a", "b")) {
      long start = System.nanoTime();
      link.command("register", name, "80");
      await("resolved after a registration, ms", start, browse, "=;eth0;IPv4;" + name + ";");
      awaitSilence(link);
    }
    long start = System.nanoTime();
    link.command("deregister", "a");
    await("removed after a deregistration, ms", start, browse, "-;eth0;IPv4;a;");
  }

  private void await(String row, long startNanos, ChildProcess browse, String line) {
    browse.awaitOutput(line);
    add(row, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
  }

  private boolean flood(AvahiLink link, String kind, int count, String row) throws IOException {
    long heap = Long.parseLong(link.command("heap"));
    Duration cpu = cpu(link);
    boolean alive = link.survives(kind, count, SEED);
    awaitSilence(link); // delayed responses count for the CPU time
    if (alive && count > 1) {
      add(row + ": CPU, ms", cpu(link).minus(cpu).toMillis());
      add(row + ": heap growth, KiB", Long.parseLong(link.command("heap")) - heap);
    }
    alive = alive && link.survives("browse", 1, SEED);
    add(row + ": survived (1 is yes)", alive ? 1 : 0);
    return alive;
  }

  /** Waits until the peer has no announcement or response left to send. */
  private static void awaitSilence(AvahiLink link) {
    AtomicLong last = new AtomicLong();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .during(SILENCE)
        .until(() -> multicastsSent(link), sent -> last.getAndSet(sent) == sent);
  }

  /** Over IPv4, by the peer's host. The file has a row of names, then a row of values. */
  private static long multicastsSent(AvahiLink link) throws IOException {
    List<List<String>> rows =
        Files.readAllLines(Path.of("/proc/" + link.peer().pid() + "/net/netstat")).stream()
            .filter(row -> row.startsWith("IpExt:"))
            .map(row -> List.of(row.split(" ")))
            .toList();
    return Long.parseLong(rows.get(1).get(rows.get(0).indexOf("OutMcastPkts")));
  }

  private static Duration cpu(AvahiLink link) {
    return link.peer().info().totalCpuDuration().orElseThrow();
  }

  private void add(String row, long value) {
    samples.computeIfAbsent(row, key -> new ArrayList<>()).add(value);
  }

  private String summary(String row) {
    List<Long> sorted = samples.getOrDefault(row, List.of()).stream().sorted().toList();
    int size = sorted.size();
    return size == 0
        ? "-"
        : "%d (%d to %d)".formatted(sorted.get(size / 2), sorted.get(0), sorted.get(size - 1));
  }

  /** Plain JmDNS with the commands of {@link MdnsPeer}. */
  static final class JmdnsPeer {
    private final Map<String, ServiceInfo> services = new HashMap<>();
    private @Nullable JmDNS jmdns;

    public static void main(String[] args) {
      System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); // not its logging's CPU
      MdnsPeer.serve(new JmdnsPeer()::execute);
    }

    private Object execute(List<String> words) {
      try {
        switch (words.get(0)) {
          case "start" ->
              jmdns = JmDNS.create(InetAddress.getByName(AvahiLink.PEER), "paceline-peer");
          case "register" -> {
            ServiceInfo info = ServiceInfo.create("_web._tcp.local.", words.get(1), 80, "path=/");
            services.put(words.get(1), info);
            requireNonNull(jmdns).registerService(info);
          }
          case "deregister" -> // blocks for 2 s
              ForkJoinPool.commonPool()
                  .execute(
                      () -> requireNonNull(jmdns).unregisterService(services.get(words.get(1))));
          default -> throw new IllegalArgumentException(words.get(0));
        }
        return "done";
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
