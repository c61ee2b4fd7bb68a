package io.paceline.gossip.internal.node;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.gossip.internal.engine.LayeredEngine;
import io.paceline.gossip.internal.replication.CatalogProtocol;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.wire.WireLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges user tags with the reserved tags that the node sets at runtime, so that updating one set
 * does not overwrite the other. All tags share a 512-byte limit. The list of incomplete services
 * can be arbitrarily long, so it is trimmed to the remaining space and never causes another tag
 * update to fail. Thread-safe.
 */
final class AnnouncedTags {
  private static final Logger LOG = LoggerFactory.getLogger(AnnouncedTags.class);

  /** The maximum overhead of the msgpack headers for one tag and the enclosing map. */
  private static final int HEADER_BYTES = 6;

  private final UnaryOperator<Map<String, String>> withFixedTags;
  private final Function<Map<String, String>, CompletableFuture<Void>> announcer;
  private final RepeatFilter omissions = new RepeatFilter();
  private Map<String, String> own;
  private Set<String> incomplete = Set.of();
  private Map<String, String> reserved = new TreeMap<>();

  /**
   * Creates the tag set. {@code withFixedTags} also validates each update; if it throws, the tags
   * are left unchanged.
   */
  AnnouncedTags(
      Map<String, String> own,
      UnaryOperator<Map<String, String>> withFixedTags,
      Function<Map<String, String>, CompletableFuture<Void>> announcer) {
    this.own = new LinkedHashMap<>(own);
    this.own.keySet().removeIf(Members::isReservedTag);
    reserved.putAll(own);
    reserved.keySet().removeAll(this.own.keySet());
    this.withFixedTags = withFixedTags;
    this.announcer = announcer;
  }

  synchronized CompletableFuture<Void> setOwn(Map<String, String> tags) {
    Map<String, String> changed = new LinkedHashMap<>(tags);
    for (String name : changed.keySet()) {
      Arguments.require(
          !Members.isReservedTag(name),
          "tag name",
          name,
          "not be pl or start with pl_, which are reserved");
    }
    return announce(changed, reserved);
  }

  synchronized CompletableFuture<Void> setIncomplete(Set<String> services) {
    incomplete = new TreeSet<>(services);
    return announce(own, reserved);
  }

  synchronized CompletableFuture<Void> setRestarting(Duration grace) {
    Map<String, String> changed = new TreeMap<>(reserved);
    changed.put(CatalogProtocol.RESTART_TAG, Long.toString(grace.toSeconds()));
    return announce(own, changed);
  }

  private CompletableFuture<Void> announce(Map<String, String> tags, Map<String, String> added) {
    Map<String, String> all = new LinkedHashMap<>(tags);
    all.putAll(added);
    CompletableFuture<Void> announced = announcer.apply(withIncomplete(withFixedTags.apply(all)));
    own = tags;
    reserved = added;
    return announced;
  }

  private Map<String, String> withIncomplete(Map<String, String> others) {
    String tag = CatalogProtocol.INCOMPLETE_TAG;
    int room =
        WireLimits.META_BYTES - LayeredEngine.meta(others).size() - tag.length() - HEADER_BYTES;
    Map<String, String> all = new LinkedHashMap<>(others);
    List<String> omitted = new ArrayList<>();
    for (String service : incomplete) {
      int bytes = Bytes.utf8(service + ",").size();
      if (bytes <= room && !service.contains(",")) {
        all.merge(tag, service, (list, name) -> list + "," + name);
        room -= bytes;
      } else {
        omitted.add(service);
      }
    }
    if (!omitted.isEmpty() && omissions.isNew(omitted, System.nanoTime())) {
      LOG.warn(
          "could not tell the cluster that instances of {} may be missing: the names do not fit in the"
              + " member's tags; use fewer tags, or import fewer service types",
          omitted);
    }
    return all;
  }
}
