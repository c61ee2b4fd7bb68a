package io.paceline.testing;

import static java.net.http.HttpRequest.BodyPublishers.ofByteArray;
import static java.net.http.HttpRequest.BodyPublishers.ofString;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A real Consul agent: a dev-mode server, a cluster server with a data directory, or a client
 * agent. It runs as a local process on free loopback ports (see {@link RealProgram}). If {@code
 * -Dpaceline.consul.image} is set, servers run in the developer's Docker engine instead, and only
 * their HTTP API is reachable.
 *
 * <p>Dev mode keeps everything in memory and uses very short gossip timers, so use a cluster for
 * timing tests.
 */
public final class ConsulProcess implements AutoCloseable {
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);
  private static final Optional<String> IMAGE =
      Optional.ofNullable(System.getProperty("paceline.consul.image"));
  private static final String SETTINGS =
      "-hcl=connect{enabled=false} limits{http_max_conns_per_client=2000}"
          + " performance{raft_multiplier=1} disable_update_check=true";

  private final String node;
  private final ConsulHost host;
  private final List<Integer> ports;

  private ConsulProcess(String node, ConsulHost host, List<Integer> ports) {
    this.node = node;
    this.host = host;
    this.ports = ports;
  }

  /**
   * Starts a dev-mode server and waits until it is ready. The minimum session TTL is one second.
   * Network coordinates are disabled so that an idle server writes nothing to its Raft log.
   *
   * @param options additional command-line arguments
   */
  public static ConsulProcess startDev(String... options) throws IOException {
    if (IMAGE.isPresent()) {
      return startContained(options);
    }
    return start("srv1", dev(options), ProcessHost.freePorts()).ready();
  }

  /** Starts a dev-mode server as a local process, whose health checks trust the given CA. */
  public static ConsulProcess startDevTrusting(Path ca) throws IOException {
    List<Integer> ports = ProcessHost.freePorts();
    Map<String, String> environment = Map.of("SSL_CERT_FILE", ca.toString());
    return new ConsulProcess("srv1", ProcessHost.start("srv1", dev(), ports, environment), ports)
        .ready();
  }

  /** Starts a development server with Testcontainers, even if no image is configured. */
  public static ConsulProcess startContained(String... options) {
    ConsulHost container = ContainerHost.start(IMAGE, "srv1", dev(options));
    return new ConsulProcess("srv1", container, List.of()).ready();
  }

  private static List<String> dev(String... options) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "-dev",
                // Override the -dev gossip timers, which would declare a member dead after a
                // half-second pause.
                "-hcl=gossip_lan{probe_interval=\"1s\" probe_timeout=\"500ms\" suspicion_mult=4}",
                SETTINGS,
                "-hcl=session_ttl_min=\"1s\" disable_coordinates=true"
                    + " telemetry{prometheus_retention_time=\"1h\"}"));
    words.addAll(List.of(options));
    return words;
  }

  /** Starts a cluster with the given number of servers and waits for a leader. */
  public static List<ConsulProcess> startCluster(int servers, String... options)
      throws IOException {
    List<String> words =
        new ArrayList<>(List.of("-server", SETTINGS, "-bootstrap-expect=" + servers));
    words.addAll(List.of(options));
    List<ConsulProcess> cluster = new ArrayList<>();
    for (int i = 1; i <= servers; i++) {
      String node = "srv" + i;
      ConsulProcess server =
          IMAGE.isPresent()
              ? new ConsulProcess(node, ContainerHost.start(IMAGE, node, words), List.of())
              : start(node, words, ProcessHost.freePorts());
      cluster.add(server);
      if (i == 1) {
        words.addAll(server.join());
      }
    }
    return cluster.stream().map(ConsulProcess::ready).toList();
  }

  /** Starts a client agent, like the one on each host in a typical Consul deployment. */
  public static ConsulProcess startClient(String node, ConsulProcess server) throws IOException {
    return launchClient(node, server).ready();
  }

  /** Starts a client agent without waiting for it to register, which ACLs may prevent. */
  public static ConsulProcess launchClient(String node, ConsulProcess server) throws IOException {
    List<String> words = new ArrayList<>(server.join());
    words.add(SETTINGS);
    return start(node, words, ProcessHost.freePorts());
  }

  /** Starts a dev-mode server in another datacenter and federates it with this server. */
  public ConsulProcess startFederated(String datacenter) throws IOException {
    return startDev(
        "-datacenter=" + datacenter,
        "-retry-join-wan=127.0.0.1:" + ports.get(3),
        "-retry-interval-wan=1s");
  }

  /** Returns the options that another agent needs to join this one. */
  private List<String> join() {
    return List.of("-retry-join=" + host.gossip(), "-retry-interval=1s");
  }

  private static ConsulProcess start(String node, List<String> words, List<Integer> ports)
      throws IOException {
    return new ConsulProcess(node, ProcessHost.start(node, words, ports, Map.of()), ports);
  }

  private ConsulProcess ready() {
    try {
      await().atMost(STARTUP_TIMEOUT).pollInterval(Duration.ofMillis(100)).until(this::isReady);
      return this;
    } catch (RuntimeException e) {
      String output = log();
      close();
      throw new IllegalStateException("Consul did not start; its output:\n" + output, e);
    }
  }

  /**
   * Returns whether the agent has found a leader and registered itself. From then on, the Raft log
   * is idle.
   */
  private boolean isReady() {
    if (!host.isRunning()) {
      throw new IllegalStateException("Consul has exited");
    }
    try {
      return get("/v1/catalog/service/consul").length() > 2 && log().contains("Synced node info");
    } catch (IOException e) {
      return false;
    }
  }

  /** Sends a GET over plain HTTP, without using any code under test. */
  public String get(String path) throws IOException {
    return new String(send(HttpRequest.newBuilder(uri(path)).GET()), UTF_8);
  }

  /** Sends a PUT and returns the response body. */
  public String put(String path, String body) throws IOException {
    return new String(send(HttpRequest.newBuilder(uri(path)).PUT(ofString(body))), UTF_8);
  }

  /** Sends a POST and returns the response body. */
  public String post(String path, String body) throws IOException {
    return new String(send(HttpRequest.newBuilder(uri(path)).POST(ofString(body))), UTF_8);
  }

  /** Saves a snapshot of the servers' state. */
  public byte[] snapshot() throws IOException {
    return send(HttpRequest.newBuilder(uri("/v1/snapshot")).GET());
  }

  /** Restores a snapshot. */
  public void restore(byte[] snapshot) throws IOException {
    byte[] complaint = send(HttpRequest.newBuilder(uri("/v1/snapshot")).PUT(ofByteArray(snapshot)));
    if (complaint.length > 0) {
      throw new IOException("not restored: " + new String(complaint, UTF_8));
    }
  }

  private URI uri(String path) {
    return URI.create("http://" + http() + path);
  }

  private static byte[] send(HttpRequest.Builder request) throws IOException {
    try {
      return Http.CLIENT
          .send(request.timeout(Duration.ofMinutes(1)).build(), BodyHandlers.ofByteArray())
          .body();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  public String node() {
    return node;
  }

  /**
   * Returns the host and port for plain HTTP. If Consul runs as a local process, it also listens on
   * that port at 127.0.0.2.
   */
  public String http() {
    return host.http();
  }

  /** Runs {@code consul tls} in a directory to create a CA or a certificate. */
  public static void tls(Path directory, String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of(RealProgram.CONSUL.path().toString(), "tls"));
    command.addAll(List.of(words));
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(command + " failed");
    }
  }

  public int dnsPort() {
    return port(1);
  }

  /**
   * Returns the server RPC port, which the catalog lists as the port of the {@code consul} service.
   */
  public int serverPort() {
    return port(4);
  }

  /** Returns whether this server reports itself as the leader. */
  public boolean isLeader() throws IOException {
    return get("/v1/agent/self?pretty").contains("\"leader\": \"true\"");
  }

  private int port(int which) {
    assertThat(ports).as("a Consul in a container is reached by HTTP only").isNotEmpty();
    return ports.get(which);
  }

  public String log() {
    return host.log();
  }

  /** Suspends the process until it is resumed. To its peers, this looks like a machine crash. */
  public void pause() throws IOException {
    host.pause();
  }

  public void resume() throws IOException {
    host.resume();
  }

  /** Sends SIGKILL. */
  public void kill() {
    host.kill();
  }

  @Override
  public void close() {
    host.close();
  }
}
