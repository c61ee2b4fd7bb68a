package io.paceline.wan.engine;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.collect.AsciiTrie;
import io.paceline.common.validation.Names;
import io.paceline.wan.engine.TopicName.Purpose;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A catalog of the services imported from one datacenter, for either lookups or a scan. Subscribes
 * to each requested service that appears in the datacenter's directory.
 */
final class ImportedServices {
  static final Freshness AT_LIMIT = Cause.LIMIT.unknown("imports are over the memory limit");

  /**
   * The maximum number of subscriptions kept for services that are no longer in the directory. They
   * are kept because resubscribing later could return older data than was already received.
   */
  private static final int UNLISTED_MAX = 1_024;

  /** The subscription to one service. */
  private static final class Import {
    final Upstream upstream;

    /**
     * The time the service appeared in the directory, if it had already been requested by then. The
     * service is treated as unlisted while its first copy is still in transit.
     */
    final OptionalLong appearedNanos;

    Copy shown = Copy.EMPTY;
    Freshness freshness = WanEngine.PENDING;
    Freshness atOrigin = Freshness.CURRENT;

    Import(Upstream upstream, OptionalLong appearedNanos) {
      this.upstream = upstream;
      this.appearedNanos = appearedNanos;
    }
  }

  private final EngineClock clock;
  private final Topics topics;
  private final ImportedCatalog datacenter;
  private final Purpose purpose;
  private final Predicate<String> isWanted;

  private final Map<String, Import> imported = new LinkedHashMap<>();
  private final Set<String> unlisted = new LinkedHashSet<>();
  private final Set<String> overLimit = new LinkedHashSet<>();

  /** The services whose subscription, instances or freshness may have to change. */
  private final Set<String> dirty = new LinkedHashSet<>();

  /** The import count for each freshness value. */
  private final Map<Freshness, Integer> counts = new LinkedHashMap<>();

  private final Map<String, Integer> instancesByNode = new TreeMap<>(Names.ORDER);
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private AsciiTrie<Boolean> offered = AsciiTrie.empty();
  private Copy directory = Copy.EMPTY;
  private Freshness ofUnlisted = WanEngine.PENDING;

  ImportedServices(
      EngineClock clock,
      Topics topics,
      ImportedCatalog datacenter,
      Purpose purpose,
      Predicate<String> isWanted) {
    this.clock = clock;
    this.topics = topics;
    this.datacenter = datacenter;
    this.purpose = purpose;
    this.isWanted = isWanted;
  }

  void reconsider(String service) {
    dirty.add(service);
    datacenter.onChanged();
  }

  /** Rechecks stale copies, and services that were rejected at the memory limit. */
  void review() {
    imported.forEach(
        (service, each) -> {
          if (!each.upstream.topic.hasCopy() || !each.shown.isCurrent()) {
            dirty.add(service);
          }
        });
    if (topics.hasRoom(purpose)) {
      dirty.addAll(overLimit);
    }
  }

  /** Updates the subscriptions to match the given directory and returns the resulting catalog. */
  CatalogSnapshot refresh(Copy latestDirectory) {
    boolean wasCurrent = ofUnlisted.isCurrent();
    latestDirectory.changesSince(directory).forEach(change -> dirty.add(change.latest().key()));
    directory = latestDirectory;
    if (!ofUnlisted.equals(datacenter.ofDirectory())) {
      ofUnlisted = datacenter.ofDirectory();
      dirty.addAll(imported.keySet());
      dirty.addAll(directory.entries().values(TopicEntry::key));
    }
    while (!dirty.isEmpty()) {
      String service = dirty.iterator().next();
      dirty.remove(service);
      reconcile(service, wasCurrent && offered.get(service) == null);
    }
    builder.freshness(datacenter.ofNotImported());
    return builder.snapshot();
  }

  /** Returns the services that are in the directory or still have instances. */
  AsciiTrie<Boolean> offered() {
    return offered;
  }

  /** Returns the combined freshness of all wanted services. */
  Freshness freshness() {
    boolean atLimit = !overLimit.isEmpty() || counts.containsKey(AT_LIMIT);
    return counts.keySet().stream().reduce(atLimit ? AT_LIMIT : ofUnlisted, Freshness::and);
  }

  /** Returns the age of the oldest copy, or 0 if no copy is stale. */
  long ageNanos() {
    return imported.values().stream()
        .flatMapToLong(each -> each.shown.staleSinceNanos().stream())
        .map(clock::since)
        .max()
        .orElse(0);
  }

