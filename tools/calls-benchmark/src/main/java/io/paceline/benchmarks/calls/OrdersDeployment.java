package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.ProcessGroup.command;
import static io.paceline.benchmarks.calls.ProcessGroup.java;

import io.paceline.benchmarks.calls.apps.CallLoad;
import io.paceline.benchmarks.calls.apps.SpringCaller;
import io.paceline.benchmarks.calls.apps.SpringOrders;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.RoutedNetwork;
import io.paceline.testing.RoutedNetwork.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Deploys a caller and the {@code orders} instances on separate hosts, along with the discovery
 * system under test. All systems use the same Spring application code. Not thread-safe.
 */
final class OrdersDeployment {
  /** A service instance. Its unique port identifies it in the caller's log. */
  record Instance(Host host, int port, ChildProcess process) {}

  private static final int FIRST_PORT = 8081;
  private static final int PROXY_PORT = 8000;
  private static final int EUREKA_PORT = 8761;

  private static final String HAPROXY =
      """
      listen orders
      bind 127.0.0.1:%d
      mode http
      timeout connect %dms
      timeout client 1m
      timeout server 2s
      """
          .formatted(PROXY_PORT, CallLoad.CONNECT_TIMEOUT.toMillis());

  private final SystemUnderTest system;
  private final ProcessGroup group;
  private final Installation programs;
  private final Host registryHost;
  private final Host callerHost;
  private final List<Host> hosts = new ArrayList<>();
  private final List<Instance> instances = new ArrayList<>();
  private final ExecutionLog executions = new ExecutionLog();
  private final String gossipKey = newKey();

  /** Starts the system's server, if it has one, and the instances. Returns when they are ready. */
  OrdersDeployment(
      SystemUnderTest system,
      int size,
      RoutedNetwork network,
      ProcessGroup group,
      Installation programs)
      throws IOException {
    this.system = system;
    this.group = group;
    this.programs = programs;
    this.registryHost = network.addHost();
    this.callerHost = network.addHost();
    for (int i = 0; i < size; i++) {
      hosts.add(network.addHost());
    }
    startServer();
    for (Host host : hosts) {
      startInstance(host);
    }
  }

  List<Instance> instances() {
    return List.copyOf(instances);
  }

  Host callerHost() {
    return callerHost;
  }

  ExecutionLog executions() {
    return executions;
  }

  /** Waits until the instances have logged an execution for every successful request. */
  void awaitExecutions(List<CallLog.Call> calls) {
    long succeeded = calls.stream().filter(call -> !call.failed()).count();
    instances.get(0).process().await("every execution", () -> executions.calls() >= succeeded);
  }

  /**
   * Starts a caller that sends POSTs to the given path and waits until every instance is receiving
   * them.
   */
  CallerProcess startCaller(String path, CallerProcess.Load load) throws Exception {
    CallLog log = new CallLog();
    List<String> command = java(load.properties(), springCaller(path));
    CallerProcess caller =
        new CallerProcess(group.start(callerHost.namespace(), "caller", command, log), log);
    caller.warmUp(instances.stream().map(Instance::port).toList());
    caller.awaitSteady(load);
    return caller;
  }

  /**
   * Degrades or restores the first instance. While degraded, it either responds slowly or rejects
   * requests, depending on the request path.
   */
  void setDegraded(boolean isDegraded) throws IOException {
    if (isDegraded) {
      Files.createFile(degradedMarker(FIRST_PORT));
    } else {
      Files.delete(degradedMarker(FIRST_PORT));
    }
  }

  private Path degradedMarker(int port) {
    return group.file("degraded-" + port);
  }

  /**
   * Starts an instance and waits until it is ready. Starting all eight at once could slow them down
   * enough to trigger registry timeouts.
   */
  private void startInstance(Host host) throws IOException {
    int port = FIRST_PORT + instances.size();
    List<String> command = java(springOrders(host, port));
    ChildProcess process = group.start(host.namespace(), "orders-" + port, command, executions);
    process.awaitOutput(ProcessGroup.READY);
    instances.add(new Instance(host, port, process));
  }

