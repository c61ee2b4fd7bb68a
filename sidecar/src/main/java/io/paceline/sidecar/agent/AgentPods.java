package io.paceline.sidecar.agent;

import io.paceline.catalog.registry.local.OriginRegistry;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.common.concurrent.Futures;
import io.paceline.gossip.cluster.Metric;
import io.paceline.kubernetes.KubernetesPods;
import io.paceline.kubernetes.PodsConfig;
import io.paceline.wiring.PacelineRuntime;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Connects the agent to {@link KubernetesPods}, if it has {@code --kubernetes-node}. */
final class AgentPods implements AutoCloseable {
  private final @Nullable KubernetesPods pods;

  /** Blocks as {@link KubernetesPods#connect} does. */
  AgentPods(Optional<PodsConfig> config) throws IOException {
    pods = config.isEmpty() ? null : KubernetesPods.connect(config.get());
  }

  /**
   * Starts registering the pods. Without {@code --kubernetes-node}, it removes those of an earlier
   * run instead, because nothing would keep them current.
   */
  void registerIn(PacelineRuntime paceline) {
    if (pods != null) {
      pods.registerIn(paceline.gossipNode());
      return;
    }
    Futures.logFailure(
        new OriginRegistry(paceline.registry(), Origin.Kind.POD).deregisterRestored());
  }

  /** Returns whether the agent has yet to read the pods of its node for the first time. */
  boolean isLoading() {
    return pods != null && !pods.hasServed();
  }

  /** Blocks as {@link KubernetesPods#handOver} does, and returns its result. */
  boolean handOver() {
    return pods == null || pods.handOver();
  }

  List<Metric> metrics() {
    return pods == null ? List.of() : PodMetrics.of(pods.status());
  }

  @Override
  public void close() {
    if (pods != null) {
      pods.close();
    }
  }
}
