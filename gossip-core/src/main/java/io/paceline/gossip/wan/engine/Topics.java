package io.paceline.gossip.wan.engine;

import io.paceline.gossip.wan.engine.WanMessage.Subscribe;
import io.paceline.gossip.wan.engine.WanMessage.Update;
import io.paceline.gossip.wan.limits.WanLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All topics that the local member or one of its subscribers uses. An unused one is dropped. */
final class Topics {
  private final WanState state;
  private final Routes routes;
  private final Exports exports;
  private final ImportBudget budget = new ImportBudget();
  private final Map<TopicName, Topic> topics = new LinkedHashMap<>();
  private int subscribers;

  Topics(WanState state, Routes routes, Exports exports) {
    this.state = state;
    this.routes = routes;
    this.exports = exports;
  }

  /** The topic, which the caller must use or {@link #release}; null at the limit. */
  @Nullable Topic open(TopicName name) {
    if (!hasRoom() && !topics.containsKey(name)) {
      state.limitReached(
          "ignoring further imports: the limit is " + WanLimits.TOPICS + " services");
      return null;
    }
    return topics.computeIfAbsent(name, key -> new Topic(name, state, budget));
  }

  boolean hasRoom() {
    return topics.size() < WanLimits.TOPICS;
  }

  void release(Topic topic) {
    if (topic.isUnused()) {
      topics.remove(topic.name);
      exports.remove(topic);
      topic.close();
    }
  }

  void onSubscribe(Link link, Subscribe request) {
    Topic topic = open(request.topic());
    if (topic == null || !admit(link, topic)) {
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
    if (subscribers < WanLimits.SUBSCRIBERS && link.subscriptions.add(topic)) {
      subscribers++;
    } else if (!link.subscriptions.contains(topic)) {
      state.limitReached("ignoring further subscriptions: the limit is " + WanLimits.SUBSCRIBERS);
      release(topic);
      return false;
    }
    return true;
  }

  void onUnsubscribe(Link link, TopicName name) {
    Topic topic = topics.get(name);
    if (topic != null && link.subscriptions.remove(topic)) {
      subscribers--;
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
