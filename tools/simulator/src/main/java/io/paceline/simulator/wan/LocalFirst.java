package io.paceline.simulator.wan;

import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.Failover;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that failover picks the local datacenter whenever it has an instance. Otherwise, once
 * faults are repaired, failover must pick the lowest-latency datacenter that has one. Assumes that
 * all instances are passing.
 */
final class LocalFirst implements WanChecker {
  private final Federation federation;
  private final List<String> services;

  /** Creates a checker for the given services, which must be exported and imported everywhere. */
  LocalFirst(Federation federation, List<String> services) {
    this.federation = federation;
    this.services = services;
  }

  @Override
  public void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {
    for (String service : services) {
      if (!local(member, service).isEmpty()) {
        require(member, service, member.site, "the local");
      }
    }
  }

  @Override
  public void onHealed() {
    for (WanMember member : federation.linkedMembers()) {
      for (String service : services) {
        federation.linkedSites().stream()
            .filter(
                site ->
                    federation.registered(site).anyMatch(each -> each.service().equals(service)))
            .min(Comparator.comparing(member.site::delayTo))
            .ifPresent(nearest -> require(member, service, nearest, "the nearest"));
      }
    }
  }

  private void require(WanMember member, String service, Site expected, String why) {
    RemoteDatacenter target =
        Failover.target(local(member, service), member.datacenters(), service, Failover.ANY);
    String chosen = target == null ? member.site.datacenter() : target.name();
    if (!chosen.equals(expected.datacenter())) {
      throw federation.broken(
          member,
          "takes %s from %s instead of %s datacenter, %s"
              .formatted(service, chosen, why, expected.datacenter()));
    }
  }

  private List<ServiceEntry> local(WanMember member, String service) {
    return federation.node(member).catalog().service(service).entries();
  }
}
