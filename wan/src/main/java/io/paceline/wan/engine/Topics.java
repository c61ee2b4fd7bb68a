package io.paceline.wan.engine;

import io.paceline.catalog.footprint.HeapSize;
import io.paceline.common.memory.FairBudget;
import io.paceline.common.memory.HeapBudget;
import io.paceline.common.memory.HeapShare;
import io.paceline.common.validation.Names;
import io.paceline.wan.engine.TopicName.Purpose;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unavailable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Manages the topics in use by the local member or its subscribers. A topic is dropped when it is
 * no longer used.
 */
final class Topics {
  private static final int TOPIC_HEAP_BYTES = 500;
  private static final int SUBSCRIBER_HEAP_BYTES = 190;

  private record PoolKey(Purpose purpose, String datacenter) {}

  private final EngineClock clock;
  private final LocalMember local;
  private final ProblemLog problems;
  private final Routes routes;
  private final Exports exports;
  private final FairBudget<String> lookups;
  private final FairBudget<String> scans;
  private final Map<PoolKey, EntryPool> pools = new LinkedHashMap<>();
  private final Map<TopicName, Topic> topics = new LinkedHashMap<>();

  /** The upstream subscriptions that populate remote datacenters' topics. */
  private final Map<TopicName, Upstream> upstreams = new LinkedHashMap<>();

  Topics(
      EngineClock clock,
      LocalMember local,
      ProblemLog problems,
      Routes routes,
      Exports exports,
      HeapBudget heap) {
    this.clock = clock;
    this.local = local;
    this.problems = problems;
    this.routes = routes;
    this.exports = exports;
    this.lookups = new FairBudget<>(heap.open(HeapShare.WAN_TOPICS));
    this.scans = new FairBudget<>(heap.open(HeapShare.WAN_SCANS));
  }

  // The local member's imports.

  /**
   * Subscribes to a topic until {@link #endImport} is called. Returns null if the memory limit has
   * been reached.
   */
  @Nullable Upstream startImport(TopicName name, Runnable onChanged) {
    Topic topic = open(name, local.pool().localName());
    if (topic == null) {
      problems.reportLimit("could not import more services: over the memory limit");
      return null;
    }
    topic.setImporter(onChanged);
    return upstream(topic);
  }

  void endImport(Upstream upstream) {
    upstream.topic.setImporter(null);
    closeIfUnused(upstream.topic);
  }

  /**
   * Returns whether the local member's memory budget allows another topic, assuming the longest
   * possible name.
   */
  boolean hasRoom(Purpose purpose) {
    return budget(purpose).room(local.pool().localName()) >= TOPIC_HEAP_BYTES + 8 * Names.BYTES_MAX;
  }

  // Messages from subscribers.

  void onSubscribe(Link link, Subscribe request) {
    Topic topic = open(request.topic(), peer(link));
    if (topic != null && admit(link, topic)) {
      serve(topic, topic.subscribe(link, request));
      return;
    }
    Optional.ofNullable(topic).ifPresent(this::closeIfUnused);
    problems.reportLimit(
        "rejecting new subscriptions from " + peer(link) + ": over the memory limit");
    link.send(new Unavailable(request.topic(), request.serial(), Unavailable.Reason.LIMIT));
  }

  private boolean admit(Link link, Topic topic) {
    return link.subscriptions.contains(topic)
        || (budget(topic.name.purpose()).take(peer(link), SUBSCRIBER_HEAP_BYTES)
            && link.subscriptions.add(topic));
  }

  private void serve(Topic topic, Subscriber subscriber) {
    if (topic.name.datacenter().equals(local.datacenter())) {
      exports.serve(topic);
    } else {
      upstream(topic).serve(subscriber);
    }
  }

  void onUnsubscribe(Link link, TopicName name) {
    Topic topic = topics.get(name);
    if (topic != null && link.subscriptions.remove(topic)) {
      budget(name.purpose()).release(peer(link), SUBSCRIBER_HEAP_BYTES);
      topic.unsubscribe(link);
      closeIfUnused(topic);
    }
  }

  void onClosed(Link link) {
    List.copyOf(link.subscriptions).forEach(topic -> onUnsubscribe(link, topic.name));
  }

  // Upstreams.

  /**
   * Returns the subscription that a response belongs to, or empty if the subscription has ended.
   */
  Optional<Upstream> expecting(Link link, TopicName name, long serial) {
    return Optional.ofNullable(upstreams.get(name)).filter(each -> each.expects(link, serial));
  }

  /** Moves each subscription onto the current route to its datacenter. */
  void followRoutes() {
    upstreams.forEach((name, upstream) -> upstream.follow(routes.upstream(name.datacenter())));
  }

  void review() {
    upstreams.values().forEach(Upstream::review);
    pools.values().removeIf(EntryPool::isEmpty);
  }

  private Upstream upstream(Topic topic) {
    Upstream upstream =
        upstreams.computeIfAbsent(
            topic.name, name -> new Upstream(topic, clock, local, problems, () -> pool(name)));
    upstream.follow(routes.upstream(topic.name.datacenter()));
    return upstream;
  }

  // Memory.

  private @Nullable Topic open(TopicName name, String peer) {
    if (!topics.containsKey(name)) {
      Topic topic = new Topic(name, budget(name.purpose()), peer);
      long names =
          HeapSize.of(name.datacenter())
              + HeapSize.of(name.service().orElse(""))
              + HeapSize.of(name.reader());
      if (topic.charge(TOPIC_HEAP_BYTES + names)) {
        topics.put(name, topic);
      }
    }
    return topics.get(name);
  }

  private void closeIfUnused(Topic topic) {
    if (topic.isUnused()) {
      topics.remove(topic.name);
      exports.remove(topic);
      Optional.ofNullable(upstreams.remove(topic.name)).ifPresent(Upstream::close);
      topic.close();
    }
  }

  private EntryPool pool(TopicName name) {
    return pools.computeIfAbsent(
        new PoolKey(name.purpose(), name.datacenter()),
        key -> new EntryPool(budget(key.purpose()), key.datacenter()));
  }

  private FairBudget<String> budget(Purpose purpose) {
    return purpose == Purpose.LOOKUP ? lookups : scans;
  }

  /**
   * Returns the memory budget key for a link's peer. All gateways in a remote datacenter share one
   * key.
   */
  private static String peer(Link link) {
    return link.inPool ? link.peer().name() : link.peer().datacenter();
  }
}
