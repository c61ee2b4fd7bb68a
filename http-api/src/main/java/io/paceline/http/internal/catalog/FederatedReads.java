package io.paceline.http.internal.catalog;

import io.paceline.catalog.internal.source.ForwardedLookups;
import io.paceline.http.internal.blocking.RequestPool;
import io.paceline.http.internal.local.Datacenters;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.routing.HttpHandler;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Wraps a read handler to forward requests for WAN-federated datacenters that only the Consul
 * servers know. Thread-safe.
 */
public record FederatedReads(LocalAgent agent, HttpHandler servers)
    implements UnaryOperator<HttpHandler> {
  @Override
  public HttpHandler apply(HttpHandler read) {
    return call -> {
      Optional<ForwardedLookups> lookups = agent.services().source().forwardedLookups();
      String datacenter = call.parameter("dc").orElse("");
      if (lookups.isEmpty() || Datacenters.isKnown(datacenter, agent)) {
        return read.handle(call);
      }
      return lookups
          .get()
          .datacenters()
          .handle((known, failure) -> failure == null && known.contains(datacenter))
          .thenComposeAsync(
              federated -> federated ? servers.handle(call) : read.handle(call),
              RequestPool.EXECUTOR);
    };
  }
}
