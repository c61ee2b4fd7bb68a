package io.paceline.consul.read;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import java.util.List;

/**
 * What one blocking query follows: one service, or all of them. Used by its follower's thread only.
 */
interface CatalogPart {
  /** A decoded response: instances, and the nodes that it describes. */
  record Result(
      ConsulResponse.Headers headers, List<ServiceEntry> entries, List<NodeEntry> nodes) {}

  /** The endpoint's path after {@code /v1}. */
  List<String> path();

  /** Sends the request and decodes its response. */
  Result read(ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException;
}
