package io.paceline.kubernetes;

import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.WatchEvent;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.paceline.common.internal.concurrent.OwnedThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * The agent's Kubernetes API client. Requests are blocking, have a timeout and are not retried. The
 * underlying client is created on first use. Thread-safe.
 */
final class ApiServer implements AutoCloseable {
  /** The page size for pod lists. It bounds memory use, since a pod can be a megabyte in size. */
  private static final long PAGE_PODS = 25;

  /**
   * A sample event that is parsed at startup to warm up the parser before the first real event
   * arrives.
   */
  private static final String SAMPLE_EVENT =
      """
      {"type": "MODIFIED", "object": {"apiVersion": "v1", "kind": "Pod",
        "metadata": {"namespace": "n", "name": "p", "uid": "u",
          "annotations": {"paceline.io/service": "s", "paceline.io/port": "1"}},
        "status": {"podIPs": [{"ip": "::1"}], "conditions": [{"type": "Ready", "status": "True"}]}}}
      """;

  private final PodsConfig config;
  private final PodTimes times;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(new OwnedThreads("paceline-pods-client"));
  private @Nullable KubernetesClient client; // guarded by this

  ApiServer(PodsConfig config, PodTimes times) {
    this.config = config;
    this.times = times;
  }

  /**
   * Creates a serializer for only the resource kinds that the agent reads, which avoids a classpath
   * scan.
   */
  static KubernetesSerialization serialization() {
    KubernetesSerialization json = new KubernetesSerialization(new JsonMapper(), false);
    json.registerKubernetesResource("v1", "Pod", PodResource.class);
    json.registerKubernetesResource("v1", "Status", Status.class);
    return json;
  }

  /**
   * Lists a node's pods. The request omits the resource version, because a stale cache on another
   * API server could otherwise resurrect a deleted pod.
   *
   * @return the resource version of the list
   */
  String list(String node, Consumer<PodResource> each) throws IOException, InterruptedException {
    ListOptions options = ofNode(node);
    options.setLimit(PAGE_PODS);
    while (true) {
      KubernetesResourceList<PodResource> page =
          call(
              times.list(), api -> api.resources(PodResource.class).inAnyNamespace().list(options));
      page.getItems().forEach(each);
      String next = page.getMetadata().getContinue();
      if (next == null || next.isEmpty()) {
        return page.getMetadata().getResourceVersion();
      }
      options.setContinue(next);
    }
  }

  /**
   * Starts a watch and returns once it is accepted. The server closes the watch when the timeout
   * expires.
   */
  Watch watch(String node, String version, Watcher<PodResource> watcher)
      throws IOException, InterruptedException {
    ListOptions options = ofNode(node);
    options.setResourceVersion(version);
    options.setAllowWatchBookmarks(true);
    options.setTimeoutSeconds(times.watch().toSeconds());
    return call(
        times.request(),
        api -> api.resources(PodResource.class).inAnyNamespace().watch(options, watcher));
  }

  /** Creates a Kubernetes event for a problem, unless that event already exists. */
  void report(PodProblem problem) throws IOException, InterruptedException {
    EventResource event = EventResource.of(problem, config.node(), Instant.now());
    try {
      call(times.request(), api -> api.resources(EventResource.class).resource(event).create());
    } catch (IOException e) {
      if (!(e.getCause() instanceof KubernetesClientException refusal
          && refusal.getCode() == HttpURLConnection.HTTP_CONFLICT)) {
        throw e;
      }
    }
  }

  /** Sets the pod condition that satisfies the readiness gate. */
  void openGate(Pod pod) throws IOException, InterruptedException {
    // The UID prevents the patch from applying to a newer pod with the same name.
    String patch =
        """
        {"metadata": {"uid": "%s"}, "status": {"conditions": [{"type": "%s", "status": "True"}]}}
        """
            .formatted(pod.uid(), PodService.GATE);
    int status =
        send(
            "namespaces/%s/pods/%s/status".formatted(pod.namespace(), pod.name()),
            request -> request.patch("application/strategic-merge-patch+json", patch));
    if (status != HttpURLConnection.HTTP_OK && status != HttpURLConnection.HTTP_NOT_FOUND) {
      throw new IOException("could not patch pods/status: HTTP status " + status);
    }
  }

