package io.paceline.consul.internal.read;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.internal.client.ConsulAddress;
import io.paceline.consul.internal.client.ConsulRequest;
import io.paceline.consul.internal.client.ConsulResponse;
import io.paceline.consul.internal.client.Pending;
import java.util.List;

/** The part of the catalog that a blocking query watches: one service or all services. */
interface CatalogPart {
  /**
   * A decoded response, with its instances, their nodes, and any services flagged as not up to
   * date.
   */
  record Result(
      ConsulResponse.Headers headers,
      List<ServiceEntry> entries,
      List<NodeEntry> nodes,
      List<String> notCurrentServices) {
    Result(ConsulResponse.Headers headers, List<ServiceEntry> entries, List<NodeEntry> nodes) {
      this(headers, entries, nodes, List.of());
    }
  }

  /** Returns the endpoint's path after {@code /v1}. */
  List<String> path();

  /** Sends the request and decodes its response. */
  Pending<Result> read(ConsulAddress server, ConsulRequest request);
}
