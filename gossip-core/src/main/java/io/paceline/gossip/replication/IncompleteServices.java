package io.paceline.gossip.replication;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.validation.Names;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Makes a service unknown while a visible member announces that it may have more instances than it
 * has registered (ADR 81). The size limit of tags bounds what one member can announce.
 */
final class IncompleteServices {
  private final SnapshotBuilder builder;
  private final Map<String, List<String>> byMember = new TreeMap<>();
  private final Map<String, SortedSet<String>> byService = new TreeMap<>();

  IncompleteServices(SnapshotBuilder builder) {
    this.builder = builder;
  }

  /** A member is shown with these tags, or is hidden if there are none. */
  void onMember(String member, Map<String, String> tags) {
    String tag = tags.getOrDefault(CatalogProtocol.INCOMPLETE_TAG, "");
    List<String> before = byMember.remove(member);
    if (before != null) {
      before.forEach(service -> update(service, members -> members.remove(member)));
    }
    if (!tag.isEmpty()) {
      List<String> services = List.of(Names.lowerCase(tag).split(","));
      byMember.put(member, services);
      services.forEach(service -> update(service, members -> members.add(member)));
    }
  }

  private void update(String service, Consumer<SortedSet<String>> change) {
    SortedSet<String> members = byService.computeIfAbsent(service, name -> new TreeSet<>());
    change.accept(members);
    if (members.isEmpty()) {
      byService.remove(service);
      builder.resetFreshness(service);
    } else {
      builder.freshness(
          service, Freshness.unknown("the imports of " + members.first() + " are incomplete"));
    }
  }
}
