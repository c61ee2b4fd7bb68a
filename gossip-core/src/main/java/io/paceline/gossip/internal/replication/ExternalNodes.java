package io.paceline.gossip.internal.replication;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.NodePlaceholder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.common.internal.validation.Names;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks external nodes (nodes that are not cluster members) and the services that members register
 * on them. A node is visible as long as it has a service or a {@link NodePlaceholder}. If several
 * members register the same service on the same node, the member whose name sorts first wins, so
 * the result does not depend on arrival order. An external node is hidden if it has the same name
 * as a member, because a member's services may be defined only by that member. Node names are
 * case-insensitive.
 */
final class ExternalNodes {
  private record Claim(String id, String owner) {
    static final Comparator<Claim> ORDER =
        Comparator.comparing(Claim::id).thenComparing(Claim::owner);
  }

  private final SnapshotBuilder builder;
  private final Predicate<String> isMember;
  private final Map<String, NavigableMap<Claim, ServiceEntry>> byNode = new HashMap<>();

  ExternalNodes(SnapshotBuilder builder, Predicate<String> isMember) {
    this.builder = builder;
    this.isMember = isMember;
  }

  /** Adds or replaces a member's registration on an external node. */
  void put(String owner, ServiceEntry entry) {
    String node = Names.lowerCase(entry.node().name());
    String id = entry.instance().id();
    NavigableMap<Claim, ServiceEntry> claims =
        byNode.computeIfAbsent(node, _ -> new TreeMap<>(Claim.ORDER));
    ServiceEntry before = effectiveEntry(claims, id);
    claims.put(new Claim(id, owner), entry);
    publish(before, effectiveEntry(claims, id));
    updateNode(node, claims);
  }

  /** Removes a member's registration. */
  void remove(String owner, ServiceInstance instance) {
    String node = Names.lowerCase(instance.node().orElseThrow());
    NavigableMap<Claim, ServiceEntry> claims = byNode.get(node);
    if (claims == null) {
      return;
    }
    ServiceEntry before = effectiveEntry(claims, instance.id());
    claims.remove(new Claim(instance.id(), owner));
    publish(before, effectiveEntry(claims, instance.id()));
    if (claims.isEmpty()) {
      byNode.remove(node);
    }
    updateNode(node, claims);
  }

  /**
   * Called when a member appears or disappears. Hides or restores any external node with the same
   * name.
   */
  void onMember(String name) {
    NavigableMap<Claim, ServiceEntry> claims = byNode.get(Names.lowerCase(name));
    if (claims == null) {
      return;
    }
    String last = "";
    for (Map.Entry<Claim, ServiceEntry> claim : claims.entrySet()) {
      if (!claim.getKey().id().equals(last)) {
        last = claim.getKey().id();
        publish(claim.getValue(), claim.getValue());
      }
    }
    updateNode(name, claims);
  }

  private static @Nullable ServiceEntry effectiveEntry(
      NavigableMap<Claim, ServiceEntry> claims, String id) {
    Map.Entry<Claim, ServiceEntry> first = claims.ceilingEntry(new Claim(id, ""));
    return first == null || !first.getKey().id().equals(id) ? null : first.getValue();
  }

  private void publish(@Nullable ServiceEntry before, @Nullable ServiceEntry after) {
    if (before != null) {
      ServiceInstance removed = before.instance();
      builder.remove(removed.service(), before.node().name(), removed.id());
    }
    if (after != null
        && !NodePlaceholder.is(after.instance())
        && !isMember.test(after.node().name())) {
      builder.put(after);
    }
  }

  private void updateNode(String name, NavigableMap<Claim, ServiceEntry> claims) {
    if (isMember.test(name)) {
      return;
    }
    if (claims.isEmpty()) {
      builder.removeNode(name);
      return;
    }
    NodeEntry first = claims.firstEntry().getValue().node();
    ServiceEntry own = effectiveEntry(claims, NodePlaceholder.id(first.name()));
    builder.putNode(
        own != null && NodePlaceholder.is(own.instance())
            ? NodePlaceholder.node(own.instance())
            : first);
  }
}
