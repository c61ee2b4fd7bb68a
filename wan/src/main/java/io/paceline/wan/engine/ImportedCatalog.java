package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.collect.AsciiTrie;
import io.paceline.common.validation.Names;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.wan.config.WanLimits;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the local member imports from one datacenter, decoded into a catalog (rule X4). It follows
 * the datacenter's directory, and subscribes to the wanted services that are listed there. So a
 * name that the datacenter does not export costs nothing, and is known to be absent.
 */
final class ImportedCatalog {
  /**
   * The limit on services that stay subscribed after the directory has dropped them. They stay
   * because a new subscription could get an older copy than the last one saw.
   */
  private static final int UNLISTED_MAX = 1_024;

  private static final Freshness AT_LIMIT = Cause.LIMIT.unknown("the limit of imports is reached");

  /** The subscription to one topic. */
  private static final class Import {
    final Topic topic;
    final long openedNanos;

    /**
     * Whether the service has just appeared in the directory. Until its first copy arrives, it is
     * then treated as still unlisted.
     */
    final boolean isNew;

    /** The freshness of the local copy. */
    Freshness freshness = WanEngine.PENDING;

    /**
     * The freshness at the origin. It is not current while the origin reports that it may lack
     * entries.
     */
    Freshness atOrigin = Freshness.CURRENT;

    Import(Topic topic, long openedNanos, boolean isNew) {
      this.topic = topic;
      this.openedNanos = openedNanos;
      this.isNew = isNew;
    }
  }

  private final WanState state;
  private final Topics topics;
  private final String datacenter;
  private final Set<String> wanted;
  private final String silence;

  private final Map<String, Import> imported = new LinkedHashMap<>();
  private final Set<String> unlisted = new LinkedHashSet<>();
  private final Set<String> overLimit = new LinkedHashSet<>();
  private @Nullable Import directory;

  /** The cached result of {@link #exportedNames}, or null after a change of the directory. */
  private @Nullable Set<String> exportedNames;

  /** The services whose subscription or freshness may have to change. */
  private final Set<String> dirty = new LinkedHashSet<>();

  /** The number of imports with each freshness. */
  private final Map<Freshness, Integer> counts = new LinkedHashMap<>();

  /** The service and id of the shown instances, by node. A node is shown while it has one. */
  private final Map<String, Set<List<String>>> shownByNode = new HashMap<>(); // looked up only

  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final Runnable onChanged;
  private AsciiTrie<Boolean> offered = AsciiTrie.empty();
  private Freshness contact = Freshness.CURRENT;
  private Snapshot shown;

  /**
   * Creates the catalog. {@code wanted} is a live view; call {@link #onWanted} after it changes.
   */
  ImportedCatalog(
      WanState state, Topics topics, String datacenter, Set<String> wanted, Runnable onChanged) {
    this.state = state;
    this.topics = topics;
    this.datacenter = datacenter;
    this.wanted = wanted;
    this.onChanged = onChanged;
    this.silence = "datacenter " + datacenter + " does not respond";
    this.shown = new Snapshot(0, builder.snapshot(), null, contact, contact, WanEngine.PENDING);
  }

  /** Records that a service has been added to the wanted ones, or removed from them. */
  void onWanted(String service) {
    if (service.equals(TopicName.DIRECTORY)) {
      reconsiderAll();
    } else {
      dirty.add(service);
    }
  }

  /** Updates the freshness, because copies age even without any input. */
  void onTick() {
    imported.forEach(
        (service, each) -> {
          if (each.topic.ageNanos() > 0) {
            dirty.add(service);
          }
        });
    if (topics.hasRoom()) {
      dirty.addAll(overLimit);
    }
  }

  /**
   * Subscribes and unsubscribes as required, and shows the result.
   *
   * @param route the freshness of the route to the datacenter
   */
  Snapshot refresh(Freshness route) {
    // Subscribe even if nothing is wanted yet, because the first query may come during a partition.
    if (directory == null) {
      directory = open(TopicName.DIRECTORY, false);
    }
    boolean wasCurrent = shown.offered != null && shown.ofUnlisted.isCurrent();
    Freshness now =
        route.isCurrent() && directory != null && hasDirectory() ? byAge(directory.topic) : route;
    if (now.state() != contact.state() || !now.reason().equals(contact.reason())) {
      contact = now;
      reconsiderAll();
    }
    while (!dirty.isEmpty()) {
      String service = dirty.iterator().next();
      dirty.remove(service);
      reconcile(service, wasCurrent);
    }
    return show();
  }

