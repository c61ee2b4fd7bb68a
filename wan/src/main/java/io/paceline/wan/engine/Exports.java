package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.validation.Names;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.OriginState;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Unavailable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Publishes the exported part of the local catalog to the topics that have subscribers. Each topic
 * mirrors what local clients see, and is flagged when that view is not current (rule X6).
 */
final class Exports {
  /*
   * A gateway partitioned from its pool sees all peers fail. So while its catalog is not
   * current, it may "hold" a topic: it removes nothing, and leaves subscribers their copies. The
   * instances that it no longer sees grow older, and eventually expire. A partial catalog can last
   * indefinitely, so the gateway stops holding a service of which it still sees some instances,
   * because those must not expire with the others.
   */

  /**
   * How long removals from a topic are held back while the catalog is partial. This gives
   * subscribers time to switch to a gateway with a current catalog, if there is one.
   */
  private static final long HOLD_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final EngineClock clock;
  private final LocalMember local;
  private final ProblemLog problems;

  /**
   * The service view from which each topic was last populated. Catalog snapshots reuse unchanged
   * views, so changes can be detected by identity.
   */
  private final Map<Topic, ServiceView> services = new LinkedHashMap<>();

  private final Set<Topic> directories = new LinkedHashSet<>();
  private CatalogSnapshot catalog = new SnapshotBuilder().snapshot();

  // The last time the catalog was current, and the time this gateway noticed that it had stopped
  // being current.
  private long currentUntilNanos;
  private long noticedNanos;

  Exports(EngineClock clock, LocalMember local, ProblemLog problems) {
    this.clock = clock;
    this.local = local;
    this.problems = problems;
  }

  /**
   * Responds to a topic's pending requests and keeps the topic up to date until {@link #remove} is
   * called.
   */
  void serve(Topic topic) {
    if (topic.name.isDirectory()) {
      directories.add(topic);
      listAll(topic);
    } else {
      services.put(topic, fill(topic));
    }
  }

  void remove(Topic topic) {
    services.remove(topic);
    directories.remove(topic);
  }

  @SuppressWarnings("ReferenceEquality") // the catalog returns the same object if nothing changed
  void onCatalog(CatalogSnapshot snapshot) {
    CatalogSnapshot before = catalog;
    Freshness freshness = snapshot.freshness();
    if (before.freshness().isCurrent()) {
      noticedNanos = clock.now();
    }
    if (freshness.isStale() || before.freshness().isCurrent()) {
      currentUntilNanos = currentUntil(freshness);
    }
    catalog = snapshot;
    if (!freshness.equals(before.freshness())) {
      fillAll();
      return;
    }
    services.replaceAll((topic, last) -> view(topic) == last ? last : fill(topic));
    if (!directories.isEmpty()) {
      List<String> changed = changedSince(before);
      directories.forEach(topic -> list(topic, changed));
    }
  }

  void fillAll() {
    services.replaceAll((topic, last) -> fill(topic));
    directories.forEach(this::listAll);
  }

  /**
   * Refreshes the topics. This is needed even if the catalog is unchanged, because both hold
   * periods and stale instances expire over time.
   */
  void review() {
    services.replaceAll(
        (topic, last) ->
            catalog.freshness().isCurrent() && last.freshness().isCurrent() ? last : fill(topic));
  }

  OriginState state() {
    if (catalog.freshness().isCurrent()) {
      return OriginState.CURRENT;
    }
    return catalog.freshness().isPartial() ? OriginState.PARTIAL : OriginState.STALE;
  }

  /** Returns the {@link Route#ageNanos} of the local datacenter. */
  long ageNanos() {
    return state() == OriginState.STALE ? clock.since(currentUntilNanos) : 0;
  }

  private long currentUntil(Freshness freshness) {
    return clock.now() - freshness.ageAt(clock.now()).toNanos();
  }

  /**
   * Publishes a copy and responds to the waiting subscribers. If the copy exceeds the memory limit,
   * rejects all subscribers instead.
   *
   * @param respondFresh responds to a subscriber whose own copy may be more recent
   */
  private void publish(Topic topic, Copy next, Consumer<Subscriber> respondFresh) {
    long growth =
        next.changesSince(topic.copy()).stream()
            .mapToLong(
                each ->
                    EntryPool.exportedBytes(each.after()) - EntryPool.exportedBytes(each.before()))
            .sum();
    if (!topic.charge(growth)) {
      problems.reportLimit("not exporting " + topic.name.describe() + ": over the memory limit");
      topic.subscribers().forEach(Subscriber::suspend);
      topic.subscribers().forEach(each -> each.defer(Unavailable.Reason.LIMIT));
      return;
    }
    topic.publish(next);
    for (Subscriber each : topic.subscribers()) {
      if (each.request() != Subscriber.Request.ANSWERED && !each.needsFreshResponse()) {
        each.respond(next);
      } else {
        respondFresh.accept(each);
      }
    }
  }

  // Services.

  private ServiceView view(Topic topic) {
    return catalog.service(topic.name.service().orElseThrow());
  }

