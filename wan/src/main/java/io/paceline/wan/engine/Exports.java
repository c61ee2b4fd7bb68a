package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.validation.Names;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Route;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Fills the subscribed topics of the local datacenter with the exported part of its catalog. A
 * topic shows what local readers see, and is marked if that view is not current (rule X6).
 */
final class Exports {
  /*
   * A gateway that is cut off from its pool sees all peers fail. So while its catalog is not
   * current, it may "hold" a topic: it removes nothing, and leaves subscribers their copies. The
   * instances that it no longer sees grow older, and eventually expire. A partial catalog can last
   * indefinitely, so the gateway stops holding a service of which it still sees some instances,
   * because those must not expire with the others.
   */

  /**
   * How long a topic is held. By then, subscribers have moved to a gateway with a current catalog,
   * if there is one.
   */
  private static final long HOLD_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final Freshness AT_LIMIT = Cause.LIMIT.unknown("too little memory");

  /**
   * What a topic was last filled from. A catalog keeps the objects that did not change.
   *
   * @param refusedBytes the size of the content if there was no room for it; otherwise 0
   */
  private record Source(
      ServiceView view,
      IdentityHashMap<ServiceEntry, Bytes> encoded,
      Map<String, Bytes> content,
      long refusedBytes) {
    static Source none() {
      return empty(ServiceView.of("", List.of(), Freshness.CURRENT), 0);
    }

    static Source empty(ServiceView view, long refusedBytes) {
      return new Source(view, new IdentityHashMap<>(), new LinkedHashMap<>(), refusedBytes);
    }

    Freshness freshness() {
      return refusedBytes > 0 ? AT_LIMIT : view.freshness();
    }
  }

  private final WanState state;
  private final Map<Topic, Source> services = new LinkedHashMap<>();
  private final Set<Topic> directories = new LinkedHashSet<>();
  private CatalogSnapshot catalog = new SnapshotBuilder().snapshot();

  // While the catalog is not current: the last time it was current, and when that was noticed to
  // end.
  private long currentUntilNanos;
  private long noticedNanos;

  Exports(WanState state) {
    this.state = state;
  }

  void add(Topic topic) {
    if (!topic.name.isDirectory()) {
      services.computeIfAbsent(topic, key -> fill(topic, Source.none()));
    } else if (directories.add(topic)) {
      listAll(topic);
    }
  }

  void remove(Topic topic) {
    services.remove(topic);
    directories.remove(topic);
  }

  @SuppressWarnings("ReferenceEquality") // the catalog's contract
  void onCatalog(CatalogSnapshot snapshot) {
    CatalogSnapshot before = catalog;
    Freshness freshness = snapshot.freshness();
    if (before.freshness().isCurrent()) {
      noticedNanos = state.nowNanos;
    }
    if (freshness.isStale() || before.freshness().isCurrent()) {
      currentUntilNanos = state.nowNanos - freshness.ageAt(state.nowNanos).toNanos();
    }
    catalog = snapshot;
    boolean sameFreshness = freshness.equals(before.freshness());
    services.replaceAll(
        (topic, last) ->
            sameFreshness && catalog.service(topic.name.service()) == last.view()
                ? last
                : fill(topic, last));
    if (!sameFreshness) {
      directories.forEach(this::listAll);
    } else if (!directories.isEmpty()) {
      List<String> changed = changedSince(before);
      directories.forEach(topic -> list(topic, changed));
    }
  }

  void onPatternsChanged() {
    services.replaceAll(this::fill);
    directories.forEach(this::listAll);
  }

  /**
   * Updates the topics, because holds end, instances expire and memory is freed even while the
   * catalog stays the same.
   */
  void onTick() {
    services.replaceAll(
        (topic, last) ->
            last.refusedBytes() > 0 && topic.chargeExport(last.refusedBytes())
                ? fill(topic, last)
                : last);
    services.forEach(
        (topic, source) -> {
          if (!catalog.freshness().isCurrent() || !source.freshness().isCurrent()) {
            export(topic, source);
          }
        });
  }

  /** Responds to the waiting subscribers, unless their own copies may be more recent. */
  void respond(Topic topic) {
    Source source = services.get(topic);
    if (source != null) {
      respond(topic, !holds(source));
      return;
    }
    respond(topic, catalog.freshness().isCurrent());
    if (catalog.freshness().isCurrent()) {
      topic.subscribers.replaceMergedCopies();
    } else {
      topic.subscribers.mergeIntoCopies(); // an extra name is harmless, unlike an extra instance
    }
  }

  /**
   * Responds to the waiting subscribers. Old content must not replace a copy, because a subscriber
   * that has expired that content would immediately ask again.
   */
  private static void respond(Topic topic, boolean replacesCopies) {
    topic.subscribers.onRequest();
    topic.subscribers.respondToAll(replacesCopies && topic.ageNanos() == 0, topic.ageNanos());
  }

