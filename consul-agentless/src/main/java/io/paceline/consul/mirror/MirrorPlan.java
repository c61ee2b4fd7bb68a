package io.paceline.consul.mirror;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.MirroredInstances;
import io.paceline.consul.config.MirrorConfig;
import io.paceline.consul.status.ClusterMember;
import io.paceline.consul.status.ClusterMember.Status;
import io.paceline.hash.RendezvousRank;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The instances that one member should mirror, as a pure function of the current state. Rendezvous
 * hashing assigns them among the members with access to Consul: gossip services by owner name,
 * Consul's by service name. Each is mirrored once, and a join or leave moves only that member's
 * share.
 */
public final class MirrorPlan {
  /** The import limit per member, so that writes to Consul cannot grow gossip without bound. */
  static final int IMPORTS_MAX = 1_000;

  private final MirrorConfig config;
  private final String self;
  private final Map<String, ClusterMember> members = new LinkedHashMap<>();
  private final List<String> withAccess = new ArrayList<>();

  public MirrorPlan(MirrorConfig config, String self, List<ClusterMember> members) {
    this.config = config;
    this.self = self;
    for (ClusterMember member : members) {
      this.members.put(member.name(), member);
      if (member.status() == Status.ALIVE && member.hasAccessTo(config.datacenter())) {
        withAccess.add(member.name());
      }
    }
  }

  private boolean carries(String subject) {
    return RendezvousRank.of(self, subject, withAccess) == 0;
  }

  /** The instances that this member should register in Consul, by ID. */
  public Map<String, ServiceInstance> toConsul(List<ServiceInstance> own, CatalogSnapshot gossip) {
    Map<String, ServiceInstance> wanted = new LinkedHashMap<>();
    for (ServiceInstance instance : own) {
      // an external node is registered in Consul itself, if it is wanted there
      if (isRegisteredHere(instance) && instance.externalNode().isEmpty()) {
        wanted.put(instance.id(), withPublishedOutputs(instance, gossip));
      }
    }
    for (ServiceView view : gossip.services()) {
      if (config.shared().contains(view.service())) {
        view.entries().stream()
            .filter(this::isCarriedToConsul)
            .map(Origin::exported)
            .forEach(instance -> wanted.put(instance.id(), instance));
      }
    }
    return wanted;
  }

  /**
   * The registry holds back an output that alone has changed. Consul gets it no sooner than gossip
   * does, because each write wakes every watcher of the service.
   */
  private ServiceInstance withPublishedOutputs(ServiceInstance instance, CatalogSnapshot gossip) {
    Optional<ServiceInstance> published =
        gossip.service(instance.service()).entries().stream()
            .filter(entry -> entry.node().name().equals(self))
            .map(ServiceEntry::instance)
            .filter(candidate -> candidate.id().equals(instance.id()))
            .findFirst();
    List<CheckReport> checks = new ArrayList<>();
    for (CheckReport check : instance.checks()) {
      checks.add(
          published
              .flatMap(shown -> shown.check(check.id()))
              .filter(shown -> shown.status() == check.status())
              .map(shown -> check.toBuilder().output(shown.output()).build())
              .orElse(check));
    }
    return instance.toBuilder().checks(checks).build();
  }

  /**
   * Whether an instance among this member's own was registered by its user. One that was found by
   * multicast DNS is not: any device on the link can announce a service that Consul protects.
   */
  private boolean isRegisteredHere(ServiceInstance instance) {
    return !MirroredInstances.isMirrored(instance)
        || (!Origin.isFromConsul(instance) && config.shared().contains(instance.service()));
  }

  /** The snapshot decides whether an owner has failed, because it knows if that is certain. */
  private boolean isCarriedToConsul(ServiceEntry entry) {
    ClusterMember owner = members.get(entry.node().name());
    return owner != null
        && owner.status() != Status.LEFT
        && !owner.hasAccessTo(config.datacenter())
        && !Origin.isFromConsul(entry.instance())
        && carries(owner.name());
  }

  /** Consul's instances that this member should register in gossip, by ID. */
  public Map<String, ServiceInstance> toGossip(CatalogSnapshot consul) {
    Map<String, ServiceInstance> wanted = new LinkedHashMap<>();
    for (ServiceView view : consul.services()) {
      if (config.shared().contains(view.service()) && carries(view.service())) {
        view.entries().stream()
            .filter(this::isNativeToConsul)
            .limit(IMPORTS_MAX - wanted.size())
            .map(Origin::imported)
            .forEach(instance -> wanted.put(instance.id(), instance));
      }
    }
    return wanted;
  }

  private boolean isNativeToConsul(ServiceEntry entry) {
    return Origin.ofConsul(entry, config.cluster(), this::isInPool).member().isEmpty();
  }

  private boolean isInPool(String node) {
    ClusterMember member = members.get(node);
    return member != null && Origin.isOfPool(member);
  }
}
