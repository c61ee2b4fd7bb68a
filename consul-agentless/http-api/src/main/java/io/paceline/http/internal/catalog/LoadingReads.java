package io.paceline.http.internal.catalog;

import io.paceline.catalog.Subscription;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.http.internal.blocking.RequestPool;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Delays a read until the data it needs has loaded: the initial catalog, or a service from Consul.
 * Thread-safe.
 */
public final class LoadingReads {
  private final LocalAgent agent;

  public LoadingReads(LocalAgent agent) {
    this.agent = agent;
  }

  /** Wraps a read that may return any service. */
  public HttpHandler ofAll(HttpHandler read) {
    return call -> {
      CompletableFuture<Void> loaded = agent.services().loadAll();
      boolean known = !agent.catalog().freshness().isUnknown();
      CompletionStage<HttpReply> reply = after(known ? Futures.DONE : loaded, call, read);
      if (!call.has("index")) {
        return reply;
      }
      Subscription retained = agent.services().retainAll();
      return reply.whenComplete((_, _) -> retained.close());
    };
  }

  /** Wraps a read of the services in {@code ?service=}, or of all services by default. */
  public HttpHandler ofNamed(HttpHandler read) {
    return call -> {
      List<String> named = call.parameters("service");
      if (named.isEmpty()) {
        return ofAll(read).handle(call);
      }
      CompletableFuture<?>[] loads =
          named.stream().map(this::load).toArray(CompletableFuture<?>[]::new);
      return retaining(named, call, after(CompletableFuture.allOf(loads), call, read));
    };
  }

  /** Wraps a read of the single service that the path names. */
  public HttpHandler ofService(HttpHandler read) {
    return call -> retaining(List.of(call.rest()), call, after(load(call.rest()), call, read));
  }

  /** Loads a service. Loading an already known service keeps it from expiring while in use. */
  private CompletableFuture<Void> load(String service) {
    CompletableFuture<Void> loaded = agent.services().load(service);
    return loaded.isDone() || isUnknown(service) ? loaded : Futures.DONE;
  }

  private boolean isUnknown(String service) {
    return agent.catalog().service(service).freshness().isUnknown();
  }

  /** Keeps the services from expiring while a query is blocked. */
  private CompletionStage<HttpReply> retaining(
      List<String> services, HttpCall call, CompletionStage<HttpReply> reply) {
    if (!call.has("index")) {
      return reply;
    }
    List<Subscription> retained = services.stream().map(agent.services()::retain).toList();
    return reply.whenComplete((_, _) -> retained.forEach(Subscription::close));
  }

  private static CompletionStage<HttpReply> after(
      CompletableFuture<Void> loaded, HttpCall call, HttpHandler read) {
    return loaded.isDone()
        ? read.handle(call)
        : loaded.thenComposeAsync(_ -> read.handle(call), RequestPool.EXECUTOR);
  }
}
