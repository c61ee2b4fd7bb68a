package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Python example without Docker: two services, each with an agent of its own. */
@Interop
class PythonServiceIT {
  private static final String ANSWER = "says: hello";
  private static final String NO_INSTANCES = "orders has no instances";

  @TempDir Path directory;
  private final List<ChildProcess> services = new ArrayList<>();

  @AfterEach
  void stop() {
    services.forEach(ChildProcess::kill);
  }

  @Test
  void a_service_is_found_by_dns_until_it_is_killed_or_stopped() throws IOException {
    try (RunningAgent a = RunningAgent.start(directory, "a");
        RunningAgent b = RunningAgent.start(directory, "b", "--join", a.gossip())) {
      ChildProcess orders = service(a, "orders");
      ChildProcess shop = service(b, "shop", "--call", "orders");
      shop.awaitNextOutput(ANSWER);
      assertThat(shop.output()).contains("orders 1.0 at 127.0.0.1:");

      orders.kill();
      // This line shows that the closed connection ended the lease, and not its TTL.
      a.awaitLog("removed instance orders-\\d+: its application has disconnected");
      shop.awaitNextOutput(NO_INSTANCES);

      orders.startAgain();
      shop.awaitNextOutput(ANSWER);
      orders.terminate();
      assertThat(orders.awaitExit()).isZero();
      shop.awaitNextOutput(NO_INSTANCES);
    }
  }

  @Test
  void a_service_registers_again_after_its_agent_restarts() throws IOException {
    String http = "127.0.0.1:" + Ports.free();
    try (RunningAgent a = RunningAgent.start(directory, "a", "--http", http)) {
      ChildProcess orders = service(a, "orders").awaitOutput("registered orders");

      // Without a data directory, the agent forgets its registrations.
      a.restart();

      orders.await("the registration", () -> a.cli("services", "orders").out().contains("passing"));
    }
  }

  private ChildProcess service(RunningAgent agent, String name, String... options)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(RealProgram.PYTHON_CLIENTS.path().toString());
    command.add(Repository.ROOT.resolve("examples/python/service.py").toString());
    command.addAll(List.of(name, "--http", agent.http(), "--dns", String.join(":", agent.dns())));
    command.addAll(List.of(options));
    ChildProcess service =
        ChildProcess.start(new ProcessBuilder(command), directory.resolve(name + ".log"));
    services.add(service);
    return service;
  }
}
