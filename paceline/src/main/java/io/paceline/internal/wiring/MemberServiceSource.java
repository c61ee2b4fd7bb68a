package io.paceline.internal.wiring;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.ForwardedLookups;
import io.paceline.catalog.internal.source.SnapshotSource;
import io.paceline.catalog.internal.source.SourceListener;
import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.gossip.internal.serf.Members;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Adds a synthetic {@code consul} service to the gossip catalog, because Consul clients expect it
 * to exist. In Consul, this service lists the servers. Here, it lists the live Paceline members at
 * their gossip addresses. The instances are derived from the member list rather than registered or
 * replicated. The service can be looked up by name, but {@link CatalogSnapshot#services} omits it,
 * so only Consul's HTTP endpoints list it. Changes to the gossip catalog are visible immediately.
 * Thread-safe.
 */
final class MemberServiceSource implements SnapshotSource {
  private static final String SERVICE = MemberNode.SERVICE;

  private final DefaultGossipNode node;
  private final SnapshotSource gossip;
  private final Instances instances = new Instances();
  private final AtomicReference<Snapshot> latest;

  MemberServiceSource(DefaultGossipNode node) {
    this.node = node;
    this.gossip = node.catalog().source();
    this.latest = new AtomicReference<>(new Snapshot(1));
  }

  @Override
  public CatalogSnapshot snapshot() {
    while (true) {
      Snapshot last = requireNonNull(latest.get());
      if (last.isCurrent()) {
        return last;
      }
      Snapshot next = new Snapshot(last.version + 1);
      if (latest.compareAndSet(last, next)) {
        return next;
      }
    }
  }

  @Override
  public Subscription subscribe(SourceListener listener) {
    return gossip.subscribe(listener);
  }

  @Override
  public boolean request(String service) {
    return gossip.request(service);
  }

  @Override
  public Subscription retain(String service) {
    return gossip.retain(service);
  }

  @Override
  public boolean requestAll() {
    return gossip.requestAll();
  }

  @Override
  public Subscription retainAll() {
    return gossip.retainAll();
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return gossip.caughtUp();
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return gossip.forwardedLookups();
  }

  @Override
  public void requestProbe(ServiceEntry entry) {
    gossip.requestProbe(entry);
  }

  @Override
  public void close() {}

  /** A snapshot that derives the {@code consul} service lazily, because it is rarely read. */
  private final class Snapshot implements CatalogSnapshot {
    private final long version;
    private final CatalogSnapshot registered = gossip.snapshot();
    private final List<Member> members = node.serfMembers();
    private volatile @Nullable ServiceView view;

    Snapshot(long version) {
      this.version = version;
    }

    @SuppressWarnings("ReferenceEquality") // both objects are reused until their contents change
    boolean isCurrent() {
      return registered == gossip.snapshot() && members == node.serfMembers();
    }

    @Override
    public long version() {
      return version;
    }

    @Override
    public Freshness freshness() {
      return registered.freshness();
    }

    @Override
    public Optional<String> problem() {
      return registered.problem();
    }

    @Override
    public ServiceView service(String name) {
      return Names.equal(name, SERVICE) ? view() : registered.service(name);
    }

    @Override
    public Collection<ServiceView> services() {
      return registered.services();
    }

    @Override
    public Collection<ServiceView> unknownServices() {
      return registered.unknownServices();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return registered.node(name);
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return registered.nodes();
    }

    private ServiceView view() {
      ServiceView known = view;
      if (known == null) {
        known = instances.view(registered, members);
        view = known;
      }
      return known;
    }

    @Override
    public String toString() {
      return SnapshotBuilder.describe(this);
    }
  }

  /**
   * Builds the {@code consul} service incrementally by applying the changes since the previous
   * call. Thread-safe.
   */
  static final class Instances {
    private final SnapshotBuilder builder = new SnapshotBuilder();
    private List<Member> lastMembers = List.of();
    private Collection<NodeEntry> lastNodes = List.of();
    private List<ServiceEntry> lastRegistered = List.of();

    synchronized ServiceView view(CatalogSnapshot catalog, List<Member> members) {
      Set<String> changed = new HashSet<>();
      Members.differences(lastMembers, members)
          .forEach(difference -> changed.add(difference.latest().name()));
      Difference.ofNodes(lastNodes, catalog.nodes())
          .forEach(difference -> changed.add(difference.latest().name()));
      for (ServiceEntry entry : lastRegistered) {
        builder.remove(SERVICE, entry.node().name(), entry.instance().id());
        changed.add(entry.node().name());
      }
      for (String name : changed) {
        builder.remove(SERVICE, name, SERVICE);
        Members.find(members, name)
            .flatMap(member -> entry(member, catalog))
            .ifPresent(builder::put);
      }
      lastMembers = members;
      lastNodes = catalog.nodes();
      lastRegistered = catalog.service(SERVICE).entries();
      // Explicitly registered instances override those derived from the member list.
      lastRegistered.forEach(builder::put);
      builder.freshness(catalog.freshness());
      return builder.snapshot().service(SERVICE);
    }
  }

  private static Optional<ServiceEntry> entry(Member member, CatalogSnapshot catalog) {
    boolean shown =
        member.status().isUp()
            && !member.crashed()
            && member.tags().containsKey(CatalogTags.PROTOCOL);
    return catalog
        .node(member.name())
        .filter(node -> shown && node.name().equals(member.name()))
        .map(node -> ServiceEntry.of(instance(member), node));
  }

  private static ServiceInstance instance(Member member) {
    return InstanceBuilder.of(SERVICE)
        .node(member.name())
        .port(member.address().getPort())
        .meta(MemberNode.SERVICE_META)
        .build();
  }
}
