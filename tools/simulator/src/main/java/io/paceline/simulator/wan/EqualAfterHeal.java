package io.paceline.simulator.wan;

import io.paceline.catalog.ServiceInstance;
import io.paceline.simulator.InvariantViolation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that once faults are repaired, each member sees exactly what the other datacenters export,
 * and nothing is stale.
 */
final class EqualAfterHeal implements WanChecker {
  private final Federation federation;
  private final List<String> exported;

  EqualAfterHeal(Federation federation, List<String> exported) {
    this.federation = federation;
    this.exported = exported;
  }

  @Override
  public void onHealed() {
    Optional<InvariantViolation> difference = difference();
    if (difference.isPresent()) {
      throw difference.get();
    }
  }

  Optional<InvariantViolation> difference() {
    for (Site site : federation.linkedSites()) {
      List<String> truth =
          text(federation.registered(site).filter(each -> exported.contains(each.service())));
      for (WanMember member : federation.linkedMembers()) {
        Optional<List<String>> shown = shown(member, site);
        if (!shown.equals(Optional.of(truth))) {
          return Optional.of(
              federation.broken(
                  member,
                  "after the heal it shows %s of %s instead of %s"
                      .formatted(
                          shown.map(List::toString).orElse("no current state"),
                          site.datacenter(),
                          truth)));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<List<String>> shown(WanMember member, Site site) {
    if (site.has(member)) {
      return Optional.of(
          text(
              Federation.instances(federation.node(member).catalog())
                  .filter(each -> exported.contains(each.service()))));
    }
    return member
        .view(site)
        .filter(remote -> remote.freshness().isCurrent())
        .map(remote -> text(Federation.instances(remote.catalog())));
  }

  private static List<String> text(Stream<ServiceInstance> instances) {
    return instances.map(each -> each.id() + ":" + each.port()).sorted().toList();
  }
}
