package io.paceline.system.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows docs/how-to/move-from-eureka.md with a real Eureka server. Three services of two
 * instances call each other in a ring, with POSTs and without Spring Retry. Eureka's caches are
 * shortened, so that a step takes seconds and not minutes.
 */
@Extended
@Tag("applications")
class EurekaMigrationIT {
  private static final List<String> SERVICES = List.of("shop", "orders", "billing");
  private static final int SLOTS = 2 * SERVICES.size();
  private static final int SAMPLED_CALLS = 16;

  private static final String EUREKA = "eureka";
  private static final String BOTH = "eureka,paceline";
  private static final String PACELINE = "paceline";

  private record Instance(SampleProcess app, String starters, SteadyCalls calls) {
    boolean hasMoved() {
      return !starters.equals(EUREKA);
    }
  }

  @AutoClose private final SampleLauncher launcher = new SampleLauncher();
  private final SampleProcess eureka = launcher.eurekaServer();
  private final List<String> gossip =
      Stream.generate(() -> "127.0.0.1:" + Ports.free()).limit(SLOTS).toList();

  /** The instance in each slot. The slots 0 and 3 have the first service, and so on. */
  private final List<Instance> running = new ArrayList<>();

  private final List<Instance> history = new ArrayList<>();

  EurekaMigrationIT() throws IOException {}

  /** A build in the middle of the migration would compete with the applications for CPU time. */
  @BeforeAll
  static void build() {
    Stream.of(EUREKA, BOTH, PACELINE).map(SampleApp::spring).forEach(SampleApp::build);
  }

  @AfterEach
  void stopCalls() {
    history.forEach(instance -> instance.calls.close());
  }

  @Test
  void services_move_one_process_at_a_time_and_then_outlive_eureka() throws Exception {
    startWithEureka();
    for (int slot = 0; slot < SLOTS; slot++) {
      replace(slot, BOTH);
    }

    replace(1, EUREKA); // roll back while its callers use Paceline
    replace(1, BOTH);

    eureka.process().kill();
    replace(2, PACELINE); // its callers keep Eureka's last list, which has the old process
    for (int slot = 0; slot < SERVICES.size(); slot++) {
      assertBalanced(slot);
    }

    stopCalls();
    for (Instance one : history) {
      System.out.printf(
          "caller with %s: %d calls succeeded, %d failed%n",
          one.starters, one.calls.succeeded(), one.calls.failures().size());
    }
    assertThat(history)
        .filteredOn(Instance::hasMoved)
        .allSatisfy(one -> assertThat(one.calls.failures()).isEmpty());
  }

  private void startWithEureka() throws IOException {
    List<SampleProcess> apps = new ArrayList<>();
    for (int slot = 0; slot < SLOTS; slot++) {
      apps.add(start(slot, EUREKA, Ports.free()));
    }
    for (int slot = 0; slot < SLOTS; slot++) {
      SampleProcess app = apps.get(slot);
      app.awaitInstances(
          service(slot + 1), apps.get((slot + 1) % SLOTS), apps.get((slot + 4) % SLOTS));
      running.add(beginCalls(slot, app, EUREKA));
    }
  }

  /** Half of the slots keep their port, as on a virtual machine. The others get a new one. */
  private void replace(int slot, String starters) throws Exception {
    Instance old = at(slot);
    if (!callersOf(slot).stream().allMatch(Instance::hasMoved) || !old.hasMoved()) {
      old.app.setStatus("OUT_OF_SERVICE"); // Eureka has no drain
      for (Instance caller : callersOf(slot)) {
        caller.app.awaitInstances(service(slot), at(slot + 3).app);
        caller.calls.next(1); // the in-flight call
      }
    }
    old.calls.close();
    old.app.stop();
    SampleProcess app = start(slot, starters, slot % 2 == 1 ? old.app.port() : Ports.free());
    running.set(slot, beginCalls(slot, app, starters));
    assertBalanced(slot);
  }

  /** Twice the share of two instances would be every call, so the bound is 1.5 times the share. */
  private void assertBalanced(int slot) {
    List<Integer> ports = new ArrayList<>();
    for (Instance caller : callersOf(slot)) {
      caller.app.awaitInstances(service(slot), at(slot).app, at(slot + 3).app);
      ports.addAll(caller.calls.next(SAMPLED_CALLS));
    }
    int calls = Collections.frequency(ports, at(slot).app.port());
    System.out.printf(
        "%s with %s got %d of %d calls beside %s%n",
        service(slot), at(slot).starters, calls, ports.size(), at(slot + 3).starters);
    assertThat(calls).isBetween(ports.size() / 4, ports.size() * 3 / 4);
  }

  private SampleProcess start(int slot, String starters, int port) throws IOException {
    return launcher.spring(
        starters,
        service(slot),
        port,
        "eureka.client.service-url.defaultZone=" + eureka.url() + "/eureka/",
        "eureka.client.registry-fetch-interval-seconds=5",
        "eureka.instance.hostname=localhost",
        "spring.cloud.loadbalancer.cache.enabled=false",
        "paceline.bind=" + gossip.get(slot),
        "paceline.join=" + String.join(",", gossip));
  }

  private Instance beginCalls(int slot, SampleProcess app, String starters) {
    Instance instance = new Instance(app, starters, new SteadyCalls(app, service(slot + 1)));
    history.add(instance);
    return instance;
  }

  private List<Instance> callersOf(int slot) {
    return List.of(at(slot + 2), at(slot + 5));
  }

  private Instance at(int slot) {
    return running.get(slot % SLOTS);
  }

  private static String service(int slot) {
    return SERVICES.get(slot % SERVICES.size());
  }
}
