package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.ProcessGroup.command;
import static io.paceline.benchmarks.calls.ProcessGroup.java;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.apps.FourClients;
import io.paceline.benchmarks.calls.apps.GrpcStock;
import io.paceline.benchmarks.calls.apps.PlainWebServer;
import io.paceline.benchmarks.calls.apps.SpringOrders;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Restarts processes one at a time with SIGTERM while a client sends continuous traffic. Each
 * restart begins as soon as the previous one completes.
 */
final class RollingRestart {
  /** The requests sent since the first restart began, and the number of restarts. */
  record Result(List<Call> calls, int restarts) {
    List<Call> failures() {
      return calls.stream().filter(Call::failed).toList();
    }
  }

  private interface Restart {
    void run() throws Exception;
  }

  /** With only two instances per service, any routing mistake during a restart fails a request. */
  private static final int INSTANCES = 2;

  /**
   * How long a draining instance lingers so that HAProxy, which polls DNS once a second, can notice
   * the change.
   */
  private static final String POLL_TIME = "3s";

  private static final String HAPROXY =
      """
      defaults
        mode http
        timeout connect 5s
        timeout client 1m
        timeout server 1m
      resolvers paceline
        nameserver first 127.0.0.1:%d
        nameserver second 127.0.0.1:%d
        accepted_payload_size 8192
      listen web
        bind 127.0.0.1:%d
        server-template web 10 _web._tcp.service.consul resolvers paceline init-addr none
      """;

  private final CallerProcess caller;
  private final List<Restart> turns = new ArrayList<>();

  private RollingRestart(CallerProcess caller) {
    this.caller = caller;
  }

  /**
   * Starts the deployment. Each drain method is tested on a separate service so that the delay
   * allowed for HAProxy cannot mask a problem in the others.
   *
   * <ul>
   *   <li>{@code orders}: Spring applications, called by Spring and by the JDK HTTP client
   *   <li>{@code stock}: gRPC servers with an embedded member
   *   <li>{@code web}: applications behind agents, called through HAProxy
   * </ul>
   *
   * @param rate calls per second for each of the four clients
   */
  static RollingRestart start(ProcessGroup group, Path jar, Path haproxy, int rate)
      throws Exception {
    List<TrialAgent> agents = new ArrayList<>();
    List<ServerProcess> stock = new ArrayList<>();
    List<ServerProcess> web = new ArrayList<>();
    List<ServerProcess> orders = new ArrayList<>();
    for (int i = 0; i < INSTANCES; i++) {
      agents.add(TrialAgent.start(group, jar, agents));
    }
    List<String> seeds = agents.stream().map(TrialAgent::address).toList();
    for (int i = 0; i < INSTANCES; i++) {
      stock.add(start(group, GrpcStock.class, Ports.free(), seeds.get(i)));
      web.add(start(group, PlainWebServer.class));
      orders.add(startOrders(group, seeds));
    }
    int proxy = Ports.free();
    for (ServerProcess instance : stock) {
      instance.process().awaitOutput(ProcessGroup.READY);
    }
    CallerProcess caller =
        CallerProcess.start(
            group,
            load(rate),
            command(
                spring(FourClients.class, "caller", seeds),
                "--spring.main.web-application-type=none",
                "--proxy=" + proxy));

    RollingRestart rolling = new RollingRestart(caller);
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < INSTANCES; i++) {
      ServerProcess order = orders.get(i);
      ServerProcess grpc = stock.get(i);
      ServerProcess plain = web.get(i);
      TrialAgent agent = agents.get(i);
      agent.awaitHttp();
      plain.process().awaitOutput(ProcessGroup.READY);
      agent.registerWithCheck(plain.port());
      ports.addAll(List.of(order.port(), grpc.port(), plain.port()));
      rolling.turns.add(() -> rolling.restartEmbedded(order));
      rolling.turns.add(() -> rolling.restartEmbedded(grpc));
      rolling.turns.add(() -> rolling.restartBehindAgent(plain, agent, group, jar));
      rolling.turns.add(() -> restartAgent(agent));
    }
    String config = HAPROXY.formatted(agents.get(0).dnsPort(), agents.get(1).dnsPort(), proxy);
    Path file = Files.writeString(group.file("haproxy.cfg"), config);
    group.start("haproxy", command(haproxy, "-db", "-f", file));
    caller.warmUp(ports);
    return rolling;
  }

  private static ServerProcess startOrders(ProcessGroup group, List<String> seeds)
      throws IOException {
    int port = Ports.free();
    List<String> command =
        java(spring(SpringOrders.class, "orders", seeds), "--server.port=" + port);
    return new ServerProcess(group.start("orders-" + port, command), port);
  }

  private static List<String> spring(Class<?> main, String name, List<String> seeds) {
    return List.of(
        "-cp",
        Installation.OWN_CLASS_PATH,
        main.getName(),
        "--spring.application.name=" + name,
        "--paceline.bind=127.0.0.1:" + Ports.free(),
        "--paceline.join=" + String.join(",", seeds));
  }

  /**
   * Uses four threads per client. With eight, restarting processes were starved of CPU on a
   * two-core machine.
   */
  private static CallerProcess.Load load(int rate) {
    return new CallerProcess.Load(rate, 4, Duration.ofSeconds(30));
  }

  /** Returns the number of restarts needed to restart every process once. */
  int round() {
    return turns.size();
  }

  /** Performs the given number of restarts, then stops the load. */
  Result run(int restarts) throws Exception {
    long began = System.nanoTime();
    for (int i = 0; i < restarts; i++) {
      turns.get(i % turns.size()).run();
    }
    return new Result(since(began, caller.finish()), restarts);
  }

  private static List<Call> since(long nanos, List<Call> calls) {
    return calls.stream().filter(call -> call.beganNanos() >= nanos).toList();
  }

  private void restartEmbedded(ServerProcess instance) throws Exception {
    restart(instance.process());
    instance.process().awaitOutput(ProcessGroup.READY);
    caller.awaitResponseFrom(instance.port());
  }

  /** Restarts an instance like a systemd unit with {@code ExecStop} and {@code ExecStartPost}. */
  private void restartBehindAgent(
      ServerProcess instance, TrialAgent agent, ProcessGroup group, Path jar) throws Exception {
    ChildProcess drain =
        group.start(
            "drain",
            java(
                List.of("-jar", jar, "drain", "--http-addr=127.0.0.1:" + agent.http().port()),
                List.of("--linger=" + POLL_TIME, "web-" + instance.port())));
    if (drain.awaitExit() != 0) {
      throw drain.failure("could not drain");
    }
    restart(instance.process());
    instance.process().awaitOutput(ProcessGroup.READY);
    agent.registerWithCheck(instance.port());
    caller.awaitResponseFrom(instance.port());
  }

  private static void restartAgent(TrialAgent agent) throws Exception {
    restart(agent.process());
    agent
        .process()
        .await("both instances of web", () -> agent.http().passing("web").size() == INSTANCES);
  }

  private static void restart(ChildProcess process) throws IOException, InterruptedException {
    process.terminate();
    process.awaitExit();
    process.startAgain();
  }

  /** Starts a server, passing a free port as its first argument. */
  private static ServerProcess start(ProcessGroup group, Class<?> main, Object... arguments)
      throws IOException {
    int port = Ports.free();
    List<String> command =
        java("-cp", Installation.OWN_CLASS_PATH, main.getName(), port, List.of(arguments));
    return new ServerProcess(group.start(main.getSimpleName() + "-" + port, command), port);
  }
}
