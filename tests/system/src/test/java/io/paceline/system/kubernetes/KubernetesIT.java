package io.paceline.system.kubernetes;

import static io.paceline.system.kubernetes.LocalKubernetes.FAMILY;
import static io.paceline.system.kubernetes.LocalKubernetes.NODES;
import static io.paceline.system.kubernetes.LocalKubernetes.patiently;
import static java.lang.System.currentTimeMillis;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import io.paceline.system.kubernetes.TimedOutput.Line;
import io.paceline.system.kubernetes.WebTraffic.Sample;
import io.paceline.testing.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands from the Kubernetes tutorial and how-to guide in a real cluster while clients
 * continuously resolve and call a service. This is a single test because each section builds on the
 * previous ones. Timings are printed but not asserted. See README.md for options.
 */
@Extended
@Tag("deploy")
class KubernetesIT {
  private static final boolean FAULTS = Boolean.getBoolean("kubernetes.faults");
  private static final String AGENTS = "pods -n paceline -l app.kubernetes.io/component=agent";

  private final long startMillis = currentTimeMillis();
  private final KubernetesGuide guide = new KubernetesGuide();
  private final LocalKubernetes cluster;
  private final ChartFeatures features;
  private final List<WebTraffic> callers = new ArrayList<>();
  private final List<String> table = new ArrayList<>();

  /**
   * Collects failures that don't affect later steps so the test can keep going, since a run takes
   * minutes.
   */
  private final SoftAssertions softly = new SoftAssertions();

  /**
   * Checks deferred until the end of the test. Running one immediately would mean waiting 5 s for
   * its last lookup to finish.
   */
  private final List<Runnable> evaluations = new ArrayList<>();

  KubernetesIT(@TempDir Path folder) throws IOException {
    cluster = new LocalKubernetes(FAMILY, folder);
    features = new ChartFeatures(cluster, folder);
  }

  @Test
  void the_guide_works_and_no_update_fails_a_lookup_or_a_call() throws IOException {
    try (cluster) {
      step("start the cluster, build the image", cluster::start);
      try {
        followGuide();
        if (FAMILY.equals("ipv4")) {
          cluster.shell("kubectl delete namespace blog --wait=false");
          cluster.shell("kubectl delete namespace paceline");
          features.verify();
        }
      } catch (AssertionError | RuntimeException e) {
        printState();
        softly.assertionErrorsCollected().forEach(System.out::println);
        throw e;
      } finally {
        callers.forEach(WebTraffic::close);
        System.out.printf("%n| %s | from | measured |%n|---|---|---|%n", FAMILY);
        table.forEach(System.out::println);
      }
    }
    assertThat(guide.remaining()).containsExactly("1. Build the image", "Before you start");
    System.out.printf(
        "%nin all %d s; load average %s",
        (currentTimeMillis() - startMillis) / 1000, Files.readString(Path.of("/proc/loadavg")));
    softly.assertAll();
  }

  private void followGuide() {
    step("the tutorial, which is then repeated", () -> guide.tutorial().forEach(cluster::shell));
    String secrets = secrets();
    assertAllAlive(run("2. Install the chart"), 6); // three agents and three sidecars;
    run("3. Send queries for `.consul` to the agents");
    run("4. Describe the service");
    assertThat(run("5. Start the pods, and call them")).containsPattern("(?m)^web-\\S+$");
    WebTraffic.createPod(cluster, "n3");
    callers.add(WebTraffic.fromPod(cluster));

    upgradeAgents("Join from outside the cluster", "to the nodes' network");
    run("Join from outside the cluster");
    assertThat(run("Join from outside the cluster"))
        .containsPattern("(?s)( 8080 .*){3}")
        .containsPattern("Name:\\s+db.service.consul");
    callers.add(WebTraffic.fromOutside(cluster));
    upgradeAgents("Upgrade or change settings", "on the nodes' network");
    assertThat(secrets()).as("the key and the tokens").isEqualTo(secrets);
    updateApplication();

    assertThat(run("Use the HTTP API from a pod")).contains("\"web\"", "\"db\"");
    assertThat(run("Add a sidecar to a pod")).contains("\"cart\"", "\"web\"");
    step("kill the sidecar", this::killSidecar);
    assertNoWarnings();
    step(
        // This must follow the check for warnings because rejected requests are logged as warnings.
        "the permissions of the tokens", this::assertPermissionsOfTokens);
    evaluations.forEach(Runnable::run);
    assertThat(run("Rotate the gossip key")).containsOnlyOnce("7 of 7");

    if (FAULTS) {
      step("kill each agent", this::killEachAgent);
      step("crash and reboot a node", this::crashAndRebootNode);
    }
    callers.forEach(WebTraffic::close);
    uninstall();

    CompletableFuture<String> alone =
        CompletableFuture.supplyAsync(() -> run("Install only sidecars"));
    // The first block under this heading renders the manifests.
    run("Install without Helm");
    run("Install without Helm");
    alone.join();
    awaitAllAlive("-n paceline daemonset/paceline", 3);
    awaitAllAlive("-n blog deployment/blog", 2);
  }

