package io.paceline.sidecar.agent;

import io.paceline.catalog.internal.registry.OriginRegistry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.gossip.cluster.Metric;
import io.paceline.internal.wiring.PacelineRuntime;
import io.paceline.kubernetes.KubernetesPods;
import io.paceline.kubernetes.PodsConfig;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Connects the agent to {@link KubernetesPods} if {@code --kubernetes-node} is set. */
final class AgentPods implements AutoCloseable {
  private final @Nullable KubernetesPods pods;

  /**
   * Connects to Kubernetes if a configuration is given. Blocks while {@link KubernetesPods#connect}
   * runs.
   */
  AgentPods(Optional<PodsConfig> config) throws IOException {
    pods = config.isEmpty() ? null : KubernetesPods.connect(config.get());
  }

  /**
   * Starts registering the pods. If {@code --kubernetes-node} is not set, deregisters the pods left
   * over from an earlier run instead, because nothing would keep them up to date.
   */
  void registerIn(PacelineRuntime paceline) {
    if (pods != null) {
      pods.registerIn(paceline.gossipNode());
      return;
    }
    Futures.logFailure(
        new OriginRegistry(paceline.registry(), Origin.Kind.POD).deregisterRestored());
  }

  /** Returns whether the agent is still waiting for its node's initial pod list. */
  boolean isLoading() {
    return pods != null && !pods.hasServed();
  }

  /** Calls {@link KubernetesPods#handOver}, which blocks, and returns its result. */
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
