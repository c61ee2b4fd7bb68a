package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.ProcessGroup.java;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A Paceline agent configured for zero-downtime restarts, as in docs/guide/agent.md. */
record TrialAgent(ChildProcess process, int gossipPort, int dnsPort, LoopbackHttp http) {
  /** Starts an agent with the given seeds, without waiting for it to be ready. */
  static TrialAgent start(ProcessGroup group, Path jar, List<TrialAgent> seeds) throws IOException {
    int gossip = Ports.free();
    int dns = Ports.free();
    int http = Ports.free();
    String name = "agent-" + gossip;
    List<String> command =
        java(
            List.of("-jar", jar, "agent", "--node=" + name, "--bind=127.0.0.1:" + gossip),
            List.of("--dns=127.0.0.1:" + dns, "--http=127.0.0.1:" + http),
            List.of(
                "--data-dir=" + group.file(name),
                "--skip-leave-on-interrupt=true",
                "--restart-grace=30s"),
            seeds.stream().map(seed -> "--join=" + seed.address()).toList());
    return new TrialAgent(group.start(name, command), gossip, dns, new LoopbackHttp(http));
  }

  /** Returns the gossip address, which other members use as a seed. */
  String address() {
    return "127.0.0.1:" + gossipPort;
  }

  void awaitHttp() throws Exception {
    process.await("the HTTP API", () -> !http.get("/v1/agent/self").isEmpty());
  }

  /** Registers a {@code web} instance with an HTTP check at the CLI's default interval. */
  void registerWithCheck(int port) throws IOException {
    String check = ",\"Check\":{\"HTTP\":\"http://127.0.0.1:" + port + "/\",\"Interval\":\"10s\"}";
    http.put(
        "/v1/agent/service/register",
        "{\"Name\":\"web\",\"ID\":\"web-" + port + "\",\"Port\":" + port + check + "}");
  }
}
