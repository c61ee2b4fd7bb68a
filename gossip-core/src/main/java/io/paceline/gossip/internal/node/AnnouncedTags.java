package io.paceline.gossip.internal.node;

import io.paceline.common.internal.validation.Arguments;
import io.paceline.gossip.internal.replication.CatalogProtocol;
import io.paceline.gossip.internal.serf.Members;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Merges user tags with the reserved tags that the node sets at runtime, so that updating one set
 * does not overwrite the other. Thread-safe.
 */
final class AnnouncedTags {
  private final UnaryOperator<Map<String, String>> withFixedTags;
  private final Function<Map<String, String>, CompletableFuture<Void>> announcer;
  private Map<String, String> userTags;
  private Map<String, String> reserved = new TreeMap<>();

  /**
   * Creates the tag set. {@code withFixedTags} also validates each update; if it throws, the tags
   * are left unchanged.
   */
  AnnouncedTags(
      Map<String, String> userTags,
      UnaryOperator<Map<String, String>> withFixedTags,
      Function<Map<String, String>, CompletableFuture<Void>> announcer) {
    this.userTags = new LinkedHashMap<>(userTags);
    this.userTags.keySet().removeIf(Members::isReservedTag);
    reserved.putAll(userTags);
    reserved.keySet().removeAll(this.userTags.keySet());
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

  synchronized CompletableFuture<Void> setRestarting(Duration grace) {
    Map<String, String> changed = new TreeMap<>(reserved);
    changed.put(CatalogProtocol.RESTART_TAG, Long.toString(grace.toSeconds()));
    return announce(userTags, changed);
  }

  private CompletableFuture<Void> announce(Map<String, String> tags, Map<String, String> added) {
    Map<String, String> all = new LinkedHashMap<>(tags);
    all.putAll(added);
    CompletableFuture<Void> announced = announcer.apply(withFixedTags.apply(all));
    userTags = tags;
    reserved = added;
    return announced;
  }
}