  /** Returns whether the API server reports that the node does not exist. */
  boolean isDeleted(String node) throws IOException, InterruptedException {
    return send("nodes/" + node, request -> request) == HttpURLConnection.HTTP_NOT_FOUND;
  }

  /**
   * Sends a raw HTTP request, bypassing the client's model classes, and returns the status code.
   */
  private int send(String path, UnaryOperator<HttpRequest.Builder> method)
      throws IOException, InterruptedException {
    return call(
        times.request(),
        api -> {
          HttpClient http = api.getHttpClient();
          HttpRequest.Builder request =
              http.newHttpRequestBuilder()
                  .uri(config.server().resolve("api/v1/" + path))
                  .timeout(times.request().toMillis(), TimeUnit.MILLISECONDS);
          return http.sendAsync(method.apply(request).build(), String.class).join().code();
        });
  }

  private static ListOptions ofNode(String node) {
    ListOptions options = new ListOptions();
    options.setFieldSelector("spec.nodeName=" + node);
    return options;
  }

  /**
   * Runs a request on another thread to enforce an overall timeout, because the JDK client's own
   * timeout doesn't cover reading the response body.
   */
  private <T> T call(Duration limit, Function<KubernetesClient, T> request)
      throws IOException, InterruptedException {
    KubernetesClient api = client();
    Future<T> response = threads.submit(() -> request.apply(api));
    try {
      return response.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("no response within " + limit.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new IOException(describe(e), e.getCause());
    } finally {
      response.cancel(true);
    }
  }

  /** Describes the root cause, because the client wraps connection errors in generic messages. */
  private static String describe(Throwable failure) {
    while (failure.getCause() != null) {
      failure = failure.getCause();
    }
    return failure instanceof KubernetesClientException refusal && refusal.getStatus() != null
        ? refusal.getCode() + " " + refusal.getStatus().getMessage()
        : failure.toString();
  }

  private synchronized KubernetesClient client() throws InterruptedException {
    if (threads.isShutdown()) {
      throw new InterruptedException("closed");
    }
    if (client == null) {
      KubernetesSerialization json = serialization();
      threads.execute(() -> warmUp(json));
      client =
          new KubernetesClientBuilder()
              .withConfig(clientConfig())
              .withKubernetesSerialization(json)
              .withHttpClientFactory(new JdkHttpClientFactory())
              .withTaskExecutor(threads)
              .build();
    }
    return client;
  }

  private static void warmUp(KubernetesSerialization json) {
    PodResource sample = (PodResource) json.unmarshal(SAMPLE_EVENT, WatchEvent.class).getObject();
    var unused = PodService.of("n", sample).get(0).instance(Optional.empty());
  }

  private Config clientConfig() {
    Config settings = Config.empty();
    settings.setMasterUrl(config.server().toString());
    settings.setCaCertFile(config.account().resolve("ca.crt").toString());
    settings.setOauthTokenProvider(this::token);
    settings.setUserAgent("paceline");
    // With HTTP/2, the JDK client would keep reusing a connection that has been silently dropped.
    settings.setHttp2Disable(true);
    settings.setConnectionTimeout((int) times.request().toMillis());
    settings.setRequestTimeout((int) times.list().toMillis());
    settings.setRequestRetryBackoffLimit(0);
    settings.setWatchReconnectLimit(0);
    return settings;
  }

  /**
   * Reads the service account token. It is not cached, because the kubelet rotates the token before
   * it expires.
   */
  private String token() {
    try {
      return Files.readString(config.account().resolve("token")).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
    }
    threads.shutdownNow();
  }
}
