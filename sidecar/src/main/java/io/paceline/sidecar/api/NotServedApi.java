package io.paceline.sidecar.api;

import io.paceline.sidecar.http.HttpProblem;
import io.paceline.sidecar.http.HttpReply;
import io.paceline.sidecar.http.Router;
import java.util.concurrent.CompletionStage;

/**
 * The parts of Consul's API that have no counterpart in a cluster of peers. They answer 501 with a
 * sentence, so that nobody takes an empty answer, or a path that is not known, for a fact.
 */
final class NotServedApi {
  static final String WAN = "Paceline has no WAN pool: all datacenters share one pool";

  private NotServedApi() {}

  static void addTo(Router.Builder routes) {

    refuse(routes, "Paceline has no ACLs", "acl/", "agent/token/");
    refuse(routes, "Paceline has no servers to administer", "operator/", "snapshot");
    refuse(routes, WAN, "coordinate/datacenters");
    refuse(routes, MESH, "connect/", "agent/connect/", "config", "config/", "discovery-chain/");
    refuse(routes, MESH, "catalog/gateway-services/", "peering/", "peerings", "exported-services");
  }

  private static void refuse(Router.Builder routes, String reason, String... paths) {
    for (String path : paths) {
      routes.any("/v1/" + path, call -> missing(reason));
    }
  }

  private static final String MESH = "there is no service mesh here";

  private static CompletionStage<HttpReply> missing(String sentence) {
    throw new HttpProblem(501, sentence);
  }
}
