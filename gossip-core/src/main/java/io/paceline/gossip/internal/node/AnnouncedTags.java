package io.paceline.gossip.internal.node;

import io.paceline.common.internal.collect.OrderedMap;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.gossip.internal.engine.DefaultGossipEngine;
import io.paceline.gossip.internal.engine.RestartingPeers;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.wire.WireLimits;
import java.lang.module.ModuleDescriptor;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Merges user tags with the node's reserved tags, so that updating one set does not overwrite the
 * other. An update that does not fit leaves the tags unchanged. Thread-safe.
 */
final class AnnouncedTags {
  private final GossipConfig config;
  private final Function<Map<String, String>, CompletableFuture<Void>> announcer;
  private Map<String, String> userTags;
  private Map<String, String> reserved = new TreeMap<>();

  AnnouncedTags(
      GossipConfig config, Function<Map<String, String>, CompletableFuture<Void>> announcer) {
    userTags = new LinkedHashMap<>(config.tags());
    userTags.keySet().removeIf(Members::isReservedTag);
    reserved.putAll(config.tags());
    reserved.keySet().removeAll(userTags.keySet());
    this.config = config;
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

  synchronized CompletableFuture<Void> setRestarting(Duration grace) {
    Map<String, String> changed = new TreeMap<>(reserved);
    changed.put(CatalogTags.RESTART, Long.toString(grace.toSeconds()));
    return announce(userTags, changed);
  }

  private CompletableFuture<Void> announce(Map<String, String> tags, Map<String, String> added) {
    Map<String, String> all = new LinkedHashMap<>(tags);
    all.putAll(added);
    CompletableFuture<Void> announced = announcer.apply(withFixedTags(config, all));
    userTags = tags;
    reserved = added;
    return announced;
  }

  /**
   * Returns the full set of tags to announce, including those that the node adds to its own.
   *
   * @throws IllegalArgumentException if the tags are too large
   */
  static Map<String, String> withFixedTags(GossipConfig config, Map<String, String> userTags) {
    Map<String, String> all = new LinkedHashMap<>(config.tuning().addedTo(userTags));
    all.remove(CatalogTags.AGENT);
    if (config.agent()) {
      all.put(CatalogTags.AGENT, "1");
    }
    all.put(CatalogTags.RELEASE, release());
    // Check that the restart tag would also fit, so that other tags cannot prevent a graceful
    // restart.
    if (config.agent()) {
      Map<String, String> restarting = new LinkedHashMap<>(all);
      restarting.put(
          CatalogTags.RESTART, Long.toString(RestartingPeers.MAX_GRACE_PERIOD.toSeconds()));
      requireFit(restarting);
    }
    return requireFit(all);
  }

  /**
   * Returns the Paceline version. The module descriptor is checked first, because the JDK ignores
   * the manifest version on the module path.
   */
  private static String release() {
    return Optional.ofNullable(AnnouncedTags.class.getModule().getDescriptor())
        .flatMap(ModuleDescriptor::rawVersion)
        .or(() -> Optional.ofNullable(AnnouncedTags.class.getPackage().getImplementationVersion()))
        .orElse("dev");
  }

  static Map<String, String> requireFit(Map<String, String> tags) {
    int bytes = DefaultGossipEngine.meta(tags).size();
    if (bytes > WireLimits.META_BYTES) {
      throw new IllegalArgumentException(
          "tags must have at most "
              + WireLimits.META_BYTES
              + " bytes encoded, have "
              + bytes
              + " including those added by the catalog");
    }
    return OrderedMap.copyOf(tags);
  }
}
