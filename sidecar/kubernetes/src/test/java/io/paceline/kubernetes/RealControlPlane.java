package io.paceline.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.MarkdownPage;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a real kube-apiserver and etcd on loopback. The test acts as the kubelet. The watch cache is
 * disabled, so that compacting etcd discards the history a watch needs to resume.
 */
final class RealControlPlane implements ControlPlane, AutoCloseable {
  private static final String PODS = "/api/v1/namespaces/default/pods";
  private static final String ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";
  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";

  private final int port = Ports.free();
  private final TestCa ca;
  private final String etcd = "http://127.0.0.1:" + Ports.free();
  private final Path directory;
  private final List<Process> processes = new ArrayList<>();
  private final HttpClient http;

  RealControlPlane(Path directory) throws IOException, GeneralSecurityException {
    this.directory = directory;
    ca = new TestCa(directory, "ca");
    http = HttpClient.newBuilder().sslContext(trusting(ca.file())).build();
  }

  /**
   * Starts etcd and kube-apiserver, and grants the {@code agent} account the RBAC role from the
   * reference docs.
   */
  void start() throws IOException, InterruptedException {
    TestCa.Issued tls = ca.issue("api");
    run(
        "etcd",
        "--data-dir=etcd",
        "--listen-client-urls=" + etcd,
        "--advertise-client-urls=" + etcd,
        "--listen-peer-urls=http://127.0.0.1:" + Ports.free());
    Files.writeString(directory.resolve("tokens"), "admin,admin,admin,system:masters");
    run(
        "kube-apiserver",
        "--etcd-servers=" + etcd,
        "--bind-address=127.0.0.1",
        "--advertise-address=192.0.2.1",
        "--secure-port=" + port,
        "--tls-cert-file=" + tls.certificate(),
        "--tls-private-key-file=" + tls.key(),
        "--token-auth-file=tokens",
        "--authorization-mode=RBAC",
        "--service-account-issuer=https://api",
        "--service-account-key-file=" + tls.certificate(),
        "--service-account-signing-key-file=" + tls.key(),
        "--disable-admission-plugins=ServiceAccount",
        "--watch-cache=false");
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(250))
        .failFast("a program has ended", () -> !processes.stream().allMatch(Process::isAlive))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> {
              send("GET", url("/api/v1/namespaces/default"), "", "");
              send("GET", url("/readyz"), "", "");
            });

    String role = MarkdownPage.read("docs/reference/kubernetes.md").block("RBAC", "yaml");
    post(RBAC + "/clusterroles", role);
    post(ACCOUNTS, "metadata: {name: agent}");
    post(ACCOUNTS, "metadata: {name: stranger}");
    post(
        RBAC + "/clusterrolebindings",
        """
        metadata: {name: paceline}
        roleRef: {kind: ClusterRole, name: paceline}
        subjects: [{kind: ServiceAccount, namespace: default, name: agent}]
        """);
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public Path caFile() {
    return ca.file();
  }

  @Override
  public String token(String account) throws IOException, InterruptedException {
    return post(ACCOUNTS + "/" + account + "/token", "spec: {}").at("/status/token").asString();
  }

  @Override
  public void create(TestPod pod) throws IOException, InterruptedException {
    post(PODS, pod.json());
    update(pod);
  }

  @Override
  public void update(TestPod pod) throws IOException, InterruptedException {
    String path = PODS + "/" + pod.name + "/status";
    send("PATCH", url(path), "application/merge-patch+json", pod.json());
  }

  @Override
  public void delete(TestPod pod, int graceSeconds) throws IOException, InterruptedException {
    send("DELETE", url(PODS + "/" + pod.name + "?gracePeriodSeconds=" + graceSeconds), "", "");
  }

  @Override
  public List<String> events(TestPod pod) throws IOException, InterruptedException {
    String path = "/api/v1/events?fieldSelector=involvedObject.name=" + pod.name;
    return json(send("GET", url(path), "", ""))
        .path("items")
        .valueStream()
        .map(event -> event.path("reason").asString() + ": " + event.path("message").asString())
        .toList();
  }

  @Override
  public List<String> conditions(TestPod pod) throws IOException, InterruptedException {
    return json(send("GET", url(PODS + "/" + pod.name), "", ""))
        .at("/status/conditions")
        .valueStream()
        .filter(condition -> condition.path("status").asString().equals("True"))
        .map(condition -> condition.path("type").asString())
        .toList();
  }

  @Override
  public void createNode(String name) throws IOException, InterruptedException {
    post("/api/v1/nodes", "metadata: {name: " + name + "}");
  }

  @Override
  public void deleteNode(String name) throws IOException, InterruptedException {
    send("DELETE", url("/api/v1/nodes/" + name), "", "");
  }

  /** Compacts etcd, so that a watch from an older resource version fails with 410 Gone. */
  void compact() throws IOException, InterruptedException {
    JsonNode latest = post(ACCOUNTS, "metadata: {generateName: latest}");
    String revision = latest.at("/metadata/resourceVersion").asString();
    Process etcdctl = run("etcdctl", "--endpoints=" + etcd, "compaction", revision);
    assertThat(etcdctl.waitFor()).isZero();
  }

  /**
   * Suspends or resumes etcd. While etcd is suspended, the API server accepts requests but doesn't
   * respond.
   */
  void freezeStorage(boolean frozen) throws IOException, InterruptedException {
    String kill = "kill %s %d".formatted(frozen ? "-STOP" : "-CONT", processes.get(0).pid());
    assertThat(new ProcessBuilder("sh", "-c", kill).start().waitFor()).isZero();
  }

  private JsonNode post(String path, String yaml) throws IOException, InterruptedException {
    return json(send("POST", url(path), "application/yaml", yaml));
  }

  private String url(String path) {
    return "https://127.0.0.1:" + port + path;
  }

  private static JsonNode json(String text) {
    return JsonMapper.shared().readTree(text);
  }

  private String send(String method, String url, String type, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .version(HttpClient.Version.HTTP_1_1)
            .method(method, BodyPublishers.ofString(body))
            .header("Authorization", "Bearer admin")
            .header("Content-Type", type.isEmpty() ? "application/json" : type)
            .timeout(Duration.ofMinutes(1))
            .build();
    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s: %s", url, response.body()).isBetween(200, 299);
    return response.body();
  }

  private Process run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.add(0, RealProgram.KUBERNETES.path().resolve("bin").resolve(program).toString());
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(program + ".log").toFile())
            .start();
    processes.add(process);
    return process;
  }

  private static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream in = Files.newInputStream(authority)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
