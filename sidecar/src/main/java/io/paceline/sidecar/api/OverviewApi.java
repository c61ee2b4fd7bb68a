package io.paceline.sidecar.api;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.gossip.internal.metrics.MetricFamily;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.RequestPool;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/paceline/overview}, which lists the problems of the agent and its cluster for
 * the status page and the {@code status} and {@code why} commands.
 */
public final class OverviewApi {
  private final DefaultGossipNode node;
  private final DefaultServiceCatalog catalog;
  private final ServiceHistory history;
  private final Diagnoser diagnoser;
  private final String dnsDomain;
  private final boolean encrypted;
  private final Supplier<List<String>> problems;

  /**
   * Creates the endpoint.
   *
   * @param encrypted whether the agent has a gossip key
   * @param problems supplies the agent's own problems, excluding catalog and gossip problems
   */
  public OverviewApi(
      DefaultGossipNode node,
      Diagnoser diagnoser,
      String dnsDomain,
      boolean encrypted,
      Supplier<List<String>> problems) {
    this.node = node;
    this.catalog = diagnoser.catalog();
    this.history = diagnoser.history();
    this.diagnoser = diagnoser;
    this.dnsDomain = dnsDomain;
    this.encrypted = encrypted;
    this.problems = problems;
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/paceline/overview",
        Permission.READ,
        call ->
            loadDownServices()
                .thenCompose(loaded -> MemberFailures.causes(node))
                .thenCompose(this::overview)
                .thenApply(overview -> HttpReply.json(call, overview)));
  }

  private CompletableFuture<Void> loadDownServices() {
    return CompletableFuture.allOf(
        history.down().stream()
            .filter(ServiceHistory.Down::hasFailed)
            .map(item -> catalog.load(item.service()))
            .toArray(CompletableFuture<?>[]::new));
  }

  private record Overview(
      @SerializedName("DNSDomain") String dnsDomain,
      boolean encrypted,
      CatalogJson catalog,
      List<String> problems,
      List<String> warnings,
      List<FailureJson> failed,
      List<DownJson> down,
      List<String> unavailable,
      List<ChangeJson> lost,
      List<ChangeJson> unhealthy,
      List<ChangeJson> events) {}

  record CatalogJson(String state, String reason) {
    static CatalogJson of(Freshness freshness) {
      return new CatalogJson(MetricFamily.word(freshness.state()), freshness.reason());
    }
  }

  private record FailureJson(String node, String cause) {}

  private record DownJson(String service, String node, String since) {}

  record ChangeJson(
      String type, String service, @SerializedName("ID") String id, String node, String time) {
    static List<ChangeJson> of(List<ServiceHistory.Change> changes) {
      return changes.stream()
          .map(
              item ->
                  new ChangeJson(
                      item.type(), item.service(), item.id(), item.node(), item.at().toString()))
          .toList();
    }
  }

  private CompletableFuture<List<String>> allProblems() {
    return node.problems()
        .thenApply(ofNode -> Stream.concat(ofNode.stream(), problems.get().stream()).toList());
  }

  private CompletableFuture<Overview> overview(Map<String, String> causes) {
    return allProblems()
        .thenCombineAsync(
            node.warnings(),
            (found, warnings) -> overview(causes, found, warnings),
            RequestPool.EXECUTOR);
  }

  private Overview overview(
      Map<String, String> causes, List<String> allProblems, List<String> warnings) {
    Diagnoser.Evidence evidence = diagnoser.evidence();
    return new Overview(
        dnsDomain,
        encrypted,
        CatalogJson.of(evidence.catalog().sourceFreshness()),
        allProblems,
        warnings,
        causes.entrySet().stream()
            .map(cause -> new FailureJson(cause.getKey(), cause.getValue()))
            .toList(),
        history.down().stream()
            .filter(
                item -> evidence.diagnose(item.service()).status() == ServiceDiagnosis.Status.DOWN)
            .map(item -> new DownJson(item.service(), item.node(), item.since().toString()))
            .toList(),
        evidence.past().missingServices().stream()
            .sorted()
            .map(evidence::diagnose)
            .filter(diagnosis -> diagnosis.status() == ServiceDiagnosis.Status.CRITICAL)
            .map(ServiceDiagnosis::service)
            .toList(),
        ChangeJson.of(history.lost()),
        ChangeJson.of(history.unhealthy()),
        ChangeJson.of(history.events()));
  }
}
