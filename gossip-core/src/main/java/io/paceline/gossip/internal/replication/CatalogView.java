package io.paceline.gossip.internal.replication;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.NodePlaceholder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The catalog as seen by readers. It contains a node for every alive or suspect member, plus the
 * services and external nodes from every visible log. Instances that died when their member crashed
 * are omitted (rule S1).
 */
final class CatalogView {
  private final PeerTable peers;
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final CatalogNodes nodes = new CatalogNodes(builder, name -> up(name) != null);
  private final ExternalNodes external = new ExternalNodes(builder, nodes::has);
  private final IncompleteServices incomplete;

  /**
   * The local member, or null if it is neither alive nor suspect. Stored here because the peer
   * table excludes it.
   */
  private @Nullable CatalogPeer local;

  private Freshness replicated = Freshness.CURRENT;
  private Freshness limited = Freshness.CURRENT;
  private Freshness members = Freshness.CURRENT;

  CatalogView(PeerTable peers, DeadlineQueue timers) {
    this.peers = peers;
    this.incomplete = new IncompleteServices(builder, timers);
  }

  /** Adds or updates the local member and its services. */
  void publishLocal(CatalogPeer peer, List<ServiceInstance> instances) {
    local = peer;
    publish(peer, instances);
  }

  /** Adds or updates a peer and its services. */
  void publish(CatalogPeer peer, List<ServiceInstance> instances) {
    nodes.put(peer.node());
    external.onMember(peer.name());
    incomplete.endSilent(peer.name());
    for (ServiceInstance instance : instances) {
      put(peer, instance);
    }
  }

  /** Hides a member that is dead or has left. */
  void hide(String name, List<ServiceInstance> instances) {
    if (local != null && local.name().equals(name)) {
      local = null;
    }
    nodes.remove(name);
    hideServices(name, instances);
    external.onMember(name);
    incomplete.endCrash(name);
  }

  /** Hides a member's services but keeps its node visible. */
  void hideServices(String owner, List<ServiceInstance> instances) {
    instances.forEach(instance -> remove(owner, instance));
  }

  /** Adds, updates or removes one of a member's services. */
  void change(String owner, @Nullable ServiceInstance before, @Nullable ServiceInstance after) {
    CatalogPeer peer = up(owner);
    if (peer == null) {
      return;
    }
    if (before != null && (after == null || !replaces(after, before))) {
      remove(owner, before);
    }
    if (after != null) {
      put(peer, after);
    }
  }

  /**
   * Marks each service that has an instance in {@code hidden} as stale, because that instance may
   * still be alive.
   */
  void publishUnconfirmed(long nowNanos, String member, List<ServiceInstance> hidden) {
    incomplete.onUnconfirmed(nowNanos, member, hidden);
  }

  /** Clears the stale marks set by {@link #publishUnconfirmed}. */
  void endUnconfirmed(String member) {
    incomplete.endUnconfirmed(member);
  }

  void onIsolated(long nowNanos) {
    incomplete.onIsolated(nowNanos);
  }

  /** Marks the services whose last instances were in {@code hidden} as unknown for a while. */
  void publishSilent(long nowNanos, long sinceNanos, String member, List<ServiceInstance> hidden) {
    incomplete.onSilent(nowNanos, sinceNanos, member, hidden);
  }

  /** Clears the marks set by {@link #publishSilent} before they expire. */
  void endSilent(String member) {
    incomplete.endSilent(member);
  }

  /** Sets the catalog's freshness, excluding any staleness caused by exceeding a limit. */
  void freshness(Freshness value) {
    replicated = value;
    updateFreshness();
  }

  void problem(Optional<String> value) {
    builder.problem(value);
  }

  /**
   * Sets the freshness of the services affected by a member's rejected changes. Pass an empty
   * collection to reset it.
   */
  void publishRefused(String member, Collection<String> services, Freshness value) {
    incomplete.onRefused(member, services, value);
  }

  /**
   * Sets the freshness to report when a limit has caused records to be rejected and the affected
   * services are unknown.
   */
  void limitedFreshness(Freshness value) {
    limited = value;
    updateFreshness();
  }

  /** Sets the freshness to report when a limit has caused members to be rejected. */
  void membersFreshness(Freshness value) {
    members = value;
    updateFreshness();
  }

  private void updateFreshness() {
    Freshness all = replicated.and(limited).and(members);
    builder.freshness(all);
    incomplete.onCatalog(all);
  }

  CatalogSnapshot snapshot() {
    return builder.snapshot();
  }

  private @Nullable CatalogPeer up(String member) {
    return local != null && local.name().equals(member) ? local : peers.up(member);
  }

  private static boolean replaces(ServiceInstance after, ServiceInstance before) {
    return before.service().equals(after.service()) && before.node().equals(after.node());
  }

  private void put(CatalogPeer owner, ServiceInstance instance) {
    Long crashedNanos = owner.crashedNanos();
    if (NodePlaceholder.isOfMember(instance)) {
      nodes.setChecks(owner.name(), NodePlaceholder.checks(instance));
    } else if (instance.externalNode().isPresent()) {
      NodeEntry node = instance.externalNode().get();
      external.put(owner.name(), ServiceEntry.of(instance, node, owner.suspicion()));
      incomplete.onInstance(instance.service());
    } else if (crashedNanos != null && !Origin.Kind.MDNS.marks(instance)) {
      remove(owner.name(), instance);
      incomplete.onCrash(crashedNanos, owner.name(), instance.service());
    } else {
      builder.put(ServiceEntry.of(instance, owner.node(), owner.suspicion()));
      incomplete.onInstance(instance.service());
    }
  }

  private void remove(String owner, ServiceInstance instance) {
    if (NodePlaceholder.isOfMember(instance)) {
      nodes.setChecks(owner, List.of());
    } else if (instance.externalNode().isPresent()) {
      external.remove(owner, instance);
    } else {
      builder.remove(instance.service(), instance.node().orElseThrow(), instance.id());
    }
  }
}
