package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.balancer.Balancer;
import io.paceline.catalog.internal.balancer.ChosenEntry;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Extended;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Performs a rolling restart of three agents and two service instances while a client keeps calling
 * the service. None of the applications is a cluster member. Calls aren't retried, so a call fails
 * if the chooser returns no instance or an already stopped instance.
 */
@Extended
final class RollingRestartThroughAgentsTest {
  private final List<Agent> agents = new ArrayList<>();
  private final List<Paceline> applications = new ArrayList<>();
  private final Set<Integer> stoppedPorts = ConcurrentHashMap.newKeySet();
  private final Set<String> failures = ConcurrentHashMap.newKeySet();
  private final AtomicLong calls = new AtomicLong();
  private volatile boolean ended;

  @AfterEach
  void stop() {
    ended = true;
    applications.forEach(Paceline::abort);
    agents.forEach(Agent::close);
  }

  @Test
  void no_call_fails() throws Exception {
    agents.add(Agents.start("a0", ""));
    agents.add(Agents.start("a1", joining(agents.get(0))));
    agents.add(Agents.start("a2", joining(agents.get(0))));
    ServiceChooser orders = startApplication().service("orders");
    List<Paceline> instances =
        new ArrayList<>(List.of(startInstance(1, orders), startInstance(2, orders)));
    CompletableFuture<Void> load = CompletableFuture.runAsync(() -> callUntilEnded(orders));

    for (int round = 0; round < 6; round++) {
      restartAgent(round % 3, /* leaves= */ round < 3);
      instances.add(startInstance(round + 3, orders));
      instances.remove(0).close();
      stoppedPorts.add(round + 1);
      long before = calls.get();
      eventually(() -> calls.get() > before + 100);
    }

    ended = true;
    load.join();
    assertThat(failures).isEmpty();
    eventually(() -> ports(orders).equals(List.of(7, 8)));
  }

  private void callUntilEnded(ServiceChooser orders) {
    while (!ended) {
      Set<Integer> stopped = Set.copyOf(stoppedPorts);
      Optional<ChosenEntry> chosen = Balancer.of(orders).choose();
      if (chosen.isEmpty()) {
        failures.add(String.valueOf(Balancer.of(orders).noInstance().getMessage()));
      } else if (stopped.contains(chosen.get().entry().port())) {
        failures.add("called the stopped instance " + chosen.get().entry().port());
      }
      calls.incrementAndGet();
      LockSupport.parkNanos(100_000); // throttle the calls
    }
  }

  /**
   * Restarts an agent. Like the two shutdown signals, this either leaves the cluster or announces a
   * restart.
   */
  private void restartAgent(int index, boolean leaves) throws IOException, InterruptedException {
    Agent old = agents.get(index);
    String addresses =
        " --bind 127.0.0.1:%s --http 127.0.0.1:%s"
            .formatted(old.gossipAddress().getPort(), old.httpAddress().getPort());
    (leaves ? old.leave() : old.announceRestart()).join();
    old.close();
    agents.set(index, Agents.start("a" + index, joining(agents.get((index + 1) % 3)) + addresses));
    agents.get(index).awaitReady(Duration.ofMinutes(1));
  }

  private static String joining(Agent seed) {
    return "--join 127.0.0.1:" + seed.gossipAddress().getPort();
  }

  private Paceline startApplication() throws IOException {
    String[] urls =
        agents.stream()
            .map(agent -> "http://127.0.0.1:" + agent.httpAddress().getPort())
            .toArray(String[]::new);
    Paceline application = Paceline.builder().agent(urls).start();
    applications.add(application);
    return application;
  }

  private Paceline startInstance(int port, ServiceChooser caller) throws IOException {
    Paceline application = startApplication();
    application.register("orders", port);
    eventually(() -> ports(caller).contains(port));
    return application;
  }

  private static List<Integer> ports(ServiceChooser chooser) {
    return chooser.selection().entries().stream().map(entry -> entry.port()).sorted().toList();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10)).until(condition);
  }
}