  // ---- updates ----

  private void upgradeAgents(String heading, String how) {
    // Check the logs now, before the upgrade deletes them along with the pods.
    assertNoWarnings();
    Set<String> pods = addresses("pods -l app=web");
    callers.forEach(
        caller -> caller.awaitSample(currentTimeMillis(), s -> s.addresses().equals(pods)));
    String uids = "kubectl get " + AGENTS + " -o jsonpath='{.items[*].metadata.uid}'";
    String[] replaced = cluster.shell(uids).split(" ", -1);
    long fromMillis = currentTimeMillis();
    try (TimedOutput exits =
        cluster.watch(AGENTS, "{.status.containerStatuses[0].state.terminated.exitCode}")) {
      run(heading);
      softly
          .assertThat(exits.lines().stream().map(Line::text).distinct())
          .as("exit codes")
          .containsOnly("", "0");
    }
    long toMillis = currentTimeMillis();
    assertThat(cluster.shell(uids)).doesNotContain(replaced);
    for (WebTraffic caller : callers) {
      evaluations.add(
          () ->
              assertLookups(
                  "`helm upgrade`, " + how, caller, caller.between(fromMillis, toMillis), pods));
    }
  }

  private void assertLookups(
      String row, WebTraffic caller, List<Sample> samples, Set<String> pods) {
    List<Sample> wrong = samples.stream().filter(s -> !s.addresses().equals(pods)).toList();
    report(row, caller, "%d of %d lookups failed or wrong", wrong.size(), samples.size());
    assertThat(samples).isNotEmpty();
    softly
        .assertThat(wrong)
        .as("%s: lookups from %s other than %s", row, caller.place(), pods)
        .isEmpty();
  }

  private void updateApplication() {
    Set<String> old = addresses("pods -l app=web");
    Map<String, Long> readyMillis = new HashMap<>();
    Map<String, Long> terminatingMillis = new HashMap<>();
    long fromMillis = currentTimeMillis();
    String fields =
        "{.status.podIP}|{.status.conditions[?(@.type==\"Ready\")].status}|{.metadata.deletionTimestamp}";
    try (TimedOutput changes = cluster.watch("pods -l app=web", fields)) {
      patiently().until(() -> changes.lines().size() >= old.size());
      run("Update an application without failed requests");
      patiently().until(() -> addresses("pods -l app=web").stream().noneMatch(old::contains));
      for (Line line : changes.lines()) {
        String[] pod = line.text().split("\\|", -1);
        if (!pod[0].isEmpty() && !pod[2].isEmpty()) {
          terminatingMillis.putIfAbsent(WebTraffic.canonical(pod[0]), line.atMillis());
        } else if (pod[1].equals("True") && !old.contains(WebTraffic.canonical(pod[0]))) {
          readyMillis.putIfAbsent(WebTraffic.canonical(pod[0]), line.atMillis());
        }
      }
    }
    long toMillis = currentTimeMillis();
    assertThat(terminatingMillis).containsOnlyKeys(old);
    assertThat(readyMillis).hasSameSizeAs(old);
    for (WebTraffic caller : callers) {
      evaluations.add(
          () -> {
            List<Sample> samples = caller.between(fromMillis, toMillis);
            List<Sample> failed = samples.stream().filter(Sample::callFailed).toList();
            report(
                "rolling update of the Deployment",
                caller,
                "%d of %d calls failed",
                failed.size(),
                samples.size());
            reportDelays("pod ready → in every answer", caller, samples, readyMillis, true);
            reportDelays(
                "pod terminating → in no answer", caller, samples, terminatingMillis, false);
            softly.assertThat(failed).as("failed calls from %s", caller.place()).isEmpty();
          });
    }
  }

