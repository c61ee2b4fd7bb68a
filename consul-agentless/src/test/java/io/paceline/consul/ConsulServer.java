package io.paceline.consul;

import com.google.gson.JsonElement;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A real Consul server in development mode, with what this module's tests ask it. */
final class ConsulServer implements AutoCloseable {
  private final ConsulProcess process;
  private final ConsulAddress address;
  private final ServerGroup servers;

  private ConsulServer(ConsulProcess process) {
    this.process = process;
    this.address = ConsulAddress.parse(process.http());
    this.servers = ServerGroup.of(ClientConfig.of(process.http()));
  }

  /** Started, with a leader, and able to answer; with further options of its command line. */
  static ConsulServer start(String... options) throws IOException {
    return new ConsulServer(ConsulProcess.startDev(options));
  }

  /** The same in a container. */
  static ConsulServer startContained() throws IOException {
    return new ConsulServer(ConsulProcess.startContained());
  }

  ConsulAddress address() {
    return address;
  }

  /** Where its LAN pool is joined. */
  String lan() {
    return "127.0.0.1:" + process.gossipPort();
  }

  /** What its own command line tool prints. */
  String run(String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of(RealProgram.CONSUL.path().toString()));
    command.addAll(List.of(words));
    ProcessBuilder tool = new ProcessBuilder(command).redirectErrorStream(true);
    tool.environment().put("CONSUL_HTTP_ADDR", address.toString());
    Process running = tool.start();
    return new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** What it logged so far. */
  String log() {
    return process.log();
  }

  /** What it says itself, asked without the code under test deciding anything. */
  JsonElement get(String... path) throws ConsulException {
    return send(ConsulRequest.get(Duration.ofSeconds(10), path)).json();
  }

  ConsulResponse put(String body, String... path) throws ConsulException {
    return send(ConsulRequest.put(Duration.ofSeconds(10), body, path));
  }

  ConsulResponse send(ConsulRequest request) throws ConsulException {
    return servers.call(request);
  }

  /**
   * How many writes its raft log took. The index would count the leader's barrier of each minute.
   */
  long raftWrites() throws IOException {
    String counter = "consul_raft_apply ";
    return process
        .get("/v1/agent/metrics?format=prometheus")
        .lines()
        .filter(line -> line.startsWith(counter))
        .mapToLong(line -> Long.parseLong(line.substring(counter.length())))
        .findFirst()
        .orElseThrow();
  }

  /** The status of a check; "none" if there is no such check. */
  String status(String node, String check) throws ConsulException {
    for (JsonElement element : LenientJson.array(get("health", "node", node))) {
      if (LenientJson.text(LenientJson.object(element), "CheckID").equals(check)) {
        return LenientJson.text(LenientJson.object(element), "Status");
      }
    }
    return "none";
  }

  /** All that it knows, as an operator saves it. */
  byte[] snapshot() throws IOException {
    return process.snapshot();
  }

  void restore(byte[] snapshot) throws IOException {
    process.restore(snapshot);
  }

  void pause() throws IOException {
    process.pause();
  }

  void resume() throws IOException {
    process.resume();
  }

  @Override
  public void close() {
    servers.close();
    process.close();
  }
}
