package io.paceline.kubernetes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.embedded.DefaultGossipNode;
import io.paceline.gossip.internal.embedded.GossipConfig;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs real members and the real Kubernetes client against {@link FakeControlPlane}. {@link
 * RealApiServerTest} repeats these tests against kube-apiserver. Each test has its own node.
 */
@SuppressWarnings("NullAway.Init") // each test starts the member itself
class KubernetesPodsTest {
  static final Duration PATIENCE = ofSeconds(60);
  private static final AtomicInteger nodes = new AtomicInteger();

  @TempDir Path directory;
  final String node = "node-" + nodes.incrementAndGet();
  private final Kubelet kubelets = new Kubelet(Ports.free());
  private Duration firstList = PATIENCE;
  private Duration handOver = PATIENCE;
  private ControlPlane api;
  ApiServerPath network;
  private DefaultGossipNode member;
  KubernetesPods pods;
  private final List<AutoCloseable> others = new ArrayList<>();

  ControlPlane controlPlane() throws IOException {
    FakeControlPlane fake = new FakeControlPlane(Files.createDirectory(directory.resolve("api")));
    others.add(fake);
    return fake;
  }

  @BeforeEach
  void mountAccount() throws Exception {
    api = controlPlane();
    Files.copy(api.caFile(), directory.resolve("ca.crt"));
    Files.writeString(directory.resolve("token"), api.token("agent"));
    network = new ApiServerPath(api.port());
  }

  @AfterEach
  void stopAll() throws Exception {
    stop();
    for (AutoCloseable other : others) {
      other.close();
    }
    network.close();
  }

  private void start(String bootId) throws IOException {
    Path data = directory.resolve("data");
    pods =
        KubernetesPods.connect(
            config(Optional.of(data)), times(ofSeconds(10), ofSeconds(10)), kubelets, bootId);
    member =
        DefaultGossipNode.bind(GossipConfig.local(node).bind("127.0.0.1", 0).dataDir(data).build());
    pods.registerIn(member);
    member.startGossip();
  }

  PodsConfig config(Optional<Path> data) {
    URI server = URI.create("https://127.0.0.1:" + network.port() + "/");
    return new PodsConfig(node, server, directory, List.of("default:web"), data);
  }

  PodTimes times(Duration request, Duration list) {
    return new PodTimes(
        ofSeconds(1),
        request,
        list,
        firstList,
        ofMillis(1),
        ofMillis(200),
        PATIENCE,
        ofMillis(500),
        handOver);
  }

  /** Starts the agent and waits until its first watch is established. */
  void start() throws IOException {
    start("boot-1");
    await(() -> pods.status().outOfContact().isZero());
  }

  private void stop() {
    pods.close();
    member.abort();
  }

  private TestPod pod(String name) {
    return new TestPod(node + "-" + name, "web").node(node);
  }

  TestPod create(String name) throws Exception {
    TestPod pod = pod(name);
    api.create(pod);
    return pod;
  }

  ServiceView web() {
    return member.catalog().lookupRegistered("web");
  }

  private ServiceInstance only() {
    assertThat(web().entries()).hasSize(1);
    return web().entries().get(0).instance();
  }

  private boolean shows(TestPod... expected) {
    return web().entries().stream()
        .map(entry -> entry.instance().meta().get("pod-name"))
        .sorted()
        .toList()
        .equals(List.of(expected).stream().map(pod -> pod.name).sorted().toList());
  }