  private void reportDelays(
      String row, WebTraffic caller, List<Sample> samples, Map<String, Long> changes, boolean in) {
    LongSummaryStatistics delays = new LongSummaryStatistics();
    changes.forEach(
        (pod, at) ->
            delays.accept(
                WebTraffic.delayMillis(at, samples, s -> s.addresses().contains(pod) == in)));
    report(row, caller, "%d to %d ms", delays.getMin(), delays.getMax());
  }

  // ---- tokens and sidecars ----

  private void assertPermissionsOfTokens() {
    String pod = addresses("pods -l app=web").iterator().next();
    String check = "{\"HTTP\": \"http://%s:8080\", \"Interval\": \"1m\"}".formatted(inUrl(pod));
    String register = "/v1/agent/service/register -X PUT -d '{\"Name\": \"%s\", \"Check\": %s}'";

    softly.assertThat(status("paceline", "prometheus", "/metrics")).isEqualTo(200);
    softly.assertThat(status("paceline", "operator", "/v1/operator/keyring")).isEqualTo(200);
    softly.assertThat(status("paceline", "application", "/v1/catalog/services")).isEqualTo(200);
    softly.assertThat(status("paceline", "application", "/v1/operator/keyring")).isEqualTo(403);
    softly.assertThat(status("default", "report", "/v1/agent/leave -X PUT")).isEqualTo(403);
    softly.assertThat(status("default", "report", register.formatted("web", check))).isEqualTo(403);
    softly
        .assertThat(status("default", "report", register.formatted("report", check)))
        .isEqualTo(200);
  }

  /** Sends a request to the agent on n1 and returns the HTTP status code. */
  private int status(String namespace, String token, String request) {
    String script =
        """
        token=$(kubectl -n %s get secret paceline-token-%s -o jsonpath='{.data.token}' | base64 -d)
        curl -gs -o /dev/null -w '%%{http_code}' -H "X-Consul-Token: $token" http://%s:8500%s
        """;
    String agent = inUrl(cluster.isIpv6() ? "fd77::11" : "198.19.0.11");
    return Integer.parseInt(cluster.shell(script.formatted(namespace, token, agent, request)));
  }

  private static String inUrl(String address) {
    return address.contains(":") ? "[" + address + "]" : address;
  }

  private void killSidecar() {
    String get = "kubectl -n shop get pods -o jsonpath='{.items[0]%s}'";
    String sidecar = ".status.initContainerStatuses[0]";
    String node = cluster.shell(get.formatted(".spec.nodeName"));
    String killed = cluster.shell(get.formatted(sidecar + ".containerID"));
    kill(node, killed);
    patiently().until(() -> cluster.shell(get.formatted(sidecar + ".restartCount")).equals("1"));
    String services =
        "kubectl -n shop exec deployment/cart -c cart -- wget -qO-"
            + " http://127.0.0.1:8500/v1/agent/services";
    patiently().untilAsserted(() -> assertThat(cluster.shell(services)).contains("\"cart\""));

    cluster.shell("kubectl -n shop scale deployment cart --replicas 0");
    patiently().until(() -> cluster.shell("kubectl -n shop get pods -o name").isEmpty());
    softly
        .assertThat(cluster.shell("kubectl -n shop get events"))
        .doesNotContain("FailedPreStopHook");
    softly
        .assertThat(cluster.shell("dig -p 8600 @127.0.0.1 cart.service.consul"))
        .contains("NXDOMAIN");
  }

  private void kill(String node, String containerId) {
    String id = containerId.replace("containerd://", "");
    cluster.run("on", node, "ctr", "-n", "k8s.io", "task", "kill", "-s", "KILL", id);
  }

