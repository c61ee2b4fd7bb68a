package io.paceline.wiring;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceCatalog.ServiceListener;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.watch.CatalogRelay;
import io.paceline.catalog.watch.CatalogWatches;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.serf.Members;
import io.paceline.validation.Names;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's catalog with the service {@code consul} added. In Consul its instances are the servers,
 * and clients rely on it. Here they are the alive Paceline members, at their gossip address. They
 * are derived from the membership, not registered or replicated. A change of the node's catalog is
 * visible here at once. Thread-safe.
 */
public final class MemberServiceCatalog implements ServiceCatalog {
  private static final String SERVICE = MemberNode.SERVICE;

  private final GossipNode node;
  private final CatalogWatches watches = new CatalogWatches();
  private final Instances instances = new Instances();

  private MemberServiceCatalog(GossipNode node) {
    this.node = node;
  }

  /** Follows the node until that is closed. */
  public static ServiceCatalog of(GossipNode node) {
    MemberServiceCatalog catalog = new MemberServiceCatalog(node);
    node.catalog().watchAll(new CatalogRelay(catalog::refresh, catalog.watches::delivered));
    return catalog;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return watches.snapshot() instanceof Snapshot last && last.isCurrent() ? last : refresh();
  }

  @Override
  public CompletableFuture<Void> ready() {
    return node.catalog().ready();
  }

  @Override
  public CompletableFuture<Void> load(String service) {
    return node.catalog().load(service);
  }

  @Override
  public CompletableFuture<Void> loadLocal(String service) {
    return node.catalog().loadLocal(service);
  }

  @Override
  public void requestProbe(ServiceEntry entry) {
    node.catalog().requestProbe(entry);
  }

  private synchronized CatalogSnapshot refresh() {
    if (!(watches.snapshot() instanceof Snapshot last && last.isCurrent())) {
      watches.publish(new Snapshot(watches.snapshot().version() + 1));
    }
    return watches.snapshot();
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    refresh();
    return watches.watch(service, listener, executor);
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    refresh();
    return watches.watchAll(listener, executor);
  }

  /** Derives the service when it is first read: most snapshots are never asked for it. */
  private final class Snapshot implements CatalogSnapshot {
    private final long version;
    private final CatalogSnapshot registered = node.catalog().snapshot();
    private final List<Member> members = node.members();
    private volatile @Nullable ServiceView view;

    Snapshot(long version) {
      this.version = version;
    }

    @SuppressWarnings("ReferenceEquality") // both are replaced only when they change
    boolean isCurrent() {
      return registered == node.catalog().snapshot() && members == node.members();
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
    public Freshness freshness(String service) {
      return registered.freshness(service);
    }

    @Override
    public ServiceView service(String name) {
      return Names.equal(name, SERVICE) ? view() : registered.service(name);
    }

    @Override
    public Collection<ServiceView> services() {
      return view().isEmpty()
          ? registered.services()
          : SnapshotBuilder.servicesWith(registered, view());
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

    @Override
    public List<RemoteDatacenter> remotes() {
      return registered.remotes();
    }

    @Override
    public Freshness remotesFreshness() {
      return registered.remotesFreshness();
    }

    private ServiceView view() {
      ServiceView known = view;
      if (known == null) {
        known = instances.view(registered, members);
        view = known;
      }
      return known;
    }
  }

  /** Updates the service from the differences to the state of the previous call. Thread-safe. */
  static final class Instances {
    private final SnapshotBuilder builder = new SnapshotBuilder();
    private List<Member> lastMembers = List.of();
    private Collection<NodeEntry> lastNodes = List.of();
    private List<ServiceEntry> lastRegistered = List.of();

    synchronized ServiceView view(CatalogSnapshot catalog, List<Member> members) {
      Set<String> changed = new HashSet<>();
      Members.differences(lastMembers, members).forEach(one -> changed.add(one.latest().name()));
      Difference.ofNodes(lastNodes, catalog.nodes())
          .forEach(one -> changed.add(one.latest().name()));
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
      lastRegistered.forEach(builder::put); // a registration replaces a derived instance
      builder.freshness(catalog.freshness());
      return builder.snapshot().service(SERVICE);
    }
  }

  private static Optional<ServiceEntry> entry(Member member, CatalogSnapshot catalog) {
    boolean shown =
        member.status().isUp()
            && !member.crashed()
            && member.tags().containsKey(CatalogProtocol.TAG);
    return catalog
        .node(member.name())
        .filter(node -> shown && node.name().equals(member.name()))
        .map(node -> ServiceEntry.of(instance(member), node));
  }

  private static ServiceInstance instance(Member member) {
    return ServiceInstance.builder(SERVICE)
        .node(member.name())
        .port(member.address().getPort())
        .meta(MemberNode.SERVICE_META)
        .build();
  }
}
