package io.paceline.sidecar.agent;

import static io.paceline.gossip.internal.metrics.MetricFamily.counter;
import static io.paceline.gossip.internal.metrics.MetricFamily.gauge;

import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.metrics.MetricFamily;
import io.paceline.kubernetes.KubernetesPods;
import java.util.List;

/** Exposes metrics about the annotated pods on a Kubernetes node. */
final class PodMetrics {
  private static final MetricFamily PODS =
      gauge(
              "paceline.kubernetes.pods",
              "Annotated pods on this Kubernetes node. If a pod is invalid or refused, a"
                  + " Kubernetes event on that pod gives the reason.")
          .tag("state", "registered", "invalid", "refused");
  private static final MetricFamily IGNORED =
      counter(
          "paceline.kubernetes.pods.ignored",
          "Pod updates that were ignored because the Kubernetes node has too many annotated pods.");
  private static final MetricFamily FAILURES =
      counter(
          "paceline.kubernetes.failures",
          "Failed requests for the pod list, plus watches that ended early.");
  private static final MetricFamily STALENESS =
      gauge(
          "paceline.kubernetes.staleness.seconds",
          "Time since the agent noticed that it had lost contact with the API server. The"
              + " value is 0 while the agent is watching the pods.");

  private PodMetrics() {}

  static List<Metric> of(KubernetesPods.Status status) {
    return List.of(
        PODS.of(status.registered(), "registered"),
        PODS.of(status.invalid(), "invalid"),
        PODS.of(status.refused(), "refused"),
        IGNORED.of(status.ignored()),
        FAILURES.of(status.failures()),
        STALENESS.of(status.outOfContact().toSeconds()));
  }
}
