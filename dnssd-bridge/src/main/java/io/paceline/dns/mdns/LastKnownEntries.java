package io.paceline.dns.mdns;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The instances to publish. A goodbye says that an instance has ended, which a view that is not
 * current cannot know; so the instances that such a view lacks are kept. Not thread-safe.
 */
final class LastKnownEntries {
  private final Map<String, List<ServiceEntry>> byService = new HashMap<>();

  /**
   * Takes the latest view of a service.
   *
   * @param hasEnded recognizes instances whose end is known without the view
   */
  void update(String service, ServiceView view, Predicate<ServiceEntry> hasEnded) {
    List<ServiceEntry> entries = view.entries();
    if (!view.freshness().isCurrent()) {
      List<ServiceEntry> all = new ArrayList<>(entries);
      of(service).stream()
          .filter(old -> Collections.binarySearch(view.entries(), old, ServiceView.ORDER) < 0)
          .filter(hasEnded.negate())
          .limit(Publications.INSTANCES_MAX)
          .forEach(all::add);
      all.sort(ServiceView.ORDER);
      entries = all;
    }
    byService.put(service, entries);
  }

  List<ServiceEntry> of(String service) {
    return byService.getOrDefault(service, List.of());
  }
}
