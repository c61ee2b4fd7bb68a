package io.paceline.sidecar.agent;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.concurrent.Futures;
import io.paceline.gossip.cluster.Metric;
import io.paceline.kubernetes.KubernetesPods;
import io.paceline.kubernetes.PodsConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The agent's use of {@link KubernetesPods}, which may be off. No class of that module is loaded
 * then, so this one has no lambda that names one.
 */
final class AgentPods implements AutoCloseable {
  private final @Nullable KubernetesPods pods;

  /** Blocks as {@link KubernetesPods#connect} does. */
  AgentPods(Optional<PodsConfig> config) throws IOException {
    pods = config.isEmpty() ? null : KubernetesPods.connect(config.get());
  }

  /** If it is off, this removes the pods of an earlier run, which nothing would keep current. */
  void registerIn(Paceline paceline) {
    if (pods != null) {
      pods.registerIn(
          paceline.registry(),
          services ->
              Futures.logFailure(paceline.node().setIncompleteServices("kubernetes", services)));
      return;
    }
    for (ServiceInstance instance : paceline.registry().registrations()) {
      if (instance.id().startsWith(KubernetesPods.ID_PREFIX)
          && instance.meta().containsKey(KubernetesPods.UID_META)) {
        Futures.logFailure(paceline.registry().deregister(instance.id()));
      }
    }
  }

  /** They are listed in {@code docs/reference/metrics.md}. */
  List<Metric> metrics() {
    if (pods == null) {
      return List.of();
    }
    KubernetesPods.Status status = pods.status();
    return List.of(
        pods("registered", status.registered()),
        pods("invalid", status.invalid()),
        pods("refused", status.refused()),
        metric("pods.ignored", Metric.Kind.COUNTER, status.ignored()),
        metric("failures", Metric.Kind.COUNTER, status.failures()),
        metric("staleness.seconds", Metric.Kind.GAUGE, status.outOfContact().toSeconds()));
  }

  private static Metric pods(String state, long count) {
    return Metric.of("paceline.kubernetes.pods", Map.of("state", state), Metric.Kind.GAUGE, count);
  }

  private static Metric metric(String name, Metric.Kind kind, long value) {
    return Metric.of("paceline.kubernetes." + name, Map.of(), kind, value);
  }

  @Override
  public void close() {
    if (pods != null) {
      pods.close();
    }
  }
}
