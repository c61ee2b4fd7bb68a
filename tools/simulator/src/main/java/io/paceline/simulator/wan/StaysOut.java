package io.paceline.simulator.wan;

import io.paceline.catalog.RemoteDatacenter;
import io.paceline.wan.engine.WanStatus;
import java.util.List;

/**
 * Checks that once faults are repaired, no member lists or stays connected to a pool that was
 * unlinked or shut down. Also checks that if a second pool reuses a linked datacenter's name, no
 * member accepts its gateways.
 */
final class StaysOut implements WanChecker {
  private final Federation federation;

  StaysOut(Federation federation) {
    this.federation = federation;
  }

  @Override
  public void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {
    for (Site site : federation.linkedSites()) {
      List<String> own = federation.members(site).stream().map(each -> each.name).toList();
      if (member.view(site).filter(remote -> !own.containsAll(remote.gateways())).isPresent()) {
        throw federation.broken(
            member, "has given the name " + site.datacenter() + " to another pool");
      }
    }
  }

  @Override
  public void onHealed() {
    List<String> linked = federation.linkedSites().stream().map(Site::datacenter).toList();
    for (WanMember member : federation.members()) {
      boolean inside = federation.linkedSites().contains(member.site);
      for (RemoteDatacenter remote : member.datacenters()) {
        if (inside ? !linked.contains(remote.name()) : remote.freshness().isCurrent()) {
          throw federation.broken(member, "still lists " + remote.name());
        }
      }
      if (inside && member.isRunning()) {
        for (WanStatus.Link link : member.status().links()) {
          if (!linked.contains(link.datacenter())) {
            throw federation.broken(member, "still links to " + link.datacenter());
          }
        }
      }
    }
  }
}
