package io.paceline.sidecar.api;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.gossip.cluster.Metric;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Serves {@code /metrics} in Prometheus' text format, and {@code /readyz} for supervisors. */
public final class MetricsApi {
  /**
   * Matches the media types that select the Prometheus format. Any version is accepted, because
   * Prometheus asks for 0.0.4 or 1.0.0 while Consul expects 0.4.0. As in Consul, {@code text/plain}
   * without a version selects JSON, because some JSON clients include it in their default Accept
   * header.
   */
  private static final Pattern PROMETHEUS_TYPES =
      Pattern.compile("(?i)application/openmetrics-text|text/plain *; *version=");

  private final String node;
  private final ServiceCatalog catalog;
  private final Supplier<CompletableFuture<List<Metric>>> metrics;
  private final BooleanSupplier hasLoadedFiles;

  /**
   * Creates the metrics and readiness endpoints.
   *
   * @param node the value of the {@code node} label
   * @param catalog the catalog that clients read
   * @param hasLoadedFiles whether the services defined in files have been registered
   */
  public MetricsApi(
      String node,
      ServiceCatalog catalog,
      Supplier<CompletableFuture<List<Metric>>> metrics,
      BooleanSupplier hasLoadedFiles) {
    this.hasLoadedFiles = hasLoadedFiles;
    this.node = node;
    this.catalog = catalog;
    this.metrics = metrics;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/metrics", Permission.READ, _ -> metrics.get().thenApply(this::text))
        .get("/v1/agent/metrics", Permission.READ, this::consulMetrics)
        .get("/readyz", Permission.NONE, _ -> done(readiness()));
  }

  /**
   * Adds the endpoints for the {@code --metrics} listener, which requires no token.
   *
   * @param visible supplies the metrics that a client without a token may see
   */
  public void addWithoutTokenTo(
      Router.Builder routes, Supplier<CompletableFuture<List<Metric>>> visible) {
    routes
        .get("/metrics", Permission.NONE, _ -> visible.get().thenApply(this::text))
        .get("/readyz", Permission.NONE, _ -> done(readiness()));
  }

  /** Returns whether {@code /readyz} would succeed. */
  public boolean isReady() {
    return readiness().status() == 200;
  }

  /**
   * Builds the readiness response. An agent with a stale catalog is still ready, so that a network
   * partition does not take every agent out of service.
   */
  private HttpReply readiness() {
    if (!hasLoadedFiles.getAsBoolean()) {
      return HttpReply.text(503, "waiting for the services defined in files\n");
    }
    Freshness freshness = catalog.snapshot().sourceFreshness();
    return switch (freshness.state()) {
      case CURRENT -> HttpReply.text(200, "ready\n");
      case STALE -> HttpReply.text(200, "ready, but stale: " + freshness.reason() + "\n");
      case UNKNOWN -> HttpReply.text(503, freshness.reason() + "\n");
    };
  }

  private CompletionStage<HttpReply> consulMetrics(HttpCall call) {
    boolean fromPrometheus =
        PROMETHEUS_TYPES.matcher(call.caller().header("Accept").orElse("")).find();
    CompletionStage<List<Metric>> visible =
        call.caller().acl().isPresent()
            ? metrics.get().thenApply(MetricsApi::withoutServices)
            : metrics.get();
    return fromPrometheus || call.parameters("format").contains("prometheus")
        ? visible.thenApply(this::text)
        : visible.thenApply(all -> HttpReply.json(call, summary(all)));
  }

  /** Omits the metrics that name a service, which Consul's {@code agent} rule does not cover. */
  private static List<Metric> withoutServices(List<Metric> all) {
    return all.stream().filter(metric -> !metric.tags().containsKey("service")).toList();
  }

  private record Summary(
      String timestamp,
      List<Value> gauges,
      List<Value> points,
      List<Value> counters,
      List<Value> samples) {}

  private record Value(String name, long value, Map<String, String> labels) {}

  /**
   * Converts the metrics to Consul's format. Our cumulative counters become gauges, because
   * Consul's counters cover only the last 10 s.
   */
  private static Summary summary(List<Metric> all) {
    List<Value> gauges =
        all.stream()
            .map(metric -> new Value(metric.name(), metric.value(), metric.tags()))
            .toList();
    return new Summary(Instant.now().toString(), gauges, List.of(), List.of(), List.of());
  }

  private HttpReply text(List<Metric> all) {
    return PrometheusScrape.reply(node, all);
  }

  private static CompletionStage<HttpReply> done(HttpReply reply) {
    return CompletableFuture.completedStage(reply);
  }
}
