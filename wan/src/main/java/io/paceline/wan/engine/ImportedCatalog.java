package io.paceline.wan.engine;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.collect.AsciiTrie;
import io.paceline.common.validation.Names;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.TopicName.Purpose;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The local member's imports from one datacenter (rule X4). The member always subscribes to the
 * datacenter's service directory, so it can report an unexported service as absent at no extra
 * cost. Scans use separate subscriptions so that they never take memory away from lookups, either
 * locally or on a gateway.
 */
final class ImportedCatalog {
  /**
   * The age assigned to a directory restored from disk, chosen so that the directory counts as
   * stale.
   */
  private static final long STORED_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final EngineClock clock;
  private final LocalMember local;
  private final Topics topics;
  private final Destination destination;
  private final Runnable onChanged;
  private final ImportedServices lookups;
  private @Nullable ImportedServices scan;

  private @Nullable Upstream subscription;

  /** The last known directory. Initially, this is the directory restored from disk. */
  private Copy directory;

  private Freshness contact = WanEngine.PENDING;
  private Freshness directoryAtOrigin = Freshness.CURRENT;
  private @Nullable Snapshot shown;

  /** Creates the catalog. Call {@link #onWanted} when the result of {@code isWanted} changes. */
  ImportedCatalog(
      EngineClock clock,
      LocalMember local,
      Topics topics,
      Destination destination,
      Copy storedDirectory,
      Predicate<String> isWanted,
      Runnable onChanged) {
    this.clock = clock;
    this.local = local;
    this.topics = topics;
    this.destination = destination;
    this.directory = storedDirectory;
    this.onChanged = onChanged;
    this.lookups = new ImportedServices(clock, topics, this, Purpose.LOOKUP, isWanted);
  }

  void onWanted(String service) {
    lookups.reconsider(service);
  }

  void onChanged() {
    onChanged.run();
  }

  void review() {
    lookups.review();
    Optional.ofNullable(scan).ifPresent(ImportedServices::review);
  }

  /**
   * Updates the subscriptions and returns a snapshot of the imports. Returns the previous snapshot
   * if nothing has changed.
   */
  Snapshot refresh(boolean scanning) {
    Copy listed = refreshDirectory() ? directory : null;
    if (scanning != (scan != null)) {
      Optional.ofNullable(scan).ifPresent(ImportedServices::close);
      scan = scanning ? new ImportedServices(clock, topics, this, Purpose.SCAN, any -> true) : null;
    }
    CatalogSnapshot imported = lookups.refresh(directory);
    CatalogSnapshot lists = scan == null ? imported : scan.refresh(directory);
    LongFunction<Snapshot> snapshot =
        version ->
            new Snapshot(
                version,
                imported,
                lists,
                listed,
                lookups.offered(),
                contact,
                ofDirectory(),
                ofLists());
    if (shown == null || !snapshot.apply(shown.version).equals(shown)) {
      shown = snapshot.apply(shown == null ? 0 : shown.version + 1);
    }
    return shown;
  }

  /** Updates the directory and the contact status, and returns whether the directory is known. */
  private boolean refreshDirectory() {
    if (subscription == null) {
      subscription =
          topics.startImport(
              TopicName.directory(destination.name(), local.datacenter()), onChanged);
    }
    if (subscription == null) {
      contact = ImportedServices.AT_LIMIT;
      return false;
    }
    // Fall back to the stored directory, or every service would remain unknown for as long as the
    // datacenter is down. This is a last resort because the stored directory lacks anything
    // exported while this member was down.
    Topic topic = subscription.topic;
    if (!topic.hasCopy() && !destination.isReachable() && !local.isStarting()) {
      subscription.assume(directory.staleSince(clock.now() - STORED_AGE_NANOS));
    }
    if (!topic.hasCopy()) {
      contact =
          subscription.phase() == Upstream.Phase.REJECTED
              ? ImportedServices.AT_LIMIT
              : WanEngine.PENDING;
      return false;
    }
    directory = topic.copy();
    directoryAtOrigin = atOrigin(directory, directoryAtOrigin);
    Freshness route = destination.freshness();
    Freshness now = route.isCurrent() ? byAge(directory) : route;
    if (now.state() != contact.state() || !now.reason().equals(contact.reason())) {
      contact = now;
    }
    return true;
  }

  Copy directory() {
    return directory;
  }

