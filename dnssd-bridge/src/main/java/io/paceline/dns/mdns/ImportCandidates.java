package io.paceline.dns.mdns;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.MirroredInstances;
import io.paceline.hash.RendezvousRank;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the instances seen on the link and selects those that this node should import: the ones
 * that no peer has registered. If several nodes see an instance, the first by rendezvous hash keeps
 * it. This class registers nothing itself. Not thread-safe.
 */
public final class ImportCandidates {
  /** The import limit. Any host on a link can announce an unlimited number of instances. */
  static final int MAX = 1_000;

  /** The source that the meta of an imported instance names. */
  static final String MDNS = "mdns";

  /** After a browser restart, instances not seen again within this time expire. */
  private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** What was seen last of an instance, and whether the present browser has yet to see it. */
  private record Seen(ServiceInstance instance, boolean unproven) {}

  private final String node;
  private final Map<String, Seen> seen = new LinkedHashMap<>();
  private long confirmDeadline;
  private long dropped;

  ImportCandidates(String node) {
    this.node = node;
  }

  public static boolean isImported(ServiceInstance instance) {
    return MDNS.equals(instance.meta().get(MirroredInstances.SOURCE_KEY));
  }

  /** An instance was seen, or seen again, perhaps changed. */
  void found(ServiceInstance instance) {
    if (seen.size() >= MAX && !seen.containsKey(instance.id())) {
      dropped++;
      return;
    }
    seen.put(instance.id(), new Seen(instance, false));
  }

  /** An instance sent a goodbye packet, or its records expired. */
  void lost(String id) {
    seen.remove(id);
  }

  /** The browser restarted with an empty cache, so every instance must be seen again. */
  void restart(long nowNanos) {
    seen.replaceAll((id, was) -> new Seen(was.instance, true));
    confirmDeadline = nowNanos + CONFIRM_NANOS;
  }

  /** Forgets what was not seen again in time. */
  void expire(long nowNanos) {
    if (nowNanos - confirmDeadline >= 0) {
      seen.values().removeIf(Seen::unproven);
    }
  }

  /** All instances on the link, including those that peers import. */
  List<ServiceInstance> seen() {
    return seen.values().stream().map(Seen::instance).toList();
  }

  /** The number of instances not imported because of the limit. */
  long dropped() {
    return dropped;
  }

  /** The instances that this node should register, by ID. */
  Map<String, ServiceInstance> wanted(CatalogSnapshot catalog) {
    Map<String, ServiceInstance> wanted = new LinkedHashMap<>();
    for (Seen was : seen.values()) {
      ServiceInstance instance = was.instance;
      if (isOurs(instance, catalog.service(instance.service()).entries())) {
        wanted.put(instance.id(), instance);
      }
    }
    return wanted;
  }

  private boolean isOurs(ServiceInstance instance, List<ServiceEntry> others) {
    for (ServiceEntry other : others) {
      boolean imported = isImported(other.instance());
      if (!imported && isSame(instance, other)) {
        return false; // published on the link by a peer, or by us, from this very catalog
      }
      if (imported && other.instance().id().equals(instance.id()) && isBefore(other.instance())) {
        return false;
      }
    }
    return true;
  }

  private static boolean isSame(ServiceInstance instance, ServiceEntry other) {
    return instance.port() == other.instance().port()
        && instance.transport() == other.instance().transport()
        && instance.address().orElse("").equals(other.address());
  }

  private boolean isBefore(ServiceInstance other) {
    return RendezvousRank.of(node, other.id(), List.of(other.node().orElseThrow())) > 0;
  }
}
