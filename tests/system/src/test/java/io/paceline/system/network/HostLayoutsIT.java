package io.paceline.system.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.catalog.HostAndPort;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Deploys on each {@link HostLayout} without giving Paceline its own address. The first host runs
 * the seed and a Consul server. The second registers one service for each cell: from the sidecar,
 * the library and Spring, by gossip and in Consul, before ("early") and after ("late") the first
 * host starts. The first host then looks up each service and calls it.
 */
@Extended
@Tag("faults")
class HostLayoutsIT {
  /** The seed's HTTP port, because Consul has the default one. */
  static final int AGENT_PORT = 8510;

  private static final int CONSUL_PORT = 8500;

  @AutoClose private final IsolatedHost first = new IsolatedHost();
  @AutoClose private final IsolatedHost second = new IsolatedHost();

  private final Path directory;
  private final Path key;

  HostLayoutsIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
    this.directory = directory;
    key = Secrets.write(directory.resolve("key"), "cg8StVXbQJ0gPvMd9o7yrg==");
  }

  @ParameterizedTest
  @EnumSource
  void another_host_can_call_every_service(HostLayout layout) throws IOException {
    layout.connect(first, second);
    String seed = layout.seed();
    setHostNames("");

    ChildProcess applications = startApplications(seed);
    startSidecars("early", seed);
    applications.awaitOutput(Applications.STARTED);

    setHostNames(layout.address(1) + " seed");
    startServers(layout);
    applications.closeInput();
    startSidecars("late", seed);

    for (String order : List.of("early", "late")) {
      for (String kind : List.of("sidecar", "library", "spring")) {
        awaitCall(AGENT_PORT, kind + "-gossip-" + order);
        awaitCall(CONSUL_PORT, kind + "-consul-" + order);
      }
    }
    awaitCall(AGENT_PORT, "library-agent");
    awaitCall(CONSUL_PORT, "library-keyless");
    awaitCall(CONSUL_PORT, "agentless-localhost");
    awaitCall(CONSUL_PORT, "spring-localhost");
    awaitCall(CONSUL_PORT, "library-answering-from-gossip");
    awaitOwnLookup("library-consul-early");
    awaitOwnLookup("library-keyless");
  }

  private void setHostNames(String entry) throws IOException {
    for (IsolatedHost host : List.of(first, second)) {
      host.replace("/etc/nsswitch.conf", "hosts: files\n");
      host.replace("/etc/hosts", "127.0.0.1 localhost\n" + entry + "\n");
    }
  }

  private ChildProcess startApplications(String seed) throws IOException {
    String classPath = System.getProperty("java.class.path");
    return second.start(
        ChildProcess.java(
            "-Xmx256m", "-cp", classPath, Applications.class.getName(), seed, key.toString()),
        directory.resolve("applications.log"));
  }

  private void startSidecars(String order, String seed) throws IOException {
    startSidecar("sidecar-gossip-" + order, "--join=" + seed);
    startSidecar("sidecar-consul-" + order, "--consul=" + seed);
  }

  private void startSidecar(String name, String option) throws IOException {
    Path services = Files.createDirectory(directory.resolve(name));
    Files.writeString(
        services.resolve("service.yaml"),
        "service: {name: %s, port: %s}".formatted(name, Applications.PORT));
    startAgent(second, name, option, "--http=0", "--service-dir=" + services);
  }

  /** Starts the seed, the Consul server, and the Consul client agent behind {@code localhost}. */
  private void startServers(HostLayout layout) throws IOException {
    String server = layout.address(1);
    startConsul(first, "server", "-dev", "-bind=" + server, "-client=127.0.0.1 " + server);
    startAgent(
        first,
        "seed",
        "--join=" + layout.seed(),
        "--http=:" + AGENT_PORT,
        "--http-anonymous=operate");
    startConsul(
        second,
        "client",
        "-bind=" + layout.address(2),
        "-data-dir=/run/consul",
        "-join=" + layout.seed());
  }

  private void startAgent(IsolatedHost host, String name, String... options) throws IOException {
    List<String> command = new ArrayList<>(PacelineJar.program());
    command.addAll(
        List.of("agent", "--node=" + name, "--key-file=" + key, "--dns=0", "--data-dir=none"));
    command.addAll(List.of(options));
    host.start(command, directory.resolve(name + ".log")).awaitOutput(name + " is up");
  }

  private void startConsul(IsolatedHost host, String name, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(RealProgram.CONSUL.path().toString(), "agent"));
    command.addAll(List.of("-node=" + name, "-log-level=info", "-hcl=disable_update_check=true"));
    command.addAll(List.of(options));
    host.start(command, directory.resolve(name + ".log")).awaitOutput("Synced node info");
  }

  private void awaitCall(int registryPort, String service) {
    await(service + " (the logs are in " + directory + ")")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> {
              HostAndPort instance = lookUp(registryPort, service);
              assertThat(get(instance + "/hello"))
                  .as("%s", instance)
                  .startsWith("hello from port " + instance.port());
            });
  }

  /** Waits until a member finds its own service at the address that Consul has for it. */
  private void awaitOwnLookup(String service) throws IOException {
    HostAndPort instance = lookUp(CONSUL_PORT, service);
    await("the own lookup of " + service)
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> assertThat(get(instance + "/lookup/" + service)).isEqualTo(instance.host()));
  }

  private HostAndPort lookUp(int registryPort, String service) throws IOException {
    String found = get("127.0.0.1:" + registryPort + "/v1/health/service/" + service + "?passing");
    assertThat(found).contains("\"Service\"");
    JsonObject entry = JsonParser.parseString(found).getAsJsonArray().get(0).getAsJsonObject();
    JsonObject instance = entry.getAsJsonObject("Service");
    boolean usesNodeAddress = instance.get("Address").getAsString().isEmpty();
    JsonObject owner = usesNodeAddress ? entry.getAsJsonObject("Node") : instance;
    return HostAndPort.of(owner.get("Address").getAsString(), instance.get("Port").getAsInt());
  }

  private String get(String url) throws IOException {
    return first.run(
        RealProgram.CURL.path().toString(), "-sSg", "--noproxy", "*", "--max-time", "5", url);
  }
}
