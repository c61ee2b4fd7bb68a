package io.paceline.simulator.swarm;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Simulates user operations: registering, updating and deregistering services, changing tags and
 * firing events. A restarted node re-registers its services, as an application does at startup. Not
 * thread-safe.
 */
final class Workload {
  private static final int MAX_TAG_CHARS = 450;
  private static final List<String> SERVICES = List.of("web", "db", "cache", "queue");

  private final Simulation simulation;
  private final SeededRandom random;
  private final Duration every;
  private final Map<String, Map<String, ServiceInstance>> desired = new LinkedHashMap<>();
  private int numbers;
  private boolean stopped;

  Workload(Simulation simulation, SeededRandom random, Duration every) {
    this.simulation = simulation;
    this.random = random;
    this.every = every;
  }

  void start() {
    if (!every.isZero()) {
      scheduleNext();
    }
  }

  void stop() {
    stopped = true;
  }

  /** Re-registers a node's services after a restart. */
  void reregister(VirtualNode node) {
    for (ServiceInstance instance : desired(node).values()) {
      node.command(new Command.Register(instance));
    }
  }

  private void scheduleNext() {
    simulation.schedule(
        Duration.ofNanos(1 + (long) (random.nextDouble() * 2 * every.toNanos())),
        () -> {
          if (!stopped) {
            change();
            scheduleNext();
          }
        });
  }

  private void change() {
    List<VirtualNode> able = simulation.nodes().stream().filter(Workload::isAble).toList();
    if (able.isEmpty()) {
      return;
    }
    VirtualNode node = able.get(random.nextInt(able.size()));
    switch (random.nextInt(6)) {
      case 0, 1 -> register(node, "s" + numbers++);
      case 2 -> idOf(node).ifPresent(id -> register(node, id));
      case 3 -> idOf(node).ifPresent(id -> deregister(node, id));
      case 4 -> setTags(node);
      default -> node.command(new Command.FireEvent(0, "deploy", Bytes.utf8("" + numbers++)));
    }
  }

  private static boolean isAble(VirtualNode node) {
    return node.isUp() && !node.isPaused() && node.localMember().status().isUp();
  }

  private void register(VirtualNode node, String id) {
    String service = SERVICES.get(random.nextInt(SERVICES.size()));
    ServiceInstance instance =
        InstanceBuilder.of(service)
            .node(node.name())
            .id(id)
            .port(1 + random.nextInt(60_000))
            .build();
    desired(node).put(id, instance);
    node.command(new Command.Register(instance));
  }

  /** Sets random tags. Some are close to the size limit, so that few updates fit in a packet. */
  private void setTags(VirtualNode node) {
    int length = random.nextInt(3) == 0 ? random.nextInt(MAX_TAG_CHARS) : 0;
    Map<String, String> tags = Map.of("number", numbers++ + "x".repeat(length));
    node.command(new Command.SetTags(node.tuning().addedTo(tags)));
  }

  private void deregister(VirtualNode node, String id) {
    desired(node).remove(id);
    node.command(new Command.Deregister(id));
  }

  private Optional<String> idOf(VirtualNode node) {
    List<String> ids = new ArrayList<>(desired(node).keySet());
    return ids.isEmpty() ? Optional.empty() : Optional.of(ids.get(random.nextInt(ids.size())));
  }

  private Map<String, ServiceInstance> desired(VirtualNode node) {
    return desired.computeIfAbsent(node.name(), name -> new LinkedHashMap<>());
  }
}
