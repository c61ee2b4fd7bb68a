package io.paceline.http.internal.changes;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.http.internal.catalog.InstanceJson;
import io.paceline.http.internal.cluster.MemberJson;
import io.paceline.http.internal.routing.HttpStream;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client's event stream, which sends the full state, then a {@code ready} event, and then each
 * change. A slow client receives only the difference between the last state it was sent and the
 * current state, so the backlog is bounded. Thread-safe.
 */
final class ChangeFeed {
  private static final Bytes READY = event("ready", Map.of());
  // A keep-alive comment, sent to detect dead connections.
  private static final Bytes COMMENT = Bytes.utf8(":\n\n");

  /** Supplies the state that the feed reports. Thread-safe. */
  interface Source {
    List<Member> members();

    CatalogSnapshot catalog();

    History history();
  }

  /** A category of events that a client can subscribe to. */
  enum Topic {
    MEMBERS,
    SERVICES,
    HISTORY,
    EVENTS
  }

  private final Source source;
  private final Set<Topic> topics;
  private final String service;
  private final HttpStream stream;

  private List<Member> members = List.of();
  private CatalogSnapshot catalog = new SnapshotBuilder().snapshot();
  private long historyPosition;
  private boolean ready;

  private Iterator<Bytes> pending = Collections.emptyIterator();
  private @Nullable Bytes refused;

  /**
   * Creates a feed, which sends nothing until {@link #offerChanges} is called.
   *
   * @param service the service to report on, or empty for all
   */
  ChangeFeed(Source source, Set<Topic> topics, String service, HttpStream stream) {
    this.source = source;
    this.topics = topics;
    this.service = service;
    this.stream = stream;
    this.historyPosition = topics.contains(Topic.HISTORY) ? 0 : source.history().last();
  }

  /** Writes as many pending changes as fit, and returns whether any remain. */
  synchronized boolean offerChanges() {
    if (offerPending()) {
      return true;
    }
    pending = next().iterator();
    return offerPending();
  }

  private boolean offerPending() {
    while (refused != null || pending.hasNext()) {
      Bytes part = refused != null ? refused : pending.next();
      refused = stream.offer(part) ? null : part;
      if (refused != null) {
        return true;
      }
    }
    return false;
  }

  /** Sends a keep-alive comment. */
  void comment() {
    if (stream.isDrained()) {
      stream.offer(COMMENT);
    }
  }

  private Stream<Bytes> next() {
    Stream<Bytes> all = Stream.empty();
    if (topics.contains(Topic.MEMBERS)) {
      List<Member> before = members;
      members = source.members();
      all = Stream.concat(all, ofMembers(before, members));
    }
    if (topics.contains(Topic.SERVICES)) {
      CatalogSnapshot before = catalog;
      catalog = source.catalog();
      all = Stream.concat(all, withFreshness(before, ofServices(before, catalog, service)));
    }
    all = Stream.concat(all, nextHistory());
    if (!ready) {
      ready = true;
      all = Stream.concat(all, Stream.of(READY));
    }
    return all;
  }

  /**
   * Adds a freshness event if the freshness has changed. The event follows the changes if the data
   * is now current and precedes them otherwise, so incomplete data never appears current.
   */
  private Stream<Bytes> withFreshness(CatalogSnapshot before, Stream<Bytes> changes) {
    Freshness now = freshness(catalog);
    if (now.equals(freshness(before))) {
      return changes;
    }
    String state = now.state().name().toLowerCase(Locale.ROOT);
    Stream<Bytes> event = Stream.of(event("freshness", new FreshnessJson(state, now.reason())));
    return now.isCurrent() ? Stream.concat(changes, event) : Stream.concat(event, changes);
  }

  private Freshness freshness(CatalogSnapshot snapshot) {
    return service.isEmpty() ? snapshot.freshness() : snapshot.service(service).freshness();
  }

  private record FreshnessJson(String state, String reason) {}

  private Stream<Bytes> nextHistory() {
    long seen = historyPosition;
    historyPosition = source.history().last();
    if (seen == historyPosition) {
      return Stream.empty();
    }
    Stream<History.Entry> all = Stream.empty();
    if (topics.contains(Topic.HISTORY)) {
      all = Stream.concat(all, source.history().ofMembersAfter(seen).stream());
    }
    if (topics.contains(Topic.EVENTS)) {
      all = Stream.concat(all, source.history().eventsAfter(seen).stream());
    }
    return all.filter(item -> item.number() <= historyPosition).map(ChangeFeed::ofHistory);
  }

  // The methods below encode state changes as server-sent events (WHATWG HTML, section 9.2). They
  // return lazy streams, so a large diff needs no extra memory.

  private static Stream<Bytes> ofMembers(List<Member> before, List<Member> now) {
    return Members.differences(before, now).stream().map(ChangeFeed::ofMember);
  }

  private static Bytes ofMember(Difference<Member> difference) {
    Member member = difference.latest();
    return difference.after() == null
        ? event("member-gone", Map.of("Name", member.name()))
        : event("member", MemberJson.of(member));
  }

  /**
   * Returns an event for each instance that differs between the snapshots.
   *
   * @param only the service to include; empty for all
   */
  @SuppressWarnings("ReferenceEquality") // an unchanged value is the same object
  private static Stream<Bytes> ofServices(
      CatalogSnapshot before, CatalogSnapshot now, String only) {
    if (before == now) {
      return Stream.empty();
    }
    Stream<Difference<ServiceEntry>> differences =
        only.isEmpty()
            ? Difference.ofInstances(before.services(), now.services())
            : Difference.ofService(before.service(only), now.service(only)).stream();
    return differences.map(ChangeFeed::ofInstance);
  }

  private static Bytes ofInstance(Difference<ServiceEntry> difference) {
    ServiceEntry entry = difference.latest();
    return difference.after() == null
        ? event(
            "service-gone",
            new Gone(entry.instance().service(), entry.instance().id(), entry.node().name()))
        : event("service", InstanceJson.of(entry));
  }

  private record Gone(String service, @SerializedName("ID") String id, String node) {}

  private record HistoryEntry(long number, String time, String type, String name, String detail) {}

  private static Bytes ofHistory(History.Entry item) {
    return event(
        "history",
        new HistoryEntry(
            item.number(), item.at().toString(), item.type(), item.name(), item.detail()));
  }

  /**
   * Encodes a server-sent event. The JSON must be on one line, because a newline terminates the
   * data field.
   */
  private static Bytes event(String name, Object data) {
    return Bytes.utf8("event: " + name + "\ndata: " + ConsulJson.write(data) + "\n\n");
  }
}
