package io.paceline.consul.merge;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.source.ForwardedLookups;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Removes outdated copies from the results of prepared queries, as the merge does for the catalog
 * (rule A2). The other lookups are forwarded unchanged, because they ask for a node, or for a
 * datacenter that gossip does not know.
 */
final class CorrectedLookups implements ForwardedLookups {
  private final ForwardedLookups consul;
  private final Supplier<MemberCopies> latest;

  CorrectedLookups(ForwardedLookups consul, Supplier<MemberCopies> latest) {
    this.consul = consul;
    this.latest = latest;
  }

  @Override
  public CompletableFuture<PreparedQueryResult> preparedQuery(String datacenter, String nameOrId) {
    return consul
        .preparedQuery(datacenter, nameOrId)
        .thenApply(result -> latest.get().corrected(result));
  }

  @Override
  public CompletableFuture<List<String>> datacenters() {
    return consul.datacenters();
  }

  @Override
  public CompletableFuture<List<ServiceEntry>> service(String datacenter, String name) {
    return consul.service(datacenter, name);
  }

  @Override
  public CompletableFuture<Optional<NodeEntry>> node(String datacenter, String name) {
    return consul.node(datacenter, name);
  }
}
