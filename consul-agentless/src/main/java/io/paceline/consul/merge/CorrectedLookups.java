package io.paceline.consul.merge;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.source.ForwardedLookups;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Removes instances from prepared query results when gossip shows them to be outdated, as the
 * merged catalog does (rule A2). Other lookups pass through unchanged, because they query either a
 * node or a datacenter that gossip doesn't cover.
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
