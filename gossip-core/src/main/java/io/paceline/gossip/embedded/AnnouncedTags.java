package io.paceline.gossip.embedded;

import io.paceline.common.validation.Arguments;
import io.paceline.gossip.replication.CatalogProtocol;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Combines the user's tags with the reserved ones that the node sets while it runs, so that
 * changing one kind keeps the other. Thread-safe.
 */
final class AnnouncedTags {
  private final Function<Map<String, String>, CompletableFuture<Void>> announcer;
  private Map<String, String> own;
  private Map<String, Set<String>> incompleteBySource = Map.of();

  /**
   * The reserved tags. An empty value means that the tag is absent but still closed to the user.
   */
  private Map<String, String> reserved =
      new TreeMap<>(Map.of(CatalogProtocol.INCOMPLETE_TAG, "", CatalogProtocol.RESTART_TAG, ""));

  /** Creates the tags. If they are invalid, {@code announcer} throws and nothing is changed. */
  AnnouncedTags(
      Map<String, String> own, Function<Map<String, String>, CompletableFuture<Void>> announcer) {
    this.own = own;
    this.announcer = announcer;
  }

  synchronized CompletableFuture<Void> setOwn(Map<String, String> tags) {
    return announce(new LinkedHashMap<>(tags), reserved);
  }

  synchronized CompletableFuture<Void> setIncomplete(String source, Set<String> services) {
    services.forEach(
        name -> Arguments.require(!name.contains(","), "service name", name, "have no comma"));
    Map<String, Set<String>> bySource = new TreeMap<>(incompleteBySource);
    bySource.put(source, Set.copyOf(services));
    Set<String> all = new TreeSet<>();
    bySource.values().forEach(all::addAll);
    CompletableFuture<Void> announced =
        setReserved(CatalogProtocol.INCOMPLETE_TAG, String.join(",", all));
    incompleteBySource = bySource;
    return announced;
  }

  synchronized CompletableFuture<Void> setRestarting(Duration grace) {
    return setReserved(CatalogProtocol.RESTART_TAG, Long.toString(grace.toSeconds()));
  }

  synchronized CompletableFuture<Void> setReserved(String tag, String value) {
    Map<String, String> changed = new TreeMap<>(reserved);
    changed.put(tag, value);
    return announce(own, changed);
  }

  private CompletableFuture<Void> announce(Map<String, String> tags, Map<String, String> added) {
    Map<String, String> all = new LinkedHashMap<>(tags);
    added.forEach((tag, value) -> all.compute(tag, (name, old) -> value.isEmpty() ? null : value));
    CompletableFuture<Void> announced = announcer.apply(all);
    own = tags;
    reserved = added;
    return announced;
  }
}