  TopicName topicOf(String service, Purpose purpose) {
    return new TopicName(destination.name(), Optional.of(service), local.datacenter(), purpose);
  }

  /** See {@link WanStatus#lag}. */
  Duration lag() {
    return Duration.ofNanos(Math.max(destination.lagNanos(), lookups.ageNanos()));
  }

  /** Cancels all subscriptions. */
  void close() {
    lookups.close();
    Optional.ofNullable(scan).ifPresent(ImportedServices::close);
    Optional.ofNullable(subscription).ifPresent(topics::endImport);
  }

  // Freshness.

  /** Returns the directory's freshness, which also applies to any service not listed in it. */
  Freshness ofDirectory() {
    return contact.and(directoryAtOrigin);
  }

  /**
   * Returns the freshness to report for a service that may be exported but is not subscribed to.
   */
  Freshness ofNotImported() {
    return contact.isUnknown() ? contact : WanEngine.PENDING;
  }

  /**
   * Returns the freshness of the service and node lists. These lists are complete only if all
   * instances are imported.
   */
  private Freshness ofLists() {
    if (scan != null) {
      return scan.freshness();
    }
    return local.config().importsAll() ? lookups.freshness() : ofNotImported();
  }

  Freshness ofCopy(Copy copy) {
    return contact.and(byAge(copy));
  }

  /**
   * Returns a copy's freshness based on its age. A copy that only recently went stale still counts
   * as current, so that the brief gap during a route change does not make clients fail over.
   */
  private Freshness byAge(Copy copy) {
    return copy.staleSinceNanos().stream().allMatch(this::isRecent)
        ? Freshness.CURRENT
        : Cause.UNAVAILABLE.stale(copy.staleSinceNanos().getAsLong(), unresponsiveReason());
  }

  /** Returns whether a message sent by the origin at the given time could still be in flight. */
  boolean isRecent(long nanos) {
    return !clock.hasPassed(nanos, WanLimits.timeoutNanos(destination.roundTripNanos()));
  }

  /**
   * Returns a copy's freshness as reported by its origin. If the copy is still incomplete, the
   * timestamp from {@code previous} is kept.
   */
  Freshness atOrigin(Copy copy, Freshness previous) {
    return copy.complete()
        ? Freshness.CURRENT
        : previous.and(
            Cause.INCOMPLETE.partial(
                clock.now(), "datacenter " + destination.name() + " may be missing instances"));
  }

  String unresponsiveReason() {
    return "datacenter " + destination.name() + " is not responding";
  }

  /**
   * A point-in-time view of the imports.
   *
   * @param lists the scanned services, or the imported services if no scan is active
   * @param directory the datacenter's directory, or null while it is unknown
   * @param offered see {@link ImportedServices#offered}
   * @param contact the connection's freshness, which is current as long as the datacenter's updates
   *     are getting through
   */
  record Snapshot(
      long version,
      CatalogSnapshot imported,
      CatalogSnapshot lists,
      @Nullable Copy directory,
      AsciiTrie<Boolean> offered,
      Freshness contact,
      Freshness ofDirectory,
      Freshness freshness)
      implements CatalogSnapshot {

    boolean mayHave(String service) {
      return directory == null || offered.get(service) != null;
    }

    Map<String, List<String>> tagsByService() {
      Map<String, List<String>> tags = new TreeMap<>(Names.ORDER);
      for (TopicEntry entry : requireNonNullElse(directory, Copy.EMPTY).entries().values()) {
        if (entry instanceof TopicEntry.Service service) {
          tags.put(service.name(), service.tags());
        }
      }
      return Collections.unmodifiableMap(tags);
    }

    @Override
    public ServiceView service(String name) {
      return mayHave(name) ? imported.service(name) : ServiceView.of(name, List.of(), ofDirectory);
    }

    @Override
    public Collection<ServiceView> services() {
      return mostComplete().services();
    }

    @Override
    public Collection<ServiceView> unknownServices() {
      return mostComplete().unknownServices();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return imported.node(name).or(() -> lists.node(name));
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return mostComplete().nodes();
    }

    /**
     * Returns the most complete catalog available. An unfinished scan may lack services that are
     * already imported.
     */
    private CatalogSnapshot mostComplete() {
      return freshness.isUnknown() ? imported : lists;
    }

    @Override
    public String toString() {
      return SnapshotBuilder.describe(this);
    }
  }
}
