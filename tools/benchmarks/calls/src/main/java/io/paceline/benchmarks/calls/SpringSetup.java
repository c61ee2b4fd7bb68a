package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.ProcessGroup.command;
import static io.paceline.benchmarks.calls.ProcessGroup.java;

import io.paceline.benchmarks.calls.apps.SpringOrders;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** The Spring applications with one registry: what they need to use it, and its server if any. */
final class SpringSetup {
  private interface Registry {
    /** Whether the application at this port, which has started, is registered. */
    boolean lists(int port) throws IOException, InterruptedException;
  }

  private final ProcessGroup group;
  private final String classPath;
  private final Registry registry;

  /** For the application at a port, which is 0 for the caller. */
  private final IntFunction<List<String>> properties;

  private SpringSetup(
      ProcessGroup group,
      String classPath,
      Registry registry,
      IntFunction<List<String>> properties) {
    this.group = group;
    this.classPath = classPath;
    this.registry = registry;
    this.properties = properties;
  }

  /** Each application joins through these members and the applications before it. */
  static SpringSetup paceline(ProcessGroup group, List<String> members) {
    List<String> seeds = new ArrayList<>(members);
    return new SpringSetup(
        group,
        Installation.OWN_CLASS_PATH,
        port -> true, // it has registered with its own member
        port -> {
          String bind = "127.0.0.1:" + Ports.free();
          List<String> properties =
              List.of("--paceline.bind=" + bind, "--paceline.join=" + String.join(",", seeds));
          seeds.add(bind);
          return properties;
        });
  }

  /** Starts a standalone Eureka server. */
  static SpringSetup eureka(ProcessGroup group, Installation programs) throws Exception {
    LoopbackHttp server = new LoopbackHttp(Ports.free());
    List<String> common =
        List.of(
            "--eureka.instance.hostname=127.0.0.1",
            "--eureka.client.service-url.defaultZone=http://127.0.0.1:"
                + server.port()
                + "/eureka/");
    List<String> command =
        java(
            List.of("-cp", programs.classPath("eureka-server")),
            List.of(Installation.RIVALS + "EurekaRegistry", "--server.port=" + server.port()),
            "--eureka.client.register-with-eureka=false",
            "--eureka.client.fetch-registry=false",
            common);
    group.start("eureka", command).awaitOutput(ProcessGroup.READY);
    return new SpringSetup(
        group,
        programs.classPath("eureka"),
        port -> server.get("/eureka/instances/orders-" + port).contains("<status>UP<"),
        port ->
            command(
                common,
                "--eureka.instance.instance-id=orders-" + port,
                // An early fetch would leave an empty list in the server's cache for 30 s.
                "--eureka.client.fetch-registry=" + (port == 0),
                "--eureka.client.register-with-eureka=" + (port != 0)));
  }

  /** Starts a Consul server, which is also the agent of all applications. */
  static SpringSetup consul(ProcessGroup group, Installation programs) throws Exception {
    LoopbackHttp server = new LoopbackHttp(Ports.free());
    String settings =
        "disable_update_check=true connect{enabled=false}"
            + " ports{http=%d serf_lan=%d server=%d serf_wan=-1 dns=-1 grpc=-1 grpc_tls=-1}"
                .formatted(server.port(), Ports.free(), Ports.free());
    group
        .start(
            "consul",
            command(programs.consul, "agent", "-dev", "-log-level=info", "-hcl=" + settings))
        .await("a leader", () -> !server.passing("consul").isEmpty());
    return new SpringSetup(
        group,
        programs.classPath("consul"),
        port -> server.passing("orders").contains(port),
        port ->
            List.of(
                "--spring.cloud.consul.host=127.0.0.1",
                "--spring.cloud.consul.port=" + server.port(),
                "--spring.cloud.consul.discovery.hostname=127.0.0.1",
                "--spring.cloud.consul.discovery.query-passing=true"));
  }

  /** Starts instances of {@code orders}, and does not wait for them. */
  List<ServerProcess> startOrders(int count) throws IOException {
    List<ServerProcess> instances = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int port = Ports.free();
      List<String> command =
          java(
              List.of("-cp", classPath, SpringOrders.class.getName()),
              List.of("--spring.application.name=orders", "--server.port=" + port),
              properties.apply(port));
      instances.add(new ServerProcess(group.start("orders-" + port, command), port));
    }
    return instances;
  }

  void awaitRegistered(ServerProcess orders) throws Exception {
    orders.process().awaitOutput(ProcessGroup.READY);
    orders.process().await("its registration", () -> registry.lists(orders.port()));
  }

  /** Starts a caller with this main class and further arguments. */
  CallerProcess startCaller(Class<?> main, CallerProcess.Load load, String... arguments)
      throws IOException {
    return CallerProcess.start(
        group,
        load,
        command(
            List.of("-cp", classPath, main.getName()),
            List.of("--spring.application.name=caller", "--spring.main.web-application-type=none"),
            properties.apply(0),
            List.of(arguments)));
  }
}
