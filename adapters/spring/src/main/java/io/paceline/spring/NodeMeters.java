package io.paceline.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.paceline.gossip.MemberMeters;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the running node's meters with the application's registry. A {@code MeterBinder} won't
 * work because it is bound only once, whereas a new node is created every time the context starts.
 */
final class NodeMeters implements SmartLifecycle {
  private final PacelineLifecycle lifecycle;
  private final ObjectProvider<MeterRegistry> registries;

  private volatile @Nullable String boundNode;

  NodeMeters(PacelineLifecycle lifecycle, ObjectProvider<MeterRegistry> registries) {
    this.lifecycle = lifecycle;
    this.registries = registries;
  }

  @Override
  public void start() {
    String name = lifecycle.stableName();
    registries.ifUnique(new MemberMeters(name, lifecycle.paceline()::metrics)::bindTo);
    boundNode = name;
  }

  @Override
  public void stop() {
    String node = boundNode;
    boundNode = null;
    if (node != null) {
      registries.ifUnique(registry -> removeMeters(registry, node));
    }
  }

  private static void removeMeters(MeterRegistry registry, String node) {
    registry.getMeters().stream()
        .filter(meter -> meter.getId().getName().startsWith("paceline."))
        .filter(meter -> node.equals(meter.getId().getTag("node")))
        .forEach(registry::remove);
  }

  @Override
  public boolean isRunning() {
    return boundNode != null;
  }
}
