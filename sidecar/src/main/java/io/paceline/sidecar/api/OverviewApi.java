package io.paceline.sidecar.api;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.metrics.MetricFamily;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.MemberDiagnosis;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/paceline/overview}, which lists current problems and when they began. The
 * status page and the {@code status} and {@code why} commands combine it with the member and
 * instance lists.
 */
public final class OverviewApi {
  /**
   * The maximum number of failed members to diagnose per request. This limits load, because each
   * diagnosis runs on the gossip thread and the status page requests the overview after every
   * change.
   */
  private static final int MAX_CAUSES = 32;

  private final DefaultGossipNode node;
  private final DefaultServiceCatalog catalog;
  private final ServiceHistory history;
  private final String dnsDomain;
  private final boolean encrypted;
  private final Supplier<List<String>> problems;

  /**
   * Creates the endpoint.
   *
   * @param catalog the catalog that clients read
   * @param encrypted whether the agent has a gossip key
   * @param problems supplies the agent's own problems, excluding catalog and gossip problems
   */
  public OverviewApi(
      DefaultGossipNode node,
      DefaultServiceCatalog catalog,
      ServiceHistory history,
      String dnsDomain,
      boolean encrypted,
      Supplier<List<String>> problems) {
    this.node = node;
    this.catalog = catalog;
    this.history = history;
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
                .thenCompose(loaded -> failures())
                .thenCompose(this::overview)
                .thenApply(overview -> HttpReply.json(call, overview)));
  }

  private CompletableFuture<Void> loadDownServices() {
    return CompletableFuture.allOf(
        history.down().stream()
            .map(item -> catalog.load(item.service()))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<List<FailureJson>> failures() {
    List<CompletableFuture<FailureJson>> each =
        node.serfMembers().stream()
            .filter(member -> member.status() == MemberStatus.FAILED || member.crashed())
            .limit(MAX_CAUSES)
            .map(Member::name)
            .map(
                name ->
                    node.suspicionHistory(name)
                        .thenApply(events -> new FailureJson(name, MemberDiagnosis.cause(events))))
            .toList();
    return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> each.stream().map(CompletableFuture::join).toList());
  }

  private record Overview(
      @SerializedName("DNSDomain") String dnsDomain,
      boolean encrypted,
      CatalogJson catalog,
      List<String> problems,
      List<String> warnings,
      List<FailureJson> failed,
      List<DownJson> down,
      List<ChangeJson> lost,
      List<ChangeJson> unhealthy,
      List<ChangeJson> events) {}

  private record CatalogJson(String state, String reason) {}

  private record FailureJson(String node, String cause) {}

  private record DownJson(String service, String node, String since) {}

  private record ChangeJson(
      String type, String service, @SerializedName("ID") String id, String node, String time) {}

  private CompletableFuture<List<String>> allProblems() {
    return node.problems()
        .thenApply(ofNode -> Stream.concat(ofNode.stream(), problems.get().stream()).toList());
  }

  private CompletableFuture<Overview> overview(List<FailureJson> failures) {
    return allProblems()
        .thenCombine(node.warnings(), (found, warnings) -> overview(failures, found, warnings));
  }

  private Overview overview(
      List<FailureJson> failures, List<String> allProblems, List<String> warnings) {
    CatalogSnapshot snapshot = catalog.snapshot();
    Freshness freshness = snapshot.sourceFreshness();
    return new Overview(
        dnsDomain,
        encrypted,
        new CatalogJson(MetricFamily.word(freshness.state()), freshness.reason()),
        allProblems,
        warnings,
        failures,
        history.down().stream()
            // Skip services that still have an instance in Consul.
            .filter(item -> freshness.isCurrent() && snapshot.service(item.service()).isEmpty())
            .map(item -> new DownJson(item.service(), item.node(), item.since().toString()))
            .toList(),
        json(history.lost()),
        json(history.unhealthy()),
        json(history.events()));
  }

  private static List<ChangeJson> json(List<ServiceHistory.Change> changes) {
    return changes.stream()
        .map(
            item ->
                new ChangeJson(
                    item.type(), item.service(), item.id(), item.node(), item.at().toString()))
        .toList();
  }
}