  private List<String> springCaller(String path) throws IOException {
    return command(
        List.of("-cp", classPath(), SpringCaller.class.getName()),
        List.of("--spring.application.name=caller", "--spring.main.web-application-type=none"),
        "--caller.path=" + path,
        "--caller.connect-timeout=" + CallLoad.CONNECT_TIMEOUT,
        properties(callerHost));
  }

  private List<String> springOrders(Host host, int port) throws IOException {
    return command(
        List.of("-cp", classPath(), SpringOrders.class.getName()),
        List.of("--spring.application.name=orders", "--server.port=" + port),
        List.of("--orders.print=true", "--orders.degraded-marker=" + degradedMarker(port)),
        "--spring.mvc.servlet.load-on-startup=1",
        properties(host));
  }

  private String seeds() {
    return String.join(",", hosts.stream().map(Host::address).toList());
  }

  private void startServer() throws IOException {
    switch (system) {
      case CONSUL ->
          start(
                  registryHost,
                  command(
                      List.of(programs.consul, "agent", "-dev", "-log-level=info"),
                      "-client=" + registryHost.address(),
                      "-hcl=disable_update_check=true connect{enabled=false}"))
              .awaitOutput("New leader elected");
      case EUREKA, EUREKA_DEFAULTS ->
          start(registryHost, java(eurekaServer())).awaitOutput("Started Eureka Server");
      case HAPROXY -> start(callerHost, command("haproxy", "-db", "-f", writeProxyConfig()));
      case PACELINE -> {} // Paceline has no server
    }
  }

  /** Returns the arguments for a standalone server, which has no peers to replicate to. */
  private List<String> eurekaServer() throws IOException {
    return command(
        List.of("-cp", programs.classPath("eureka-server"), "EurekaServer"),
        List.of("--server.port=" + EUREKA_PORT, "--eureka.instance.hostname=localhost"),
        "--eureka.client.register-with-eureka=false",
        "--eureka.client.fetch-registry=false",
        tuning());
  }

  private ChildProcess start(Host host, List<String> command) throws IOException {
    return group.start(host.namespace(), "server", command, line -> false);
  }

  private Path writeProxyConfig() throws IOException {
    List<String> lines = new ArrayList<>(HAPROXY.lines().toList());
    lines.addAll(system.tuning(".cfg"));
    for (int i = 0; i < hosts.size(); i++) {
      lines.add("server orders" + i + " " + hosts.get(i).address() + ":" + (FIRST_PORT + i));
    }
    return Files.write(group.file("haproxy.cfg"), lines);
  }

  private String classPath() throws IOException {
    return switch (system) {
      case CONSUL -> programs.classPath("spring-consul");
      case EUREKA, EUREKA_DEFAULTS -> programs.classPath("spring-eureka");
      case HAPROXY -> programs.classPath("spring");
      case PACELINE -> Installation.OWN_CLASS_PATH;
    };
  }

  /** Returns the address and tuning properties for the application on this host. */
  private List<String> properties(Host host) {
    String registry = registryHost.address();
    List<String> addresses =
        switch (system) {
          case CONSUL ->
              List.of(
                  "--spring.cloud.consul.host=" + registry,
                  "--spring.cloud.consul.discovery.hostname=" + host.address(),
                  "--spring.cloud.consul.discovery.query-passing=true");
          case EUREKA, EUREKA_DEFAULTS ->
              List.of(
                  "--eureka.client.service-url.defaultZone=http://%s:%d/eureka/"
                      .formatted(registry, EUREKA_PORT),
                  "--eureka.instance.hostname=" + host.address());
          case HAPROXY ->
              List.of(
                  "--spring.cloud.discovery.client.simple.instances.orders[0].uri=http://127.0.0.1:"
                      + PROXY_PORT);
          case PACELINE ->
              List.of(
                  "--paceline.bind=" + host.address(),
                  "--paceline.key=" + gossipKey,
                  "--paceline.join=" + seeds());
        };
    return command(addresses, tuning());
  }

  private List<String> tuning() {
    return system.tuning(".properties").stream().map(line -> "--" + line).toList();
  }

  private static String newKey() {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    return Base64.getEncoder().encodeToString(key);
  }
}
