package io.paceline.system.kubernetes;

import static java.lang.System.currentTimeMillis;

import io.paceline.testing.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets two events overlap, and counts the calls that fail meanwhile through Paceline and through a
 * ClusterIP Service of the same pods. The service {@code web} has a pod on each node. The service
 * {@code solo} has one pod, on the affected node, so that no other pod hides a gap.
 */
@Extended
@Tag("kubernetes")
class OverlappingEventsIT {
  /** A regular expression for the names of two {@link ClusterEvent}s, joined by a hyphen. */
  private static final String PAIRS =
      System.getProperty("kubernetes.pairs", "UPGRADE-(ROLLING_UPDATE|SHUTDOWN)");

  private static final String WORKLOADS =
      """
      kubectl set resources deployment web --requests cpu=100m # or a starting agent may starve them
      kubectl get deployment web -o yaml | sed 's/: web$/: solo/' |
        kubectl patch --local -f - -o yaml -p '{"spec": {"replicas": 1, "template": {"spec":
          {"hostname": "web-solo", "nodeSelector": {"kubernetes.io/hostname": "n2"}}}}}' | kubectl create -f -
      kubectl patch deployment web -p '{"spec": {"template": {"spec": {"topologySpreadConstraints": [{
        "topologyKey": "kubernetes.io/hostname", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "nodeTaintsPolicy": "Honor",
        "labelSelector": {"matchLabels": {"app": "web"}}, "matchLabelKeys": ["pod-template-hash"]}]}}}}'
      kubectl expose deployment web
      kubectl expose deployment solo
      """;

  private static final String AWAIT_ROLLOUTS =
      """
      kubectl -n paceline wait daemonset/paceline --for jsonpath='{.status.numberReady}'=3 --timeout 3m
      kubectl -n paceline rollout status daemonset/paceline
      kubectl rollout status deployment
      while [ -n "$(kubectl get pods -A -o jsonpath='{..deletionTimestamp}')" ]; do sleep 1; done
      kubectl -n paceline rollout status daemonset/paceline
      """;

  private static final String SPREAD_PODS =
      """
      until [ $(kubectl get pods -l app=web -o jsonpath='{..nodeName}' | xargs -n 1 | sort -u | wc -l) = 3 ]; do
        kubectl delete pods -l app=web --now
        kubectl rollout status deployment/web
      done
      """;

  /** Two callers of the same pods. */
  private record Callers(WebTraffic paceline, WebTraffic service) implements AutoCloseable {
    Callers(LocalKubernetes cluster, String name) {
      this(WebTraffic.fromPod(cluster, name), WebTraffic.throughService(cluster, name));
    }

    @Override
    public void close() {
      paceline.close();
      service.close();
    }
  }

  private final LocalKubernetes cluster;
  private final SoftAssertions softly = new SoftAssertions();

  OverlappingEventsIT(@TempDir Path folder) throws IOException {
    cluster = new LocalKubernetes(LocalKubernetes.FAMILY, folder);
  }

  @Test
  void paceline_loses_no_more_calls_than_a_service() throws IOException {
    try (cluster) {
      cluster.start();
      install();
      comparePairs();
    }
    softly.assertAll();
  }

  private void install() {
    new KubernetesGuide().tutorial().forEach(cluster::shell);
    cluster.shell(WORKLOADS + AWAIT_ROLLOUTS);
    WebTraffic.createPod(cluster, "n1");
    // The failed connections of one pair would misdirect calls to the Service during the next one.
    cluster.shell("cluster on n1 sysctl net.netfilter.nf_conntrack_tcp_timeout_syn_sent=5");
  }

  private void comparePairs() {
    try (Callers web = new Callers(cluster, "web");
        Callers solo = new Callers(cluster, "solo")) {
      for (ClusterEvent first : ClusterEvent.values()) {
        for (ClusterEvent second : ClusterEvent.values()) {
          if (first.compareTo(second) < 0 && (first + "-" + second).matches(PAIRS)) {
            compare(first, second, web, solo);
          }
        }
      }
    }
  }

  private void compare(ClusterEvent first, ClusterEvent second, Callers web, Callers solo) {
    cluster.shell(SPREAD_PODS);
    web.paceline.awaitSample(currentTimeMillis() + 2000, s -> s.addresses().size() == 3);
    solo.paceline.awaitSample(currentTimeMillis(), s -> !s.callFailed());

    long fromMillis = currentTimeMillis();
    overlap(first, second, web.service);
    long toMillis = currentTimeMillis();

    // A rolling update may delete the dead pod early, which also stops the Service's failures.
    int factor = second.endsNode() && first != ClusterEvent.ROLLING_UPDATE ? 5 : 1;
    List<Object> row = new ArrayList<>(List.of(first.description, second.description));
    row.add(web.paceline.between(fromMillis, toMillis).size());
    for (Callers callers : second.endsNode() ? List.of(web) : List.of(web, solo)) {
      int lost = callers.paceline.reportFailures(fromMillis, toMillis);
      int lostByService = callers.service.reportFailures(fromMillis, toMillis);
      row.addAll(List.of(lost, lostByService));
      softly
          .assertThat(lost)
          .as("%s-%s", first, second)
          .isLessThanOrEqualTo(lostByService / factor);
    }
    row.forEach(cell -> System.out.print("| " + cell + " "));
    System.out.println("|");
  }

  /** Returns when the cluster has recovered. The caller's samples measure the time. */
  private void overlap(ClusterEvent first, ClusterEvent second, WebTraffic caller) {
    String secondNode = second.needsAnotherNodeThan(first) ? "n3" : "n2";
    first.begin(cluster, "n2");
    long firstEndMillis = currentTimeMillis() + first.durationMin.toMillis();
    caller.awaitSample(currentTimeMillis() + 1000, sample -> true);
    second.begin(cluster, secondNode);
    long secondEndMillis = currentTimeMillis() + second.durationMin.toMillis();
    if (second == ClusterEvent.NO_API_SERVER) {
      // The first event cannot be ended without the API server.
      caller.awaitSample(secondEndMillis, sample -> true);
      second.end(cluster, secondNode);
    }
    caller.awaitSample(Math.max(firstEndMillis, secondEndMillis), sample -> true);
    first.end(cluster, "n2");
    second.end(cluster, secondNode);
    cluster.shell(AWAIT_ROLLOUTS);
  }
}
