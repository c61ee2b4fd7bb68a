package io.paceline.http.cluster;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.wan.WanStatus;
import io.paceline.http.json.Json;
import io.paceline.http.routing.Router;
import java.io.IOException;
import java.time.Duration;

/** {@code /v1/paceline/datacenters}: the linked datacenters and this agent's links. */
public final class DatacentersApi {
  private final GossipNode node;
  private final ServiceCatalog catalog;

  public DatacentersApi(GossipNode node, ServiceCatalog catalog) {
    this.node = node;
    this.catalog = catalog;
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/paceline/datacenters",
        call ->
            node.wan().status().thenApply(status -> Json.reply(call, out -> write(out, status))));
  }

  private void write(JsonWriter out, WanStatus status) throws IOException {
    out.beginObject().name("Datacenters").beginArray();
    out.beginObject().name("Name").value(status.datacenter()).name("Status").value("local");
    out.name("Members").value(status.members());
    Json.strings(out, "Gateways", status.gateways());
    out.endObject();
    for (RemoteDatacenter remote : catalog.snapshot().remotes()) {
      remote(out, remote, status.lag().getOrDefault(remote.name(), Duration.ZERO));
    }
    out.endArray().name("Links").beginArray();
    for (WanStatus.Link link : status.links()) {
      link(out, link);
    }
    out.endArray();
    Json.strings(out, "Problems", status.problems());
    out.endObject();
  }

  private static void remote(JsonWriter out, RemoteDatacenter remote, Duration lag)
      throws IOException {
    out.beginObject().name("Name").value(remote.name());
    out.name("Status").value(remote.isStale() ? "stale" : "linked");
    out.name("Members").value(remote.members());
    Json.strings(out, "Gateways", remote.gateways());
    out.name("RoundTripMillis").value(remote.roundTrip().toMillis());
    out.name("LagMillis").value(lag.toMillis());
    Json.strings(out, "Via", remote.via());
    Json.strings(
        out, "Imported", remote.catalog().services().stream().map(ServiceView::service).toList());
    out.endObject();
  }

  private static void link(JsonWriter out, WanStatus.Link link) throws IOException {
    out.beginObject().name("Peer").value(link.peer());
    out.name("Datacenter").value(link.datacenter());
    out.name("RoundTripMillis").value(link.roundTrip().toMillis());
    out.name("BytesSent").value(link.bytesSent());
    out.name("BytesReceived").value(link.bytesReceived());
    out.endObject();
  }
}