  /**
   * Returns the names in the directory, or the stored names until it has arrived. The set is
   * immutable.
   */
  Set<String> exportedNames() {
    if (directory == null || !directory.topic.hasCopy()) {
      return state.storedDirectories.getOrDefault(datacenter, Set.of());
    }
    if (exportedNames == null) {
      exportedNames =
          directory.topic.entries.values().keySet().stream()
              .filter(Names::isValid)
              .collect(Collectors.toUnmodifiableSet());
    }
    return exportedNames;
  }

  /** Ends all subscriptions. */
  void close() {
    imported.values().forEach(this::release);
    if (directory != null) {
      release(directory);
    }
  }

  /** Returns the age of the oldest copy, which is 0 while all changes arrive. */
  long ageNanos() {
    return imported.values().stream()
        .filter(each -> each.topic.hasCopy())
        .mapToLong(each -> each.topic.ageNanos())
        .max()
        .orElse(0);
  }

  // Subscriptions.

  private void reconsiderAll() {
    dirty.addAll(imported.keySet());
    dirty.addAll(overLimit);
    if (directory != null) {
      onListed(directory.topic.entries.values());
    }
  }

  private void onListed(Map<String, Bytes> changes) {
    changes.keySet().stream()
        .filter(key -> Names.isValid(key) && key.equals(Names.lowerCase(key)))
        .filter(key -> !key.equals(TopicName.DIRECTORY))
        .forEach(dirty::add);
  }

  private void reconcile(String service, boolean isNew) {
    boolean listed = directory != null && directory.topic.entries.values().containsKey(service);
    boolean needed =
        !contact.isUnknown() && (wanted.contains(service) || wanted.contains(TopicName.DIRECTORY));
    if (overLimit.remove(service)) {
      builder.resetFreshness(service);
    }
    if (!needed) {
      remove(service);
    } else if (listed && !imported.containsKey(service)) {
      add(service, isNew && offered.get(service) == null);
    }

    Import one = imported.get(service);
    if (one != null) {
      setFreshness(one, freshnessOf(one));
    }
    if (listed || (one != null && one.topic.entries.heapBytes() > 0)) {
      offered = offered.get(service) == null ? offered.with(service, true) : offered;
      unlisted.remove(service);
    } else {
      offered = offered.without(service);
      if (one != null && unlisted.add(service) && unlisted.size() > UNLISTED_MAX) {
        remove(unlisted.iterator().next());
      }
    }
  }

  private void add(String service, boolean isNew) {
    Import one = open(service, isNew);
    if (one == null) {
      overLimit.add(service);
      builder.freshness(service, AT_LIMIT);
    } else {
      imported.put(service, one);
      count(one.freshness, 1);
    }
  }

  private @Nullable Import open(String service, boolean isNew) {
    Topic topic = topics.open(new TopicName(datacenter, service, state.pool.datacenter()));
    if (topic == null) {
      return null;
    }
    Import one = new Import(topic, state.nowNanos, isNew);
    topic.importer = changes -> onUpdate(one, changes);
    onUpdate(one, topic.entries.values());
    topics.route(topic);
    return one;
  }

  private void remove(String service) {
    Import one = imported.remove(service);
    if (one != null) {
      unlisted.remove(service);
      count(one.freshness, -1);
      decode(one, one.topic.entries.changesTo(Map.of()));
      builder.resetFreshness(service);
      release(one);
    }
  }

  private void release(Import one) {
    one.topic.importer = null;
    topics.release(one.topic);
  }

  private void onUpdate(Import one, Map<String, Bytes> changes) {
    if (!one.topic.entries.values().containsKey(TopicContent.INCOMPLETE)) {
      one.atOrigin = Freshness.CURRENT;
    } else if (one.atOrigin.isCurrent()) {
      one.atOrigin =
          Cause.INCOMPLETE.partial(
              state.nowNanos, "datacenter " + datacenter + " may lack instances");
    }
    if (one.topic.name.isDirectory()) {
      exportedNames = null;
      onListed(changes);
    } else {
      decode(one, changes);
      dirty.add(one.topic.name.service());
    }
    onChanged.run();
  }

  // Freshness.

  private boolean hasDirectory() {
    return directory != null && directory.topic.hasCopy();
  }

  private Freshness freshnessOf(Import one) {
    if (isAwaited(one)) {
      return one.isNew ? ofUnlisted() : WanEngine.PENDING;
    }
    return state.policy.expires(one.topic.ageNanos())
        ? missing(one.topic)
        : contact.and(byAge(one.topic));
  }

  private boolean isAwaited(Import one) {
    return !one.topic.isSettled() && state.since(one.openedNanos) < WanLimits.TIMEOUT_NANOS;
  }

