package io.paceline.sidecar.api;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.http.json.Json;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.io.IOException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;

/** {@code /v1/paceline/overview}: what the page shows besides members, instances and history. */
public final class OverviewApi {
  private final ServiceCatalog catalog;
  private final String dnsDomain;
  private final DownServices down;

  /** For an agent that answers from this catalog, of which gossip's is a part. */
  public OverviewApi(ServiceCatalog catalog, ServiceCatalog gossip, String dnsDomain) {
    this.catalog = catalog;
    this.dnsDomain = dnsDomain;
    // Not Consul's catalog: there a failed node stays, and a node that vanishes was deregistered.

    this.down = new DownServices(gossip::snapshot, InstantSource.system());
    gossip.watchAll(changed -> down.update());
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/paceline/overview",
        call -> CompletableFuture.completedStage(HttpReply.json(Json.bytes(false, this::write))));
  }

  private void write(JsonWriter out) throws IOException {
    out.beginObject();
    out.name("DNSDomain").value(dnsDomain);
    out.name("Down").beginArray();
    for (DownServices.Down one : down.list()) {
      if (catalog.snapshot().service(one.service()).isEmpty()) { // Consul may have an instance
        out.beginObject();
        out.name("Service").value(one.service());
        out.name("Node").value(one.node());
        out.name("Since").value(one.since().truncatedTo(ChronoUnit.MILLIS).toString());
        out.endObject();
      }
    }
    out.endArray().endObject();
  }
}
