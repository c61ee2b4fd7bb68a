package io.paceline.http.internal.changes;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.common.internal.concurrent.ConcurrentMaps;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.HttpStream;
import io.paceline.http.internal.routing.Router;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code /v1/paceline/changes}, which streams members, services and history as server-sent
 * events to the status page and the CLI. A feed needs no thread of its own, because it is written
 * to only after a change or when a slow client catches up. Thread-safe.
 */
public final class ChangesApi {
  private static final long HEARTBEAT_SECONDS = 10;

  private final ChangeFeed.Source source;
  private final DefaultServiceCatalog services;
  private final Executor executor;
  // Keys are compared by identity.
  private final Map<HttpStream, ChangeFeed> feeds = new ConcurrentHashMap<>();

  public ChangesApi(DefaultGossipNode node, DefaultServiceCatalog services, Executor executor) {
    History history = new History(this::onChange);
    this.source = new NodeSource(node, services, history);
    this.services = services;
    this.executor = executor;
    node.onSerfMembership(history::onMembership, executor);
    node.onEvent(history::onUserEvent);
    services.watchLoadedWhile(() -> ConcurrentMaps.hasAny(feeds), _ -> onChange(), executor);
  }

  private record NodeSource(DefaultGossipNode node, ServiceCatalog services, History history)
      implements ChangeFeed.Source {
    @Override
    public List<Member> members() {
      return node.serfMembers();
    }

    @Override
    public CatalogSnapshot catalog() {
      return services.snapshot();
    }
  }

  public void addTo(Router.Builder routes) {
    routes.get("/v1/paceline/changes", Permission.READ, this::stream);
  }

  private CompletionStage<HttpReply> stream(HttpCall call) {
    Set<ChangeFeed.Topic> topics = topics(call);
    String service = call.parameter("service").orElse("");
    Subscription retained =
        topics.contains(ChangeFeed.Topic.SERVICES)
            ? (service.isEmpty() ? services.retainAll() : services.retain(service))
            : () -> {};
    HttpStream stream =
        new HttpStream(
            ended -> {
              feeds.remove(ended);
              retained.close();
            });
    feeds.put(stream, new ChangeFeed(source, topics, service, stream));
    executor.execute(() -> write(stream));
    scheduleHeartbeat(stream);
    return CompletableFuture.completedStage(HttpReply.streaming("text/event-stream", stream));
  }

  /** Returns the topics selected by {@code ?topic=}, or all topics by default. */
  private static Set<ChangeFeed.Topic> topics(HttpCall call) {
    Set<ChangeFeed.Topic> topics = EnumSet.noneOf(ChangeFeed.Topic.class);
    for (String name : call.parameters("topic")) {
      try {
        topics.add(ChangeFeed.Topic.valueOf(name.toUpperCase(Locale.ROOT)));
      } catch (IllegalArgumentException _) {
        throw new HttpProblem(
            400, "?topic must be members, services, history or events, not \"" + name + "\"");
      }
    }
    return topics.isEmpty() ? EnumSet.allOf(ChangeFeed.Topic.class) : topics;
  }

  private void onChange() {
    feeds.keySet().forEach(this::write);
  }

  private void write(HttpStream stream) {
    ChangeFeed feed = feeds.get(stream);
    if (feed != null && feed.offerChanges()) {
      stream.whenDrained(() -> executor.execute(() -> write(stream)));
    }
  }

  private void scheduleHeartbeat(HttpStream stream) {
    CompletableFuture.delayedExecutor(HEARTBEAT_SECONDS, TimeUnit.SECONDS, executor)
        .execute(() -> heartbeat(stream));
  }

  private void heartbeat(HttpStream stream) {
    ChangeFeed feed = feeds.get(stream);
    if (feed != null) {
      feed.comment();
      scheduleHeartbeat(stream);
    }
  }
}