  // ---- faults ----

  /**
   * Kills each agent in turn. Failed lookups are reported but don't fail the test, because the DNS
   * Service briefly keeps sending queries to a killed agent.
   */
  private void killEachAgent() {
    Set<String> pods = addresses("pods -l app=web");
    long fromMillis = currentTimeMillis();
    for (String node : NODES) {
      String get =
          "kubectl get %s --field-selector spec.nodeName=%s -o jsonpath='{.items[0].status.containerStatuses[0]%%s}'"
              .formatted(AGENTS, node);
      kill(node, cluster.shell(get.formatted(".containerID")));
      patiently().until(() -> cluster.shell(get.formatted(".restartCount")).equals("1"));
      patiently().until(() -> cluster.shell(get.formatted(".ready")).equals("true"));
    }
    long toMillis = currentTimeMillis();
    for (WebTraffic caller : callers) {
      List<Sample> samples = caller.between(fromMillis, toMillis);
      report(
          "each agent is killed in turn",
          caller,
          "of %d lookups, %d failed and %d lacked a pod",
          samples.size(),
          samples.stream().filter(s -> !s.isAnswered()).count(),
          samples.stream().filter(s -> s.isAnswered() && !s.addresses().equals(pods)).count());
    }
  }

  /** Crashes and reboots n2, the node that runs neither CoreDNS nor the caller. */
  private void crashAndRebootNode() {
    String onNode = "pods -l app=web --field-selector spec.nodeName=n2";
    for (int replicas = 4; addresses(onNode).isEmpty() && replicas < 9; replicas++) {
      cluster.shell(
          "kubectl scale deployment web --replicas "
              + replicas
              + "; kubectl rollout status deployment/web");
    }
    Set<String> lost = addresses(onNode);
    assertThat(lost).as("pods of web on n2").isNotEmpty();
    cluster.shell("kubectl cordon n2; kubectl expose deployment web");
    long crashedMillis;
    long removedMillis;
    try (TimedOutput slices =
        cluster.watch(
            "endpointslices -l kubernetes.io/service-name=web",
            "{.endpoints[?(@.nodeName==\"n2\")].conditions.ready}")) {
      patiently().until(() -> slices.lines().stream().anyMatch(l -> l.text().contains("true")));
      crashedMillis = currentTimeMillis();
      cluster.run("crash", "n2");
      removedMillis =
          patiently()
              .until(
                  () -> slices.lines().get(slices.lines().size() - 1),
                  l -> !l.text().contains("true"))
              .atMillis();
    }
    for (WebTraffic caller : callers) {
      List<Sample> samples = caller.between(crashedMillis, removedMillis);
      report(
          "node crashes → its pods in no answer",
          caller,
          "%.1f s; EndpointSlices %.1f s; %d of %d lookups failed",
          WebTraffic.delayMillis(crashedMillis, samples, s -> !hasAny(s, lost)) / 1000.0,
          (removedMillis - crashedMillis) / 1000.0,
          samples.stream().filter(s -> !s.isAnswered()).count(),
          samples.size());
    }
    cluster.shell("kubectl delete --force " + onNode);
    reboot(lost);
  }

  /**
   * Reboots n2 and starts unrelated pods that reuse the lost pods' addresses. Lookups must not
   * return those addresses.
   */
  private void reboot(Set<String> lost) {
    long fromMillis = currentTimeMillis();
    cluster.run("boot", "n2");
    String others = "pods -l app=other";
    for (int i = 0; !addresses(others).containsAll(lost); i++) {
      assertThat(i).as("pods that were started to reuse %s", lost).isLessThan(20);
      cluster.shell(
          """
          kubectl run other-%d -l app=other --image busybox:1.38 --overrides '{"spec": {"nodeName": "n2"}}' -- httpd -f -p 8080
          kubectl wait %s --for condition=Ready --timeout 3m
          """
              .formatted(i, others));
    }
    cluster.shell("kubectl uncordon n2");
    patiently()
        .until(
            () ->
                cluster
                    .shell("paceline members")
                    .lines()
                    .anyMatch(l -> l.matches("n2 .* alive.*")));
    cluster.shell("kubectl wait " + AGENTS + " --for condition=Ready --timeout 3m");
    long toMillis = currentTimeMillis() + 10_000;
    for (WebTraffic caller : callers) {
      List<Sample> samples = caller.between(fromMillis, toMillis);
      List<Sample> wrong = samples.stream().filter(s -> hasAny(s, lost)).toList();
      report(
          "node reboots, addresses are reused",
          caller,
          "%d of %d answers had a deleted pod",
          wrong.size(),
          samples.size());
      softly.assertThat(wrong).isEmpty();
    }
  }

