package io.paceline.http.internal.events;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.consul.internal.json.RawJson;
import io.paceline.gossip.GossipNode;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.BlockingQueries;
import io.paceline.http.internal.blocking.QueryIndexes;
import io.paceline.http.internal.local.Datacenters;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Serves {@code /v1/event/}, which exposes Serf user events in Consul's format. */
public final class EventApi {
  /**
   * How long to wait for a fired event to be delivered locally. The wait is limited because a
   * lagging listener can miss the event.
   */
  private static final long DELIVERY_TIMEOUT_SECONDS = 10;

  private final LocalAgent agent;
  private final GossipNode node;
  private final BlockingQueries blocking;
  private final EventLog log;

  public EventApi(LocalAgent agent, GossipNode node, BlockingQueries blocking) {
    this.agent = agent;
    this.node = node;
    this.blocking = blocking;
    this.log = new EventLog(topic -> topic.isFor(agent), blocking::onChange);
    node.onEvent(log::onUserEvent);
  }

  public void addTo(Router.Builder routes) {
    routes
        .put("/v1/event/fire/", Permission.OPERATE, this::fire)
        .get("/v1/event/list", Permission.READ, this::list);
  }

  /** Adds the endpoint that fires an event among the members, even if Consul's API is forwarded. */
  public void addOwnRoutes(Router.Builder routes) {
    routes.put("/v1/paceline/event/", Permission.OPERATE, this::fire);
  }

  /** Fires an event and waits for local delivery, because its ID depends on the Lamport time. */
  private CompletionStage<HttpReply> fire(HttpCall call) {
    Datacenters.requireLocal(call, agent);
    String name = EventTopic.of(call).serfName();
    CompletableFuture<EventLog.Entry> delivered = log.expect(name, call.body());
    // Fire the event inside the future chain, so that the delivery future is canceled even if
    // fireEvent throws.
    return CompletableFuture.completedFuture(name)
        .thenCompose(named -> node.fireEvent(named, call.body()))
        .thenCompose(_ -> delivered.orTimeout(DELIVERY_TIMEOUT_SECONDS, TimeUnit.SECONDS))
        .whenComplete((_, _) -> delivered.cancel(false))
        .thenApply(entry -> HttpReply.json(call, Event.of(entry)))
        .exceptionallyCompose(EventApi::explain);
  }

  private static CompletionStage<HttpReply> explain(Throwable failure) {
    if (Futures.unwrap(failure) instanceof TimeoutException) {
      return CompletableFuture.completedStage(
          HttpReply.text(500, "the event was sent, but this agent timed out waiting for it"));
    }
    return HttpProblem.ifDeclined(failure);
  }

  /**
   * Lists the events. The request blocks as long as {@code ?index=} matches the index of the latest
   * event.
   */
  private CompletionStage<HttpReply> list(HttpCall call) {
    String name = call.parameter("name").orElse("");
    String seen = Long.toUnsignedString(BlockingQueries.index(call));
    return blocking.holdWhile(
        QueryIndexes.HEADER,
        seen::equals,
        call,
        asked -> reply(asked, log.list(name)),
        _ -> log.added());
  }

  /**
   * Returns the query index for the list. The index is never 0, because clients send 0 to indicate
   * that they have seen nothing yet.
   */
  private static long index(List<EventLog.Entry> entries) {
    return entries.isEmpty() ? 1 : entries.getLast().index();
  }

  private static HttpReply reply(HttpCall call, List<EventLog.Entry> entries) {
    return HttpReply.json(call, entries.stream().map(Event::of).toList())
        .withHeader(QueryIndexes.HEADER, Long.toUnsignedString(index(entries)));
  }

  /** An event in Consul's JSON format. The payload is base64, or null if empty. */
  private record Event(
      @SerializedName("ID") String id,
      String name,
      Object payload,
      String nodeFilter,
      String serviceFilter,
      String tagFilter,
      int version,
      long lTime) {
    static Event of(EventLog.Entry entry) {
      EventTopic topic = entry.topic();
      Bytes payload = entry.event().payload();
      return new Event(
          entry.id().toString(),
          topic.name(),
          payload.isEmpty()
              ? RawJson.NULL
              : Base64.getEncoder().encodeToString(payload.toByteArray()),
          topic.node(),
          topic.service(),
          topic.tag(),
          1,
          entry.event().lTime());
    }
  }
}
