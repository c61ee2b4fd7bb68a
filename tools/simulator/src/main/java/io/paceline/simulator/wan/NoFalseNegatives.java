package io.paceline.simulator.wan;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import io.paceline.wan.config.WanLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a member never forgets a linked datacenter, however long a partition lasts. A member
 * also must not report a remote service as nonexistent once all gateway candidates in that
 * datacenter have known the service for a while.
 */
final class NoFalseNegatives implements WanChecker {
  /** The time to detect a partition, which is the sum of the link timeouts along the route. */
  private static final Duration DETECTION = Duration.ofNanos(3 * WanLimits.TIMEOUT_NANOS);

  private record Offer(Site site, String service) {}

  private final Federation federation;
  private final List<String> exported;
  private final Map<Offer, Duration> lastLacked =
      // Never iterated, so hash order cannot affect the run.
      new HashMap<>();

  NoFalseNegatives(Federation federation, List<String> exported) {
    this.federation = federation;
    this.exported = exported;
  }

  @Override
  public void onCatalogChanged(VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {
    noteLacking(node, before);
    noteLacking(node, after);
  }

  @Override
  public void onSecond(Simulation simulation) {
    simulation.nodes().stream()
        .filter(VirtualNode::isUp)
        .forEach(node -> noteLacking(node, node.catalog()));
    federation.members().forEach(this::checkAbsences);
  }

  private void noteLacking(VirtualNode node, CatalogSnapshot catalog) {
    WanMember member = federation.member(node);
    for (String service : exported) {
      if (member.config.isCandidate() && catalog.service(service).isEmpty()) {
        lastLacked.put(new Offer(member.site, service), federation.simulation.now());
      }
    }
  }

  @Override
  public void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {
    checkAbsences(member);
    for (Site site : federation.linkedSites()) {
      boolean listed = before.stream().anyMatch(each -> each.name().equals(site.datacenter()));
      if (listed && member.view(site).isEmpty() && federation.linkedSites().contains(member.site)) {
        throw federation.broken(member, "has forgotten " + site.datacenter());
      }
    }
  }

  private void checkAbsences(WanMember member) {
    Duration settled = federation.simulation.now().minus(DETECTION);
    for (Site site : federation.linkedSites()) {
      for (String service : exported) {
        if (lastLacked.getOrDefault(new Offer(site, service), Duration.ZERO).compareTo(settled) < 0
            && federation.linkedSites().contains(member.site)
            && member
                .view(site)
                .filter(each -> each.catalog().service(service).isAbsent())
                .isPresent()) {
          throw federation.broken(
              member, "false negative for " + service + " of " + site.datacenter());
        }
      }
    }
  }
}