  /** Returns the {@link Route#ageNanos} of the local datacenter, which is usually 0. */
  long ageNanos() {
    if (catalog.freshness().isCurrent()) {
      return 0;
    }
    return catalog.freshness().isPartial() ? Route.PARTIAL : staleNanos();
  }

  private long staleNanos() {
    return Math.max(Route.PARTIAL + 1, state.since(currentUntilNanos));
  }

  // Services.

  private Source fill(Topic topic, Source last) {
    ServiceView view = catalog.service(topic.name.service());
    Source next = Source.empty(view, 0);
    for (ServiceEntry entry : view.select(each -> isExported(each, topic.name.reader()))) {
      String key = EntryCodec.key(entry);
      Bytes value = last.encoded().computeIfAbsent(entry, EntryCodec::encode);
      next.encoded().put(entry, value);
      if (TopicContent.bytes(key, value) <= WanLimits.ENTRY_BYTES) {
        next.content().put(key, value);
      } else {
        state.limitReached(
            "not exporting instance %s of node %s: it exceeds %s bytes"
                .formatted(entry.instance().id(), entry.node().name(), WanLimits.ENTRY_BYTES));
      }
    }
    long bytes = TopicContent.bytes(next.content());
    if (!topic.chargeExport(bytes)) {
      state.limitReached("not exporting " + topic.name.service() + ": too little memory");
      next = Source.empty(view, bytes);
    }
    export(topic, next);
    return next;
  }

  private void export(Topic topic, Source source) {
    Freshness freshness = source.freshness();
    Map<String, Bytes> content = new LinkedHashMap<>(source.content());
    long ageNanos = freshness.isPartial() ? 0 : freshness.ageAt(state.nowNanos).toNanos();
    if (state.policy.expires(ageNanos) && ageNanos > 0) {
      content.clear();
      ageNanos = 0;
    }
    if (!freshness.isCurrent()) {
      content.put(TopicContent.INCOMPLETE, TopicContent.PRESENT);
      int seen = content.size();
      if (holds(source) && !state.policy.expires(staleNanos())) {
        topic.entries.values().forEach(content::putIfAbsent);
      }
      ageNanos = content.size() > seen ? Math.max(ageNanos, staleNanos()) : ageNanos;
    }
    topic.export(topic.entries.changesTo(content), ageNanos);
    respond(topic, !holds(source));
  }

  private boolean holds(Source source) {
    return !catalog.freshness().isCurrent()
        && (!catalog.freshness().isPartial()
            || state.since(noticedNanos) < HOLD_NANOS
            || source.content().isEmpty());
  }

  private boolean isExported(ServiceEntry entry, String reader) {
    return Names.equal(entry.node().datacenter(), state.pool.datacenter())
        && !state.pool.unlinked().contains(reader)
        && (ServiceFilter.tag(WanConfig.EXPORT_TAG).test(entry)
            || state.pool.exports().stream().anyMatch(rule -> rule.exports(entry, reader)));
  }

  // Directories.

  private List<String> changedSince(CatalogSnapshot before) {
    return Stream.concat(
            Difference.ofServices(before.services(), catalog.services()).stream(),
            Difference.ofServices(before.unknownServices(), catalog.unknownServices()).stream())
        .map(change -> Names.lowerCase(change.latest().service()))
        .toList();
  }

  private void listAll(Topic directory) {
    Stream<String> known =
        Stream.concat(catalog.services().stream(), catalog.unknownServices().stream())
            .map(view -> Names.lowerCase(view.service()));
    Stream<String> listed = directory.entries.values().keySet().stream();
    list(
        directory,
        Stream.of(known, listed, Stream.of(TopicContent.INCOMPLETE))
            .flatMap(keys -> keys)
            .toList());
  }

  /**
   * Adds each key to the directory or removes it, to match the catalog, and responds to the waiting
   * subscribers.
   */
  private void list(Topic directory, List<String> keys) {
    Map<String, Bytes> changes = new LinkedHashMap<>();
    for (String key : keys) {
      boolean was = directory.entries.values().containsKey(key);
      boolean is =
          key.equals(TopicContent.INCOMPLETE)
              ? !catalog.freshness().isCurrent()
              : isListed(catalog.service(key), directory.name.reader(), was);
      if (is != was) {
        changes.put(key, is ? TopicContent.PRESENT : Bytes.EMPTY);
      }
    }
    directory.export(changes, 0);
    respond(directory);
  }

  /**
   * Returns whether the directory lists a service. The tags of missing instances are unknown, and a
   * name that is not exported must stay private.
   */
  private boolean isListed(ServiceView view, String reader, boolean wasListed) {
    if (view.entries().stream().anyMatch(entry -> isExported(entry, reader))) {
      return true;
    }
    return !view.freshness().isCurrent()
        && !state.pool.unlinked().contains(reader)
        && (wasListed
            || state.pool.exports().stream()
                .anyMatch(rule -> rule.exportsAll(view.service(), reader)));
  }
}
