package io.paceline.consul.read;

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
public interface CatalogPart {
  /** A decoded response. */
  record Result(ConsulResponse.Headers headers, List<ServiceEntry> entries) {}

  /** The endpoint's path after {@code /v1}. */
  List<String> path();

  /** Sends the request and decodes its response. */
  Result read(ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException;

  /** Publishes the last result of {@link #read}, unless the follower was cancelled. */
  void publish(Result result, Cancellation cancellation);
}