  private static boolean hasAny(Sample sample, Set<String> addresses) {
    return sample.addresses().stream().anyMatch(addresses::contains);
  }

  // ---- uninstall and helpers ----

  private void uninstall() {
    List<Path> data =
        NODES.stream().map(n -> cluster.varLib(n).resolve("paceline-kubernetes/data")).toList();
    assertThat(data).allSatisfy(folder -> assertThat(folder.resolve("keyring")).exists());
    run("Uninstall");
    assertThat(cluster.shell("kubectl -n kube-system get configmap coredns -o yaml"))
        .doesNotContain("consul:53");
    run("Uninstall");
    assertThat(data).allSatisfy(folder -> assertThat(folder).doesNotExist());
    assertThat(cluster.shell("kubectl get secrets -A -o name")).doesNotContain("paceline");
  }

  private void assertNoWarnings() {
    String logs =
        "kubectl logs -n paceline -l app.kubernetes.io/component=agent --tail -1 --prefix";
    String lines = cluster.shell(logs + "; [ ! -e agent.log ] || cat agent.log");
    assertThat(lines).contains("[INFO]");
    softly
        .assertThat(lines.lines().filter(line -> line.matches(".*\\b(WARN|WARNING|ERROR)\\b.*")))
        // Ignore the sidecar this test kills, since it may be declared dead before it restarts.
        .filteredOn(line -> !line.contains("member-failed: cart-"))
        .allMatch(line -> line.contains("tokens cross the network unencrypted"));
  }

  private void awaitAllAlive(String workload, int members) {
    String command = "kubectl exec " + workload + " -c paceline -- paceline members";
    patiently().untilAsserted(() -> assertAllAlive(cluster.shell(command), members));
  }

  private static void assertAllAlive(String list, int members) {
    assertThat(list.lines().filter(line -> line.contains(" alive"))).as(list).hasSize(members);
  }

  private String secrets() {
    return cluster.shell(
        "kubectl -n paceline get secrets -l app.kubernetes.io/name=paceline -o"
            + " jsonpath='{.items[*].data}' | sha256sum");
  }

  private Set<String> addresses(String pods) {
    String get = "kubectl get %s -o jsonpath='{range .items[*]}{.status.podIP}{\"\\n\"}{end}'";
    return cluster
        .shell(get.formatted(pods))
        .lines()
        .filter(address -> !address.isEmpty())
        .map(WebTraffic::canonical)
        .collect(Collectors.toSet());
  }

  /** Runs the next command block under the given guide heading and returns its output. */
  private String run(String heading) {
    StringBuilder output = new StringBuilder();
    step(heading, () -> output.append(cluster.shell(guide.take(heading))));
    return output.toString();
  }

  private void step(String name, Runnable action) {
    long fromMillis = currentTimeMillis();
    action.run();
    long toMillis = currentTimeMillis();
    System.out.printf(
        "%4d s: %s (%d s)%n",
        (toMillis - startMillis) / 1000, name, (toMillis - fromMillis) / 1000);
  }

  @FormatMethod
  private void report(
      String row, WebTraffic caller, @FormatString String format, Object... values) {
    table.add("| %s | %s | %s |".formatted(row, caller.place(), String.format(format, values)));
  }

  private void printState() {
    System.out.println(
        cluster.shell(
            """
            set +e
            kubectl get pods -A -o wide; kubectl get events -A --field-selector type=Warning
            for namespace in paceline default shop blog; do
              kubectl logs -n $namespace -l paceline.io/member -c paceline --tail 60 --prefix
            done
            tail -60 agent.log; true
            """));
  }
}
