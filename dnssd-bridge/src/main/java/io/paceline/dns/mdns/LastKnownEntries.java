package io.paceline.dns.mdns;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.dns.mdns.Publications.LocalNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The instances to publish. A goodbye says that an instance has ended, which a view that is not
 * current cannot know; so the instances that such a view lacks are kept. Not thread-safe.
 */
final class LastKnownEntries {
  private final Map<String, List<ServiceEntry>> byService = new HashMap<>();

  /**
   * Takes the latest view of a service.
   *
   * @param members shows which members have crashed, and what the local node has registered
   */
  void update(String service, ServiceView view, CatalogSnapshot members, LocalNode local) {
    List<ServiceEntry> entries = view.entries();
    if (!view.freshness().isCurrent()) {
      List<ServiceEntry> all = new ArrayList<>(entries);
      of(service).stream()
          .filter(old -> Collections.binarySearch(view.entries(), old, ServiceView.ORDER) < 0)
          .filter(old -> !hasEnded(old, members, local))
          .limit(Publications.INSTANCES_MAX)
          .forEach(all::add);
      all.sort(ServiceView.ORDER);
      entries = all;
    }
    byService.put(service, entries);
  }

  /** Whether the end of an instance is known without a current view. */
  private static boolean hasEnded(ServiceEntry old, CatalogSnapshot members, LocalNode local) {
    if (!local.is(old.node())) {
      return MemberNode.hasCrashed(old.node(), members);
    }
    return members.service(old.instance().service()).entries().stream()
        .noneMatch(
            entry ->
                entry.node().name().equals(local.name())
                    && entry.instance().id().equals(old.instance().id()));
  }

  List<ServiceEntry> of(String service) {
    return byService.getOrDefault(service, List.of());
  }
}
