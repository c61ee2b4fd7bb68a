package io.paceline.gossip.internal.node;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.source.ForwardedLookups;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.catalog.internal.source.SnapshotSource;
import io.paceline.catalog.internal.source.SourceListener;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.transport.NettyDriver;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A catalog source backed by gossip. Every service in the datacenter is replicated locally, so
 * nothing is loaded on demand. Lookups are pending only until the member is ready.
 */
final class GossipSource implements SnapshotSource {
  private final MemorySource published;
  private final NettyDriver driver;

  /**
   * The members with a probe request already queued. Deduplicating requests keeps the engine's task
   * queue short.
   */
  private final Set<String> probesRequested = ConcurrentHashMap.newKeySet();

  GossipSource(MemorySource published, NettyDriver driver) {
    this.published = published;
    this.driver = driver;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return published.snapshot();
  }

  @Override
  public Subscription subscribe(SourceListener listener) {
    return published.subscribe(listener);
  }

  /**
   * Returns whether the catalog is still loading and has no usable instance of the service.
   * Critical instances are ignored, because they are often just local instances that are still
   * starting.
   */
  @Override
  public boolean request(String service) {
    CatalogSnapshot snapshot = snapshot();
    return FreshnessCause.isFirstLoad(snapshot.freshness())
        && snapshot.service(service).entries().stream()
            .allMatch(entry -> entry.instance().health() == HealthStatus.CRITICAL);
  }

  @Override
  public Subscription retain(String service) {
    return () -> {};
  }

  @Override
  public boolean requestAll() {
    return FreshnessCause.isFirstLoad(snapshot().freshness());
  }

  @Override
  public Subscription retainAll() {
    return () -> {};
  }

  /**
   * Returns a completed future. There is nothing to wait for, because registry updates complete
   * only after the engine has published them.
   */
  @Override
  public CompletableFuture<Void> caughtUp() {
    return Futures.DONE;
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return Optional.empty();
  }

  @Override
  public void requestProbe(ServiceEntry entry) {
    String member = entry.node().name();
    boolean isHere =
        snapshot().node(member).filter(node -> node.dc().equals(entry.node().dc())).isPresent();
    if (isHere && probesRequested.add(member)) {
      driver
          .commands(List.of(new Command.Probe(member)))
          .whenComplete((_, _) -> probesRequested.remove(member));
    }
  }

  @Override
  // Nothing to do, because the node stops the engine itself.
  public void close() {}
}
