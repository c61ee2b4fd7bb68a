package io.paceline.testing.fakes;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.ForwardedLookups;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.catalog.internal.source.SnapshotSource;
import io.paceline.catalog.internal.source.SourceListener;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A catalog source that the test populates, exposed through the production {@link
 * DefaultServiceCatalog}. It detects no failures, but records probe requests. Thread-safe.
 */
public final class FakeSource implements SnapshotSource {

  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final MemorySource published = new MemorySource();
  private final Set<String> probed = ConcurrentHashMap.newKeySet();
  private final Set<String> pendingServices = ConcurrentHashMap.newKeySet();
  private final DefaultServiceCatalog serviceCatalog = DefaultServiceCatalog.open(this);

  private volatile boolean pending;
  private volatile boolean requested;

  /** Returns the catalog backed by this source. */
  public DefaultServiceCatalog serviceCatalog() {
    return serviceCatalog;
  }

  /** Adds or replaces a node in the datacenter dc1. */
  public FakeSource node(String name, String address, Map<String, String> meta) {
    return node(NodeEntry.builder(name, address, "dc1").meta(meta).build());
  }

  /** Adds or replaces a node. */
  public synchronized FakeSource node(NodeEntry node) {
    builder.putNode(node);
    return publish();
  }

  /** Adds or replaces an instance. Its node must already exist. */
  public FakeSource instance(ServiceInstance.Builder instance) {
    return instance(instance.build());
  }

  /** Adds or replaces an instance. Its node must already exist. */
  public FakeSource instance(ServiceInstance instance) {
    return instance(instance.toBuilder(), SuspicionLevel.NONE);
  }

  /** Adds or replaces an instance with the given suspicion state. */
  public synchronized FakeSource instance(ServiceInstance.Builder draft, SuspicionLevel suspicion) {
    ServiceInstance instance = draft.build();
    NodeEntry node = builder.node(instance.node().orElseThrow()).orElseThrow();
    builder.put(ServiceEntry.of(instance, node, suspicion));
    return publish();
  }

  /** Adds or replaces an instance, together with its node at 127.0.0.1. */
  public synchronized FakeSource put(String node, ServiceInstance instance) {
    NodeEntry entry = NodeEntry.builder(node, "127.0.0.1", "dc1").build();
    builder.putNode(entry);
    builder.put(ServiceEntry.of(instance, entry));
    return publish();
  }

  /** Removes an instance. */
  public synchronized FakeSource remove(ServiceInstance instance) {
    builder.remove(instance.service(), instance.node().orElseThrow(), instance.id());
    return publish();
  }

  /** Sets the freshness of the whole catalog. */
  public synchronized FakeSource freshness(Freshness value) {
    builder.freshness(value);
    return publish();
  }

  /** Sets the problem that the catalog reports although it is current. */
  public synchronized FakeSource problem(String text) {
    builder.problem(Optional.of(text));
    return publish();
  }

  /** Sets whether the source is still loading. While it is, all loads wait. */
  public void pending(boolean value) {
    pending = value;
    published.notifyListeners();
  }

  /** Sets whether one service is still loading. While it is, only loads of that service wait. */
  public void pending(String service, boolean value) {
    if (value) {
      pendingServices.add(service);
    } else {
      pendingServices.remove(service);
    }
    published.notifyListeners();
  }

  /** Returns whether any service has been looked up or loaded. */
  public boolean wasRequested() {
    return requested;
  }

  /** Returns the nodes for which a probe was requested. */
  public Set<String> probed() {
    return Set.copyOf(probed);
  }

  private FakeSource publish() {
    published.publish(builder.snapshot());
    return this;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return published.snapshot();
  }

  @Override
  public Subscription subscribe(SourceListener listener) {
    return published.subscribe(listener);
  }

  @Override
  public boolean request(String service) {
    requested = true;
    return pending || pendingServices.contains(service);
  }

  @Override
  public Subscription retain(String service) {
    return published.retain(service);
  }

  @Override
  public boolean requestAll() {
    requested = true;
    return pending;
  }

  @Override
  public Subscription retainAll() {
    return published.retainAll();
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return published.caughtUp();
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return published.forwardedLookups();
  }

  @Override
  public void requestProbe(ServiceEntry entry) {
    probed.add(entry.node().name());
  }

  @Override
  public void close() {}
}
