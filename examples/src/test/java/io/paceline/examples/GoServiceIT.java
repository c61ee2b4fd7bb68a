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

/** Builds the Go example, and runs it as two services beside one agent. */
@Interop
class GoServiceIT {
  private static final String ANSWER = "says: hello";
  private static final String ONE_INSTANCE = "instances of orders: [orders-";
  private static final String NO_INSTANCES = "instances of orders: []";

  @TempDir Path directory;
  private final List<ChildProcess> processes = new ArrayList<>();

  @AfterEach
  void stop() {
    processes.forEach(ChildProcess::kill);
  }

  @Test
  void a_service_is_called_and_followed_through_a_crash_a_restart_of_its_agent_and_a_stop()
      throws IOException {
    String source = Repository.ROOT.resolve("examples/go").toString();
    String go = RealProgram.GO.path().toString();
    ChildProcess build =
        start("build", go, "build", "-C", source, "-buildvcs=false", "-o", program());
    assertThat(build.awaitExit()).as(build.output()).isZero();

    String http = "127.0.0.1:" + Ports.free();
    String dns = "127.0.0.1:" + Ports.free();
    try (RunningAgent agent = RunningAgent.start(directory, "a", "--http", http, "--dns", dns)) {
      ChildProcess orders = start("orders", program(), "-http", http, "-name", "orders");
      ChildProcess shop = start("shop", program(), "-http", http, "-dns", dns, "-call", "orders");
      shop.awaitOutput(ANSWER).awaitOutput(ONE_INSTANCE);

      shop.awaitOutputAfter(orders::kill, NO_INSTANCES);
      shop.awaitOutputAfter(orders::startAgain, ONE_INSTANCE);

      // Without a data directory, the agent forgets its registrations.
      orders.awaitOutputAfter(agent::restart, "registered orders");
      shop.awaitNextOutput(ANSWER);

      shop.awaitOutputAfter(orders::terminate, NO_INSTANCES);
      assertThat(orders.awaitExit()).isZero();
    }
  }

  private String program() {
    return directory.resolve("service").toString();
  }

  private ChildProcess start(String name, String... command) throws IOException {
    processes.add(
        ChildProcess.start(new ProcessBuilder(command), directory.resolve(name + ".log")));
    return processes.getLast();
  }
}
