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
 * Runs pairs of overlapping cluster events and compares how many calls fail through Paceline and
 * through a ClusterIP Service backed by the same pods. The {@code web} service has a pod on every
 * node. The {@code solo} service has a single pod on the affected node, so no other pod can mask an
 * outage.
 */
@Extended
@Tag("kubernetes")
class OverlappingEventsIT {
  /**
   * A regex that selects which {@link ClusterEvent} pairs to run. It is matched against the two
   * event names joined by a hyphen.
   */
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

  /** Two callers that target the same pods, one through Paceline and one through a Service. */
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
    // Expire conntrack entries for failed connections quickly. Otherwise, entries left by one event
    // pair would misroute Service calls during the next.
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

    // When a node goes down, Paceline may lose at most a fifth as many calls as the Service.
    // Rolling updates are the exception because they may delete the dead pod early, ending the
    // Service's failures too.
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

  /**
   * Runs two overlapping events and waits for the cluster to recover. Uses the caller's samples as
   * a clock.
   */
  private void overlap(ClusterEvent first, ClusterEvent second, WebTraffic caller) {
    String secondNode = second.needsAnotherNodeThan(first) ? "n3" : "n2";
    first.begin(cluster, "n2");
    long firstEndMillis = currentTimeMillis() + first.durationMin.toMillis();
    caller.awaitSample(currentTimeMillis() + 1000, sample -> true);
    second.begin(cluster, secondNode);
    long secondEndMillis = currentTimeMillis() + second.durationMin.toMillis();
    if (second == ClusterEvent.NO_API_SERVER) {
      // Restore the API server first, since it is needed to end the other event.
      caller.awaitSample(secondEndMillis, sample -> true);
      second.end(cluster, secondNode);
    }
    caller.awaitSample(Math.max(firstEndMillis, secondEndMillis), sample -> true);
    first.end(cluster, "n2");
    second.end(cluster, secondNode);
    cluster.shell(AWAIT_ROLLOUTS);
  }
}
