package io.paceline.examples;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.xbill.DNS.Type;
import picocli.CommandLine.Help.Ansi;

/**
 * The README's first command. It starts two agents and an application with the library, each in a
 * process of its own, registers a service at two of them and queries the third for its SRV and TXT
 * records. Then it kills the application and shows the response without it. With {@code
 * --keep-running}, the agents then stay up until Ctrl-C.
 */
public final class Demo {
  private static final int FIRST_PORT = 8081;
  private static final int SECOND_PORT = 8082;
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);
  private static final long QUERY_EVERY_MILLIS = 5;
  private static final long READING_MILLIS = 2_000;

  private Demo() {}

  public static void main(String[] args) throws Exception {
    if (!Set.of("--keep-running").containsAll(List.of(args))) {
      System.err.println("usage: java -jar paceline-demo.jar [--keep-running]");
      System.exit(2);
    }
    step("Starting three peers, each in its own process:");
    try (Peer first = Peer.start("peer-1", List.of());
        Peer second = Peer.start("peer-2", List.of("--join", first.gossip()));
        DemoApplication third =
            DemoApplication.start("peer-3", first.gossip(), SECOND_PORT, "/cart/v2")) {
      run(first, second, third);
      if (args.length > 0) {
        keepRunning(first);
      }
    }
    step("\nAll peers have stopped. To explore the cluster, run the demo with --keep-running.");
  }

  private static void run(Peer first, Peer second, DemoApplication third)
      throws IOException, InterruptedException, TimeoutException {
    second.register("web", FIRST_PORT, "/cart");
    SrvQuery query = new SrvQuery(first.dns(), "_web._tcp.service.consul");
    await(query, List.of(FIRST_PORT, SECOND_PORT));
    step("\npeer-2 and peer-3 registered \"web\". peer-1 learned of it by gossip:");
    show(query);

    Thread.sleep(READING_MILLIS);
    long killedNanos = System.nanoTime();
    third.kill();
    await(query, List.of(FIRST_PORT));
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNanos);
    step("\npeer-3 was killed (SIGKILL). After " + millis + " ms, the answer is:");
    show(query);
  }

  private static void keepRunning(Peer peer) throws InterruptedException {
    String agent = "java -jar sidecar/target/paceline.jar ";
    step("\npeer-1 and peer-2 keep running until Ctrl-C. Try in another terminal:");
    command("the status page", "http://" + peer.http() + "/");
    command(
        "a service by DNS",
        "dig @127.0.0.1 -p " + peer.dns().getPort() + " web.service.consul SRV");
    command("by HTTP", "curl 'http://" + peer.http() + "/v1/health/service/web?passing'");
    command("why peer-3 failed", agent + "why peer-3 --http-addr " + peer.http());
    command(
        "a fourth peer",
        agent
            + "agent --profile local --node peer-4 --bind 127.0.0.1:0 --dns 127.0.0.1:0"
            + " --http 127.0.0.1:0 --join "
            + peer.gossip());
    Thread.currentThread().join(); // runs until Ctrl-C, which also stops the peers
  }

  private static void command(String purpose, String command) {
    System.out.printf("  %-19s %s%n", purpose, command);
  }

  /** Prints a step of the demo, in color if the output is a terminal. */
  private static void step(String text) {
    System.out.println(Ansi.AUTO.string("@|bold,cyan " + text + "|@"));
  }

  private static void show(SrvQuery query) {
    for (int type : List.of(Type.SRV, Type.TXT)) {
      System.out.println("  $ " + query.digLine(type));
      query.answerLines(type).forEach(line -> System.out.println("  " + line));
    }
  }

  /** Queries until the response has these ports. */
  private static void await(SrvQuery query, List<Integer> ports)
      throws InterruptedException, TimeoutException {
    long start = System.nanoTime();
    while (!query.ports().equals(ports)) {
      if (System.nanoTime() - start > CHANGE_TIMEOUT.toNanos()) {
        throw new TimeoutException("no answer with the ports " + ports);
      }
      Thread.sleep(QUERY_EVERY_MILLIS);
    }
  }
}
