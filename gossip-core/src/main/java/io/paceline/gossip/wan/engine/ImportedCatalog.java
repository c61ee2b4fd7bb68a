package io.paceline.gossip.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.gossip.wan.limits.WanNames;
import io.paceline.gossip.wire.WireFormatException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the local member imports from one datacenter, decoded into a catalog. */
final class ImportedCatalog {
  /**
   * Services that stay subscribed after the directory has dropped them. A new subscription could
   * get an older copy than the last one has seen.
   */
  private static final int UNLISTED_MAX = 1_024;

  private final String datacenter;
  private final WanState state;
  private final Topics topics;
  private final Runnable onChanged;
  private final Map<String, Topic> imported = new LinkedHashMap<>();
  private final SnapshotBuilder builder = new SnapshotBuilder();

  /** The service and id of the shown instances, by node. A node is shown while it has one. */
  private final Map<String, Set<List<String>>> shown = new HashMap<>(); // looked up only

  private List<String> wanted = List.of();
  private boolean directoryChanged;

  ImportedCatalog(String datacenter, WanState state, Topics topics, Runnable onChanged) {
    this.datacenter = datacenter;
    this.state = state;
    this.topics = topics;
    this.onChanged = onChanged;
  }

  /** Subscribes to exactly these services. The directory stands for all that it lists. */
  void select(List<String> services) {
    if (services.equals(wanted) && !directoryChanged) {
      return;
    }
    wanted = services;
    Set<String> names = new LinkedHashSet<>(services);
    Topic directory = names.contains(TopicName.DIRECTORY) ? add(TopicName.DIRECTORY) : null;
    if (directory != null) {
      directory.entries.values().keySet().stream()
          .filter(WanNames::isValid)
          .map(WanNames::fold)
          .forEach(names::add);
      if (imported.size() <= names.size() + UNLISTED_MAX) {
        names.addAll(imported.keySet());
      }
    }
    imported.values().stream()
        .filter(topic -> !names.contains(topic.name.service()))
        .toList()
        .forEach(this::remove);
    names.forEach(this::add);
    directoryChanged = false;
  }

  private @Nullable Topic add(String service) {
    Topic topic = topics.open(new TopicName(datacenter, service));
    if (topic != null && imported.putIfAbsent(service, topic) == null) {
      topic.importer = changes -> show(topic.name, changes);
      show(topic.name, topic.entries.values());
      topics.route(topic);
    }
    return topic;
  }

  private void remove(Topic topic) {
    imported.remove(topic.name.service());
    show(topic.name, topic.entries.changesTo(Map.of()));
    topic.importer = null;
    topics.release(topic);
  }

  private void show(TopicName topic, Map<String, Bytes> changes) {
    if (topic.isDirectory()) {
      directoryChanged |= !changes.isEmpty();
    } else {
      changes.forEach(
          (key, value) -> {
            if (value.isEmpty() || !put(topic, key, value)) {
              hide(topic.service(), EntryCodec.node(key), EntryCodec.id(key));
            }
          });
    }
    onChanged.run();
  }

  private boolean put(TopicName topic, String key, Bytes value) {
    try {
      ServiceEntry entry = EntryCodec.decode(topic, key, value);
      builder.put(entry);
      builder.putNode(entry.node());
      shown
          .computeIfAbsent(entry.node().name(), node -> new HashSet<>())
          .add(List.of(topic.service(), entry.instance().id()));
      return true;
    } catch (WireFormatException e) {
      state.problem(
          "ignoring an instance of %s from %s: %s"
              .formatted(topic.service(), datacenter, e.getMessage()));
      return false;
    }
  }

  private void hide(String service, String node, String id) {
    builder.remove(service, node, id);
    Set<List<String>> instances = shown.get(node);
    if (instances != null && instances.remove(List.of(service, id)) && instances.isEmpty()) {
      shown.remove(node);
      builder.removeNode(node);
    }
  }

  boolean isSettled(String service) {
    if (service.equals(TopicName.DIRECTORY)) {
      return imported.values().stream().allMatch(Topic::isSettled);
    }
    Topic topic = imported.get(service);
    return topic == null || topic.isSettled();
  }

  /** The age of the oldest copy; 0 while all changes arrive. */
  long ageNanos() {
    long age = 0;
    for (Topic topic : imported.values()) {
      age = Math.max(age, topic.ageNanos());
    }
    return age;
  }

  CatalogSnapshot snapshot() {
    return builder.snapshot();
  }
}
