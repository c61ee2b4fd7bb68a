package io.paceline.gossip.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.gossip.wan.WanConfig;
import io.paceline.gossip.wan.limits.WanLimits;
import io.paceline.validation.Names;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Fills the subscribed topics of the local datacenter with the exported part of its catalog. Only a
 * current catalog removes anything: a gateway that is cut off from its pool sees all peers fail.
 */
final class Exports {

  private static final Bytes LISTED = Bytes.wrap(new byte[] {1});

  /** What a topic was last filled from. A catalog keeps the objects that did not change. */
  private record Source(ServiceView view, IdentityHashMap<ServiceEntry, Bytes> encoded) {
    static Source none() {
      return new Source(ServiceView.of("", List.of(), Freshness.CURRENT), new IdentityHashMap<>());
    }
  }

  private final WanState state;
  private final Map<Topic, Source> topics = new LinkedHashMap<>();
  private CatalogSnapshot catalog = new SnapshotBuilder().snapshot();

  /** When the catalog was last current, while it is not. */
  private long currentUntilNanos;

  Exports(WanState state) {
    this.state = state;
  }

  void add(Topic topic) {
    topics.computeIfAbsent(topic, key -> fill(topic, Source.none()));
  }

  void remove(Topic topic) {
    topics.remove(topic);
  }

  void onCatalog(CatalogSnapshot snapshot) {
    Freshness freshness = snapshot.freshness();
    if (freshness.isStale() || catalog.freshness().isCurrent()) {
      currentUntilNanos = state.nowNanos - freshness.ageAt(state.nowNanos).toNanos();
    }
    boolean recovered = freshness.isCurrent() && !catalog.freshness().isCurrent();
    catalog = snapshot;
    topics.replaceAll(this::fill);
    if (recovered) {
      topics.keySet().forEach(this::respond);
    }
  }

  /** A subscriber that has a copy keeps it until this catalog is current: it may be the newer. */
  void respond(Topic topic) {
    topic.subscribers.onRequest();
    topic.subscribers.respondToAll(catalog.freshness().isCurrent(), 0);
  }

  /** How long the catalog has not been current; usually 0. */
  long ageNanos() {
    return catalog.freshness().isCurrent() ? 0 : Math.max(1, state.since(currentUntilNanos));
  }

  void onPatternsChanged() {
    topics.replaceAll((topic, last) -> fill(topic, Source.none()));
  }

  @SuppressWarnings("ReferenceEquality") // the catalog's contract
  private Source fill(Topic topic, Source last) {
    if (topic.name.isDirectory()) {
      export(topic, directory(topic.name.reader()), catalog.freshness());
      return last;
    }
    ServiceView view = catalog.service(topic.name.service());
    if (view == last.view()) {
      return last;
    }
    Source next = new Source(view, new IdentityHashMap<>(view.entries().size()));
    Map<String, Bytes> content = new LinkedHashMap<>();
    for (ServiceEntry entry : view.select(each -> isExported(each, topic.name.reader()))) {
      String key = EntryCodec.key(entry);
      Bytes value = last.encoded().computeIfAbsent(entry, EntryCodec::encode);
      next.encoded().put(entry, value);
      if (TopicContent.bytes(key, value) <= WanLimits.ENTRY_BYTES) {
        content.put(key, value);
      } else {
        state.limitReached(
            "not exporting instance %s of node %s: it exceeds %d bytes"
                .formatted(entry.instance().id(), entry.node().name(), WanLimits.ENTRY_BYTES));
      }
    }
    export(topic, content, view.freshness());
    return next;
  }

  private static void export(Topic topic, Map<String, Bytes> content, Freshness freshness) {
    if (!freshness.isCurrent()) {
      topic.entries.values().forEach(content::putIfAbsent);
    }
    topic.export(content);
  }

  private Map<String, Bytes> directory(String reader) {
    Map<String, Bytes> names = new LinkedHashMap<>();
    for (ServiceView view : catalog.services()) {
      if (view.entries().stream().anyMatch(entry -> isExported(entry, reader))) {
        names.put(Names.lowerCase(view.service()), LISTED);
      }
    }
    return names;
  }

  private boolean isExported(ServiceEntry entry, String reader) {
    return Names.equal(entry.node().datacenter(), state.pool.datacenter())
        && !state.pool.unlinked().contains(reader)
        && (ServiceFilter.tag(WanConfig.EXPORT_TAG).test(entry)
            || state.pool.exports().stream().anyMatch(rule -> rule.exports(entry, reader)));
  }
}
