package io.paceline.sidecar.api;

import io.paceline.gossip.Figure;
import io.paceline.service.Bytes;
import io.paceline.sidecar.http.HttpCall;
import io.paceline.sidecar.http.HttpReply;
import io.paceline.sidecar.http.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * How the agent is doing: {@code /metrics} in Prometheus' text format, {@code /healthz} and {@code
 * /readyz} for supervisors.
 */
final class MetricsApi {
  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final LocalAgent agent;

  MetricsApi(LocalAgent agent) {
    this.agent = agent;
  }

  void addTo(Router.Builder routes) {
    routes
        .get("/metrics", this::metrics)
        .get("/healthz", call -> done(HttpReply.text(200, "ok\n")))
        .get("/readyz", call -> done(readiness()));
  }

  private HttpReply readiness() {
    return agent.node().hasJoined()
        ? HttpReply.text(200, "ready\n")
        : HttpReply.text(503, "no seed has answered yet\n");
  }

  private CompletionStage<HttpReply> metrics(HttpCall call) {
    return agent.node().figures().thenApply(this::text);
  }

  private HttpReply text(List<Figure> figures) {
    List<Figure> all = new ArrayList<>(figures);
    all.addAll(agent.metrics().get());
    String text = PrometheusText.of(agent.node().name(), all);
    return new HttpReply(200, Map.of("Content-Type", CONTENT_TYPE), Bytes.utf8(text));
  }

  private static CompletionStage<HttpReply> done(HttpReply reply) {
    return CompletableFuture.completedStage(reply);
  }
}