  /** Populates a service's topic from the catalog and returns the view that was used. */
  private ServiceView fill(Topic topic) {
    ServiceView view = view(topic);
    List<ServiceEntry> exported = exported(view, topic.name.reader());
    boolean held = holds(exported);
    Copy next = copyOf(exported, view.freshness(), topic.copy(), held);
    // Defer requests for fresh data unless this copy is current. Otherwise a subscriber whose copy
    // has expired would get another stale one and ask again.
    publish(
        topic,
        next,
        !held && next.isCurrent()
            ? each -> each.respond(next)
            : each -> each.defer(Unavailable.Reason.NOT_YET));
    return view;
  }

  private Copy copyOf(List<ServiceEntry> exported, Freshness freshness, Copy last, boolean held) {
    boolean old = freshness.isStale() && !freshness.isPartial();
    boolean expired = old && local.policy().hasExpired(clock, currentUntil(freshness));
    Set<String> missing = new LinkedHashSet<>(last.entries().values(TopicEntry::key));
    Copy next = last.marked(freshness.isCurrent(), OptionalLong.empty());
    if (!expired) {
      for (ServiceEntry entry : exported) {
        missing.remove(EntryCodec.key(entry));
        next = with(next, entry);
      }
      next = old ? next.staleSince(currentUntil(freshness)) : next;
    }
    if (held
        && !freshness.isCurrent()
        && !missing.isEmpty()
        && !local.policy().hasExpired(clock, currentUntilNanos)) {
      long ownNanos = next.staleSinceNanos().orElse(clock.now());
      return next.staleSince(ownNanos - currentUntilNanos < 0 ? ownNanos : currentUntilNanos);
    }
    for (String key : missing) {
      next = next.without(key);
    }
    return next;
  }

  private Copy with(Copy copy, ServiceEntry entry) {
    String key = EntryCodec.key(entry);
    if (copy.entries().get(key) instanceof TopicEntry.Instance known
        && known.entry().equals(entry)) {
      return copy;
    }
    Bytes value = EntryCodec.encode(entry);
    if (EntryCodec.size(key, value) <= WanLimits.ENTRY_BYTES) {
      return copy.with(new TopicEntry.Instance(key, EntryCodec.hash(key, value), entry, null));
    }
    problems.reportLimit(
        "not exporting instance %s of node %s: it exceeds %s bytes"
            .formatted(entry.instance().id(), entry.node().name(), WanLimits.ENTRY_BYTES));
    return copy.without(key);
  }

  private boolean holds(List<ServiceEntry> exported) {
    return switch (state()) {
      case CURRENT -> false;
      case PARTIAL -> exported.isEmpty() || !clock.hasPassed(noticedNanos, HOLD_NANOS);
      case STALE -> true;
    };
  }

  private List<ServiceEntry> exported(ServiceView view, String reader) {
    LanPool pool = local.pool();
    return view.select(
        entry ->
            pool.lists(reader)
                && Names.equal(entry.node().datacenter(), pool.datacenter())
                && (ServiceFilter.tag(WanConfig.EXPORT_TAG).test(entry)
                    || pool.exports().stream().anyMatch(rule -> rule.exports(entry, reader))));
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
    Stream<String> listed = directory.copy().entries().values(TopicEntry::key).stream();
    list(directory, Stream.concat(known, listed).distinct().toList());
  }

  /** Makes the directory's entries for these services match the catalog. */
  private void list(Topic directory, List<String> names) {
    Copy listed = directory.copy();
    for (String name : names) {
      listed = list(listed, name, directory.name.reader());
    }
    // Mark the directory stale if the reader is not in our datacenter list. Such a reader can still
    // subscribe through a third datacenter, but must not appear to be linked.
    OptionalLong staleSinceNanos =
        local.pool().lists(directory.name.reader())
            ? OptionalLong.empty()
            : OptionalLong.of(listed.staleSinceNanos().orElse(clock.now()));
    Copy next = listed.marked(catalog.freshness().isCurrent(), staleSinceNanos);
    // If the directory is incomplete, merge it into the subscriber's copy. A leftover service name
    // is harmless, unlike a leftover instance.
    publish(
        directory, next, next.complete() ? each -> each.respond(next) : each -> each.merge(next));
  }

  private Copy list(Copy directory, String name, String reader) {
    ServiceView view = catalog.service(name);
    List<ServiceEntry> exported = exported(view, reader);
    if (!exported.isEmpty()) {
      return directory.with(describe(exported));
    }
    if (view.freshness().isCurrent() || !local.pool().lists(reader)) {
      return directory.without(name);
    }
    // Instances may be missing and we don't know their tags, so add the service only if it is
    // exported by name. Otherwise we could leak a private service's name.
    boolean exportedByName =
        local.pool().exports().stream().anyMatch(rule -> rule.exportsAll(name, reader));
    return exportedByName && directory.entries().get(name) == null
        ? directory.with(EntryCodec.service(name, List.of()))
        : directory;
  }

  private TopicEntry describe(List<ServiceEntry> instances) {
    String name = instances.get(0).instance().service();
    List<String> tags =
        instances.stream()
            .flatMap(each -> each.instance().tags().stream())
            .distinct()
            .sorted()
            .toList();
    TopicEntry.Service service = EntryCodec.service(name, tags);
    if (service.encoded().size() <= WanLimits.LISTED_TAGS_BYTES) {
      return service;
    }
    problems.reportLimit(
        "listing %s without its tags: they exceed %s bytes"
            .formatted(name, WanLimits.LISTED_TAGS_BYTES));
    return EntryCodec.service(name, List.of());
  }
}