  /** Cancels all subscriptions. */
  void close() {
    imported.values().forEach(each -> topics.endImport(each.upstream));
  }

  // Subscriptions.

  private void reconcile(String service, boolean hasAppeared) {
    boolean listed = directory.entries().get(service) != null;
    if (overLimit.remove(service)) {
      builder.resetFreshness(service);
    }
    if (ofUnlisted.isUnknown() || !isWanted.test(service)) {
      remove(service);
    } else if (listed && !imported.containsKey(service)) {
      add(service, hasAppeared);
    }

    Import one = imported.get(service);
    if (one != null) {
      update(service, one);
    }
    if (listed || (one != null && !one.shown.isEmpty())) {
      offered = offered.get(service) == null ? offered.with(service, true) : offered;
      unlisted.remove(service);
    } else {
      offered = offered.without(service);
      if (one != null && unlisted.add(service) && unlisted.size() > UNLISTED_MAX) {
        remove(unlisted.iterator().next());
      }
    }
  }

  private void add(String service, boolean hasAppeared) {
    Upstream upstream =
        topics.startImport(datacenter.topicOf(service, purpose), () -> reconsider(service));
    if (upstream == null) {
      overLimit.add(service);
      builder.freshness(service, AT_LIMIT);
    } else {
      Import one =
          new Import(upstream, hasAppeared ? OptionalLong.of(clock.now()) : OptionalLong.empty());
      imported.put(service, one);
      count(counts, one.freshness, 1);
    }
  }

  private void remove(String service) {
    Import one = imported.remove(service);
    if (one != null) {
      unlisted.remove(service);
      count(counts, one.freshness, -1);
      show(one, Copy.EMPTY);
      builder.resetFreshness(service);
      topics.endImport(one.upstream);
    }
  }

  // The catalog.

  private void update(String service, Import one) {
    Freshness before = one.freshness;
    one.freshness = freshnessOf(one);
    count(counts, before, -1);
    count(counts, one.freshness, 1);
    if (isOld(before) != isOld(one.freshness)) {
      // Remove all instances so that they are re-added below with the new stale flag.
      show(one, Copy.EMPTY);
    }
    show(one, one.upstream.topic.copy());
    one.atOrigin = datacenter.atOrigin(one.shown, one.atOrigin);
    builder.freshness(service, one.freshness.and(one.atOrigin));
  }

  private Freshness freshnessOf(Import one) {
    if (one.upstream.topic.hasCopy() && !one.upstream.hasExpired()) {
      return datacenter.ofCopy(one.upstream.topic.copy());
    }
    return switch (one.upstream.phase()) {
      case REQUESTED ->
          one.appearedNanos.stream().anyMatch(datacenter::isRecent)
              ? ofUnlisted
              : WanEngine.PENDING;
      case REJECTED -> AT_LIMIT;
      case DEFERRED, FOLLOWING -> Cause.UNAVAILABLE.unknown(datacenter.unresponsiveReason());
    };
  }

  private static boolean isOld(Freshness freshness) {
    return freshness.isStale() && !freshness.isPartial();
  }

  private void show(Import one, Copy copy) {
    for (Difference<TopicEntry> change : copy.changesSince(one.shown)) {
      if (change.after() instanceof TopicEntry.Instance added) {
        ServiceEntry entry = WanAddresses.translate(added.entry());
        builder.putNode(entry.node());
        NodeEntry shared = builder.node(entry.node().name()).orElseThrow();
        entry =
            entry.equals(added.entry())
                ? added.entry()
                : ServiceEntry.of(entry.instance(), shared, entry.suspicion());
        builder.put(isOld(one.freshness) ? entry.asStale() : entry);
        count(instancesByNode, entry.node().name(), change.before() == null ? 1 : 0);
      } else if (change.before() instanceof TopicEntry.Instance removed) {
        hide(removed.entry());
      }
    }
    one.shown = copy;
  }

  private void hide(ServiceEntry entry) {
    String node = entry.node().name();
    builder.remove(entry.instance().service(), node, entry.instance().id());
    count(instancesByNode, node, -1);
    if (!instancesByNode.containsKey(node)) {
      builder.removeNode(node);
    }
  }

  private static <K> void count(Map<K, Integer> counters, K key, int change) {
    counters.merge(key, change, Integer::sum);
    counters.remove(key, 0);
  }
}