  static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(ofMillis(20)).until(condition);
  }

  @Test
  @Promise("H1")
  void follows_the_lifecycle_of_a_pod_of_its_own_node_only() throws Exception {
    start();
    api.create(pod("elsewhere").node("another"));
    TestPod pod = pod("a").ready(false).addresses("fd00::1", "10.0.0.1");

    api.create(pod);
    await(() -> shows(pod));
    assertThat(only().health()).isEqualTo(HealthStatus.CRITICAL);
    assertThat(only().address()).contains("fd00::1");

    api.update(pod.ready(true));
    await(() -> only().health() == HealthStatus.PASSING);

    api.delete(pod, 30);
    await(() -> only().drainingUntil().isPresent());

    api.delete(pod, 0);
    await(() -> web().isAbsent());
    assertThat(pods.status().failures()).as("no list was needed").isZero();
  }

  @Test
  void reads_all_pages_of_the_list_and_removes_an_evicted_pod() throws Exception {
    TestPod evicted = create("evicted");
    for (int i = 0; i < 25; i++) {
      create("p" + i);
    }
    start();
    assertThat(pods.status().registered()).isEqualTo(26);

    api.update(evicted.phase("Failed").ready(false));

    await(() -> pods.status().registered() == 25);
  }

  @Test
  @Promise("H1")
  void reports_each_problem_once_even_over_a_restart() throws Exception {
    TestPod invalid = pod("invalid").annotate("port", "https");
    api.create(invalid);
    start();
    await(() -> !api.events(invalid).isEmpty());
    stop();

    start();
    TestPod refused = pod("refused").annotate("service", "billing");
    api.create(refused);
    await(() -> !api.events(refused).isEmpty());

    assertThat(api.events(invalid))
        .containsExactly(
            "InvalidAnnotation: paceline.io/port (\"https\") must be 1 to 65535, or the name of a"
                + " container's port");
    assertThat(api.events(refused)).singleElement().asString().startsWith("RegistrationRefused");
    assertThat(member.registry().registrations()).isEmpty();
  }

  @Test
  void during_an_outage_the_instances_stay_but_are_not_current() throws Exception {
    TestPod old = create("old");
    start();

    network.cut();
    api.delete(old, 0);
    TestPod next = create("new");
    await(() -> !web().freshness().isCurrent());
    assertThat(shows(old)).isTrue();

    network.repair();
    await(() -> web().freshness().isCurrent());
    assertThat(shows(next)).isTrue();
  }

  @Test
  void replaces_a_connection_that_has_died_silently() throws Exception {
    TestPod pod = create("a");
    start();

    network.silence();
    api.delete(pod, 0);
    network.repair();

    await(() -> web().isAbsent());
  }

  @Test
  void uses_the_token_that_is_in_the_file_now() throws Exception {
    create("a");
    start();

    Files.writeString(directory.resolve("token"), api.token("stranger"));
    await(() -> !web().freshness().isCurrent());

    Files.writeString(directory.resolve("token"), api.token("agent"));
    await(() -> web().freshness().isCurrent());
  }

  @Test
  void a_replaced_agent_shows_the_stored_instances_without_waiting_for_a_list() throws Exception {
    TestPod kept = create("kept");
    TestPod gone = create("gone");
    start();
    stop();
    api.delete(gone, 0);

    network.silence();
    firstList = Duration.ofDays(1);
    start("boot-1");
    assertThat(shows(kept, gone)).isTrue();

    network.cut();
    network.repair();
    await(() -> shows(kept));
  }

  @Test
  void after_a_reboot_no_stored_instance_is_shown_and_none_is_reported_missing() throws Exception {
    TestPod pod = create("a");
    start();
    stop();

    network.cut();
    firstList = ofMillis(50);
    start("boot-2");
    assertThat(web().entries()).isEmpty();
    await(() -> web().isInconclusive());
    assertThat(pods.hasServed()).isFalse();

    network.repair();
    await(() -> shows(pod));
  }

  @Test
  void after_a_crash_no_pod_that_was_deleted_meanwhile_is_shown() throws Exception {
    TestPod kept = create("kept");
    TestPod deleted = create("deleted");
    TestPod terminating = create("terminating");
    start();
    Path record = directory.resolve("data/kubernetes-run");
    byte[] whileRunning = Files.readAllBytes(record);
    stop();
    Files.write(record, whileRunning);
    api.delete(deleted, 0);
    api.delete(terminating, 30);

    start("boot-1");

    assertThat(shows(kept)).isTrue();
  }

  @Test
  void a_readiness_gate_opens_when_its_pod_is_registered() throws Exception {
    TestPod refused = pod("refused").gated().annotate("service", "billing");
    TestPod registered = pod("registered").gated();
    api.create(refused);
    api.create(registered);

    start();

    await(() -> api.conditions(registered).contains("paceline.io/registered"));
    assertThat(api.conditions(registered)).contains("Ready");
    assertThat(api.conditions(refused)).containsExactly("Ready");
  }

  // In the following tests, the member under test stands in for the agent of another node.

  /** A second node with one pod. Its kubelet is simulated by a listening socket. */
  private final class OtherNode implements AutoCloseable {
    final String name = node + "-other";
    final String address = "127.0.0.1";
    final ServerSocket kubelet =
        new ServerSocket(kubelets.port(), 1000, InetAddress.getLoopbackAddress());
    final ApiServerPath path = new ApiServerPath(api.port());
    final TestPod first = create("first");
    final Optional<Path> data;
    DefaultGossipNode agent;
    KubernetesPods agentPods;

    OtherNode() throws Exception {
      this(Optional.empty());
    }

    OtherNode(Optional<Path> data) throws Exception {
      this.data = data;
      others.add(this);
      api.createNode(name);
      start();
      // Let the agent publish its pods before joining, so that its first startup doesn't leave a
      // stand-in behind.
      startAgent(List.of());
      await(agentPods::hasServed);
      agent.join(seeds()).join();
      await(() -> shows(first));
    }

    TestPod create(String podName) throws Exception {
      TestPod pod = pod(podName).node(name).nodeAddress(address);
      api.create(pod);
      return pod;
    }

    private List<String> seeds() {
      return List.of("127.0.0.1:" + member.address().getPort());
    }

    void startAgent() throws IOException {
      startAgent(seeds());
    }

    private void startAgent(List<String> seeds) throws IOException {
      URI server = URI.create("https://127.0.0.1:" + path.port() + "/");
      PodsConfig config = new PodsConfig(name, server, directory, List.of("default:*"), data);
      agentPods =
          KubernetesPods.connect(config, times(ofSeconds(10), ofSeconds(10)), kubelets, "boot-1");
      GossipConfig.Builder gossip =
          GossipConfig.local(name).bind("127.0.0.1", 0).join(seeds).agent(true);
      data.ifPresent(gossip::dataDir);
      agent = DefaultGossipNode.bind(gossip.build());
      agentPods.registerIn(agent);
      agent.startGossip();
    }

    void killAgent() {
      agentPods.close();
      agent.abort();
    }

    @Override
    public void close() throws IOException {
      killAgent();
      kubelet.close();
      path.close();
    }
  }

  private boolean onlyOwnerIs(String owner) {
    return web().entries().stream().map(e -> e.node().name()).toList().equals(List.of(owner));
  }

  @Test
  void pods_are_followed_without_a_gap_while_their_agent_is_replaced() throws Exception {
    OtherNode other = new OtherNode();
    List<ServiceView> views = new CopyOnWriteArrayList<>();
    member.catalog().watchAll(snapshot -> views.add(snapshot.service("web")));

    assertThat(other.agentPods.handOver()).isTrue();
    await(() -> onlyOwnerIs(node));
    other.killAgent();
    TestPod second = other.create("second");
    await(() -> shows(other.first, second));
    api.delete(other.first, 0);
    await(() -> shows(second));
    other.startAgent();
    await(() -> onlyOwnerIs(other.name));

    assertThat(views).isNotEmpty().noneMatch(view -> view.entries().isEmpty());
  }

  @Test
  void maintenance_outlasts_the_handover_in_both_directions() throws Exception {
    OtherNode other = new OtherNode();
    beginMaintenance(other.agent, other.first);
    await(() -> only().health() == HealthStatus.CRITICAL);

    other.agentPods.handOver();
    await(() -> onlyOwnerIs(node));
    assertThat(only().checks()).anyMatch(CheckReport::isMaintenance);
    other.killAgent();
    other.startAgent();

    await(() -> onlyOwnerIs(other.name));
    assertThat(only().checks()).anyMatch(CheckReport::isMaintenance);
  }

  @Test
  void maintenance_at_a_stand_in_prevails_over_what_a_killed_agent_has_stored() throws Exception {
    OtherNode other = new OtherNode(Optional.of(directory.resolve("other-data")));
    other.killAgent();
    await(() -> onlyOwnerIs(node));
    beginMaintenance(member, other.first);

    other.startAgent();

    await(() -> onlyOwnerIs(other.name));
    assertThat(only().checks()).anyMatch(CheckReport::isMaintenance);
  }

  private static void beginMaintenance(DefaultGossipNode agent, TestPod pod) {
    agent
        .registry()
        .change(
            draft -> {
              draft.beginMaintenance("pod:default:" + pod.name, "");
              return null;
            })
        .join();
  }

  @Test
  void the_pods_of_a_killed_agent_are_published_as_long_as_their_kubelet_runs() throws Exception {
    OtherNode other = new OtherNode();

    other.killAgent();
    await(() -> onlyOwnerIs(node));

    other.kubelet.close();
    await(() -> web().entries().isEmpty());
  }

  @Test
  void without_an_api_server_the_last_known_pods_of_a_killed_agent_stay() throws Exception {
    OtherNode other = new OtherNode();
    network.cut();

    other.killAgent();
    await(() -> onlyOwnerIs(node) && !web().freshness().isCurrent());
    assertThat(only().health()).isEqualTo(HealthStatus.PASSING);

    other.kubelet.close();
    await(() -> web().entries().isEmpty());
  }

  @Test
  void a_pod_that_the_stand_in_refuses_does_not_prevent_the_handover_of_others() throws Exception {
    handOver = PodTimes.DEFAULT.handOver();
    OtherNode other = new OtherNode();
    api.create(pod("refused").annotate("service", "billing").node(other.name));
    await(() -> other.agentPods.status().registered() == 2);

    other.agentPods.handOver();

    await(() -> onlyOwnerIs(node) && web().freshness().isCurrent());
  }

  @Test
  void an_agent_that_has_lost_the_api_server_removes_its_outdated_pods() throws Exception {
    OtherNode other = new OtherNode();

    other.path.cut();
    api.delete(other.first, 0);
    TestPod second = other.create("second");
    await(() -> shows(second) && web().freshness().isCurrent());

    other.path.repair();
    await(() -> onlyOwnerIs(other.name));
  }

  @Test
  void pods_that_no_agent_can_take_over_stay_but_are_not_current() throws Exception {
    OtherNode other = new OtherNode();
    network.cut();
    await(() -> !pods.status().outOfContact().isZero());

    other.agentPods.handOver();

    await(() -> !web().freshness().isCurrent());
    assertThat(shows(other.first)).isTrue();
  }

  @Test
  void an_agent_that_stops_after_its_kubelet_deregisters_the_pods() throws Exception {
    OtherNode other = new OtherNode();
    // Wait until the agent has seen the kubelet running.
    other.kubelet.accept().close();
    other.kubelet.close();

    assertThat(other.agentPods.handOver()).isFalse();

    await(() -> web().entries().isEmpty());
  }

  @Test
  void the_failed_agent_of_a_deleted_node_has_left() throws Exception {
    OtherNode other = new OtherNode();

    api.deleteNode(other.name);
    other.close();

    await(() -> member.serfMember(other.name).orElseThrow().status() == MemberStatus.LEFT);
  }
}
