package io.paceline.http.internal.unsupported;

import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.concurrent.CompletionStage;

/**
 * The parts of Consul's API that have no counterpart in a peer-to-peer cluster. They return 501
 * with a reason, because a client could mistake an empty response or a 404 for real data.
 */
public final class UnsupportedApi {
  private UnsupportedApi() {}

  /** Adds the endpoints below {@code /v1/agent/}. */
  public static void addAgentRoutes(Router.Builder routes) {
    refuse(routes, "Paceline reads its ACL tokens from files", "agent/token/");
    refuse(routes, MESH, "agent/connect/");
    routes.get(
        "/v1/agent/metrics/stream",
        Permission.READ,
        _ -> missing("Paceline does not stream metrics: read /metrics"));
  }

  /** Adds the endpoints that only Consul's servers implement. */
  public static void addServerRoutes(Router.Builder routes) {
    refuse(routes, "Paceline has no ACLs", "acl/");
    refuse(routes, "Paceline has no servers", "operator/", "snapshot");
    refuse(routes, "Paceline has no WAN coordinates", "coordinate/datacenters");
    refuse(routes, MESH, "connect/", "config", "config/", "discovery-chain/");
    refuse(routes, MESH, "catalog/gateway-services/", "peering/", "peerings", "exported-services");
  }

  private static void refuse(Router.Builder routes, String reason, String... paths) {
    for (String path : paths) {
      routes.any("/v1/" + path, Permission.READ, _ -> missing(reason));
    }
  }

  private static final String MESH = "Paceline has no service mesh";

  private static CompletionStage<HttpReply> missing(String message) {
    throw new HttpProblem(501, message);
  }
}