  /**
   * Returns the freshness that follows from a copy's age. A recent copy counts as current, so that
   * the brief gap during a change of route does not make clients fail over.
   */
  private Freshness byAge(Topic topic) {
    long age = topic.ageNanos();
    return age < WanLimits.TIMEOUT_NANOS
        ? Freshness.CURRENT
        : Cause.UNAVAILABLE.stale(state.nowNanos - age, silence);
  }

  private Freshness missing(Topic topic) {
    return topic.isRejected() ? AT_LIMIT : Cause.UNAVAILABLE.unknown(silence);
  }

  /** Returns the freshness of a service that the directory does not list. */
  private Freshness ofUnlisted() {
    return directory == null ? contact : contact.and(directory.atOrigin);
  }

  /** Returns the freshness of a service that may be exported, but has no subscription. */
  private Freshness notImported() {
    if (contact.isUnknown()) {
      return contact;
    }
    return directory == null || hasDirectory() || isAwaited(directory)
        ? WanEngine.PENDING
        : missing(directory.topic);
  }

  /**
   * Returns the freshness of the lists of services and nodes. They are complete only if everything
   * is imported.
   */
  private Freshness ofLists() {
    if (contact.isUnknown() || !hasDirectory() || !wanted.contains(TopicName.DIRECTORY)) {
      return notImported();
    }
    return counts.keySet().stream()
        .reduce(overLimit.isEmpty() ? ofUnlisted() : AT_LIMIT, Freshness::and);
  }

  private void setFreshness(Import one, Freshness value) {
    Freshness before = one.freshness;
    one.freshness = value;
    count(before, -1);
    count(value, 1);
    builder.freshness(one.topic.name.service(), value.and(one.atOrigin));
    if (isOld(before) != isOld(value)) {
      decode(one, one.topic.entries.values());
    }
  }

  private static boolean isOld(Freshness freshness) {
    return freshness.isStale() && !freshness.isPartial();
  }

  private void count(Freshness freshness, int change) {
    counts.merge(freshness, change, Integer::sum);
    counts.remove(freshness, 0);
  }

  // The catalog.

  private void decode(Import one, Map<String, Bytes> changes) {
    changes.forEach(
        (key, value) -> {
          if (!key.equals(TopicContent.INCOMPLETE) && (value.isEmpty() || !put(one, key, value))) {
            hide(one.topic.name.service(), EntryCodec.node(key), EntryCodec.id(key));
          }
        });
  }

  private boolean put(Import one, String key, Bytes value) {
    TopicName topic = one.topic.name;
    try {
      ServiceEntry entry = WanAddresses.translate(EntryCodec.decode(topic, key, value));
      builder.put(isOld(one.freshness) ? entry.asStale() : entry);
      builder.putNode(entry.node());
      shownByNode
          .computeIfAbsent(Names.lowerCase(entry.node().name()), node -> new HashSet<>())
          .add(List.of(topic.service(), entry.node().name(), entry.instance().id()));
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
    Set<List<String>> instances = shownByNode.get(Names.lowerCase(node));
    if (instances != null && instances.remove(List.of(service, node, id)) && instances.isEmpty()) {
      shownByNode.remove(Names.lowerCase(node));
      builder.removeNode(node);
    }
  }

  private Snapshot show() {
    builder.freshness(notImported());
    Snapshot next = snapshot(shown.version);
    if (!next.equals(shown)) {
      shown = snapshot(shown.version + 1);
    }
    return shown;
  }

  private Snapshot snapshot(long version) {
    return new Snapshot(
        version,
        builder.snapshot(),
        hasDirectory() ? offered : null,
        contact,
        ofUnlisted(),
        ofLists());
  }

  /**
   * The imports at one moment.
   *
   * @param offered the names that the datacenter exports, or null without a directory
   * @param contact current while the datacenter's changes arrive
   * @param ofUnlisted the freshness of the names that it does not export
   */
  record Snapshot(
      long version,
      CatalogSnapshot imported,
      @Nullable AsciiTrie<Boolean> offered,
      Freshness contact,
      Freshness ofUnlisted,
      Freshness freshness)
      implements CatalogSnapshot {

    boolean mayHave(String service) {
      return offered == null || offered.get(service) != null;
    }

    @Override
    public ServiceView service(String name) {
      return mayHave(name) ? imported.service(name) : ServiceView.of(name, List.of(), ofUnlisted);
    }

    @Override
    public Collection<ServiceView> services() {
      return imported.services();
    }

    @Override
    public Collection<ServiceView> unknownServices() {
      return imported.unknownServices();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return imported.node(name);
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return imported.nodes();
    }

    @Override
    public String toString() {
      return SnapshotBuilder.describe(this);
    }
  }
}
