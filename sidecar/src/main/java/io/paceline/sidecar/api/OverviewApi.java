package io.paceline.sidecar.api;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.front.Scope;
import io.paceline.http.access.Right;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** {@code /v1/paceline/overview}: what the page shows besides members, instances and history. */
public final class OverviewApi {
  private final CatalogFront catalog;
  private final String dnsDomain;
  private final DownServices down;

  /** For an agent that answers from this catalog, of which gossip's is a part. */
  public OverviewApi(ServiceCatalog catalog, ServiceCatalog gossip, String dnsDomain) {
    this.catalog = CatalogFront.of(catalog);
    this.dnsDomain = dnsDomain;
    // Not Consul's catalog: there a failed node stays, and a node that vanishes was deregistered.

    this.down = new DownServices(gossip::snapshot, InstantSource.system());
    gossip.watchAll(changed -> down.update());
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/paceline/overview",
        Right.READ,
        call -> load().thenApply(loaded -> HttpReply.json(call, overview())));
  }

  private CompletableFuture<Void> load() {
    return CompletableFuture.allOf(
        down.list().stream()
            .map(one -> catalog.load(one.service(), Scope.LOCAL))
            .toArray(CompletableFuture<?>[]::new));
  }

  private record Overview(@SerializedName("DNSDomain") String dnsDomain, List<Lost> down) {}

  private record Lost(String service, String node, String since) {}

  private Overview overview() {
    return new Overview(
        dnsDomain,
        down.list().stream()
            .filter(
                one -> catalog.snapshot().service(one.service()).isAbsent()) // Consul may have one
            .map(
                one ->
                    new Lost(
                        one.service(),
                        one.node(),
                        one.since().truncatedTo(ChronoUnit.MILLIS).toString()))
            .toList());
  }
}
