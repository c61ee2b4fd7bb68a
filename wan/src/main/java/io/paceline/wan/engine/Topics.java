package io.paceline.wan.engine;

import io.paceline.catalog.footprint.HeapSize;
import io.paceline.common.memory.FairBudget;
import io.paceline.common.memory.HeapBudget;
import io.paceline.common.memory.HeapShare;
import io.paceline.common.validation.Names;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Update;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All topics that the local member or one of its subscribers uses. An unused one is dropped. */
final class Topics {
  private static final int TOPIC_HEAP_BYTES = 500;
  private static final int SUBSCRIBER_HEAP_BYTES = 130;

  /** The account to which the local member's own imports are charged. No peer has this name. */
  private static final String LOCAL = "";

  private final WanState state;
  private final Routes routes;
  private final Exports exports;
  private final FairBudget<String> budget;
  private final Map<TopicName, Topic> topics = new LinkedHashMap<>();

  Topics(WanState state, Routes routes, Exports exports, HeapBudget heap) {
    this.state = state;
    this.routes = routes;
    this.exports = exports;
    this.budget = new FairBudget<>(heap.open(HeapShare.WAN_TOPICS, WanLimits.TOPICS_HEAP));
  }

  /** Returns the topic, or null at the limit. The caller must use or {@link #release} it. */
  @Nullable Topic open(TopicName name) {
    return open(name, LOCAL);
  }

  private @Nullable Topic open(TopicName name, String peer) {
    Topic topic = topics.get(name);
    if (topic != null) {
      return topic;
    }
    topic = new Topic(name, state, budget);
    long names =
        HeapSize.of(name.datacenter()) + HeapSize.of(name.service()) + HeapSize.of(name.reader());
    if (!topic.chargeOpener(peer, TOPIC_HEAP_BYTES + names)) {
      reportLimit(peer);
      return null;
    }
    topics.put(name, topic);
    return topic;
  }

  /** Returns whether the local member can open a topic, whatever its name. */
  boolean hasRoom() {
    return budget.room(LOCAL) >= TOPIC_HEAP_BYTES + 8 * Names.BYTES_MAX;
  }

  void release(Topic topic) {
    if (topic.isUnused()) {
      topics.remove(topic.name);
      exports.remove(topic);
      topic.close();
    }
  }

  void onSubscribe(Link link, Subscribe request) {
    Topic topic = open(request.topic(), peer(link));
    if (topic == null) {
      return;
    }
    if (!admit(link, topic)) {
      reportLimit(peer(link));
      release(topic);
      return;
    }
    topic.subscribers.add(link, request);
    if (isLocal(topic)) {
      exports.add(topic);
      exports.respond(topic);
    } else {
      route(topic);
      topic.onSubscribe(link, request.fresh());
    }
  }

  private boolean admit(Link link, Topic topic) {
    if (link.subscriptions.contains(topic)) {
      return true;
    }
    if (isLocal(topic) && topic.name.isDirectory() && topic.isUnused()) {
      exports.add(topic);
      if (!topic.chargeExport(TopicContent.bytes(topic.entries.values()))) {
        return false;
      }
    }
    return budget.take(peer(link), SUBSCRIBER_HEAP_BYTES) && link.subscriptions.add(topic);
  }

  /**
   * Returns the name under which a link's peer is charged for memory. The gateways of another
   * datacenter count as one peer.
   */
  private String peer(Link link) {
    String datacenter = link.peer().datacenter();
    return datacenter.equals(state.pool.datacenter()) ? link.peer().name() : datacenter;
  }

  private void reportLimit(String peer) {
    state.limitReached(
        peer.equals(LOCAL)
            ? "ignoring further imports: too little memory"
            : "ignoring further subscriptions of " + peer + ": too little memory");
  }

  void onUnsubscribe(Link link, TopicName name) {
    Topic topic = topics.get(name);
    if (topic != null && link.subscriptions.remove(topic)) {
      budget.release(peer(link), SUBSCRIBER_HEAP_BYTES);
      topic.subscribers.remove(link);
      release(topic);
    }
  }

  void onUpdate(Link link, Update update) {
    Topic topic = topics.get(update.topic());
    if (topic != null) {
      topic.onUpdate(link, update);
    }
  }

  void onClosed(Link link) {
    List.copyOf(link.subscriptions).forEach(topic -> onUnsubscribe(link, topic.name));
  }

  void onTick() {
    topics.values().forEach(Topic::onTick);
  }

  void routeAll() {
    topics.values().forEach(this::route);
  }

  /** Makes a topic follow the current route to its datacenter. */
  void route(Topic topic) {
    topic.follow(isLocal(topic) ? null : routes.upstream(topic.name.datacenter()));
  }

  private boolean isLocal(Topic topic) {
    return topic.name.datacenter().equals(state.pool.datacenter());
  }
}
