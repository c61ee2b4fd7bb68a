package io.paceline.gossip;

import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.validation.Arguments;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The user's tags together with the tag for incomplete services, so that a change of one keeps the
 * other. Thread-safe.
 */
final class AnnouncedTags {
  private final Function<Map<String, String>, CompletableFuture<Void>> announcer;
  private Map<String, String> own;
  private String incomplete = "";

  /**
   * @param announcer throws if the tags are invalid; nothing has changed then
   */
  AnnouncedTags(
      Map<String, String> own, Function<Map<String, String>, CompletableFuture<Void>> announcer) {
    this.own = own;
    this.announcer = announcer;
  }

  synchronized CompletableFuture<Void> setOwn(Map<String, String> tags) {
    return announce(new LinkedHashMap<>(tags), incomplete);
  }

  synchronized CompletableFuture<Void> setIncomplete(Set<String> services) {
    services.forEach(
        name -> Arguments.require(!name.contains(","), "service name", name, "have no comma"));
    return announce(own, String.join(",", new TreeSet<>(services)));
  }

  private CompletableFuture<Void> announce(Map<String, String> tags, String services) {
    Map<String, String> all = new LinkedHashMap<>(tags);
    all.remove(CatalogProtocol.INCOMPLETE_TAG);
    if (!services.isEmpty()) {
      all.put(CatalogProtocol.INCOMPLETE_TAG, services);
    }
    CompletableFuture<Void> announced = announcer.apply(all);
    own = tags;
    incomplete = services;
    return announced;
  }
}
