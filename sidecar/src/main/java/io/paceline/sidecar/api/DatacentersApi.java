package io.paceline.sidecar.api;

import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceView;
import io.paceline.http.access.Permission;
import io.paceline.http.cluster.MemberJson;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import io.paceline.wan.Wan;
import io.paceline.wan.engine.WanStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Serves {@code /v1/paceline/datacenters}, which lists the linked datacenters and this agent's
 * links.
 */
public final class DatacentersApi {
  private final Wan wan;
  private final ServiceCatalog catalog;

  public DatacentersApi(Wan wan, ServiceCatalog catalog) {
    this.wan = wan;
    this.catalog = catalog;
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/v1/paceline/datacenters",
        Permission.READ,
        call -> wan.status().thenApply(status -> HttpReply.json(call, overview(status))));
  }

  /** Returns the gateways in all datacenters, formatted as members of Consul's WAN pool. */
  public CompletionStage<List<MemberJson>> gateways() {
    return wan.status()
        .thenApply(status -> status.allGateways().stream().map(DatacentersApi::member).toList());
  }

  private static MemberJson member(WanStatus.KnownGateway gateway) {
    return MemberJson.ofGateway(
        gateway.name(), gateway.datacenter(), gateway.address(), gateway.isReachable());
  }

  private Overview overview(WanStatus status) {
    List<Object> datacenters = new ArrayList<>();
    datacenters.add(new Local(status.datacenter(), "local", status.members(), status.gateways()));
    for (RemoteDatacenter remote : catalog.snapshot().remotes()) {
      datacenters.add(Linked.of(remote, status.lag().getOrDefault(remote.name(), Duration.ZERO)));
    }
    return new Overview(
        datacenters, status.links().stream().map(Connection::of).toList(), status.problems());
  }

  private record Overview(
      List<Object> datacenters, List<Connection> links, List<String> problems) {}

  private record Local(String name, String status, int members, List<String> gateways) {}

  private record Linked(
      String name,
      String status,
      int members,
      List<String> gateways,
      long roundTripMillis,
      long lagMillis,
      List<String> via,
      List<String> imported) {
    static Linked of(RemoteDatacenter remote, Duration lag) {
      return new Linked(
          remote.name(),
          remote.freshness().isCurrent() ? "linked" : "stale",
          remote.members(),
          remote.gateways(),
          remote.roundTrip().toMillis(),
          lag.toMillis(),
          remote.via(),
          remote.catalog().services().stream().map(ServiceView::service).toList());
    }
  }

  private record Connection(
      String peer, String datacenter, long roundTripMillis, long bytesSent, long bytesReceived) {
    static Connection of(WanStatus.Link link) {
      return new Connection(
          link.peer(),
          link.datacenter(),
          link.roundTrip().toMillis(),
          link.bytesSent(),
          link.bytesReceived());
    }
  }
}
