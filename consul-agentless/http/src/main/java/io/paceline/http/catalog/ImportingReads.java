package io.paceline.http.catalog;

import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.Scope;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.common.concurrent.Futures;
import io.paceline.http.blocking.RequestPool;
import io.paceline.http.local.Datacenters;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpHandler;
import io.paceline.http.routing.HttpReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Delays a read until the data it needs has loaded: the initial catalog, a service from Consul, or
 * an import from a linked datacenter. Thread-safe.
 */
public final class ImportingReads {
  private final LocalAgent agent;

  public ImportingReads(LocalAgent agent) {
    this.agent = agent;
  }

  /** Wraps a read that may return any service in the datacenter named by {@code ?dc=}. */
  public HttpHandler ofAll(HttpHandler read) {
    return call -> {
      Scope scope = asksForLinked(call) ? Scope.LINKED : Scope.LOCAL;
      CompletableFuture<Void> loaded = agent.services().loadAll(scope);
      boolean known = scope == Scope.LOCAL && !agent.catalog().freshness().isUnknown();
      CompletionStage<HttpReply> reply = after(known ? Futures.DONE : loaded, call, read);
      if (!call.has("index")) {
        return reply;
      }
      // An import may start while the query is blocked and cause it to fail. If so, wait for the
      // import and retry.
      if (scope == Scope.LINKED) {
        reply =
            reply.exceptionallyCompose(
                unknown -> after(agent.services().loadAll(scope), call, read));
      }
      Subscription retained = agent.services().retainAll(scope);
      return reply.whenComplete((done, failure) -> retained.close());
    };
  }

  /** Wraps a read of the services in {@code ?service=}, or of all services by default. */
  public HttpHandler ofNamed(HttpHandler read) {
    return call -> {
      List<String> named = call.parameters("service");
      if (named.isEmpty()) {
        return ofAll(read).handle(call);
      }
      Scope scope = asksForLinked(call) ? Scope.LINKED : Scope.LOCAL;
      CompletableFuture<?>[] loads =
          named.stream()
              .map(
                  name ->
                      scope == Scope.LOCAL ? loadLocal(name) : agent.services().load(name, scope))
              .toArray(CompletableFuture<?>[]::new);
      return retaining(named, scope, call, after(CompletableFuture.allOf(loads), call, read));
    };
  }

  /**
   * Wraps a read of a single service. The path names the service, and {@code ?dc=} names the
   * datacenter.
   */
  public HttpHandler ofService(HttpHandler read) {
    return ofService(call -> false, read);
  }

  /** Wraps a single-service read that may fail over if it specifies no datacenter. */
  public HttpHandler ofService(Predicate<HttpCall> failsOver, HttpHandler read) {
    return call ->
        (Datacenters.isOpen(call) ? failsOver.test(call) : asksForLinked(call))
            ? importing(call.rest(), Scope.EVERYWHERE, call, read)
            : local(call.rest(), call, read);
  }

  private boolean asksForLinked(HttpCall call) {
    return Datacenters.mayBeLinked(call, agent, agent.catalog());
  }

  private CompletionStage<HttpReply> local(String service, HttpCall call, HttpHandler read) {
    return retaining(List.of(service), Scope.LOCAL, call, after(loadLocal(service), call, read));
  }

  /**
   * Loads a local service. Loading an already known service keeps it from expiring while in use.
   */
  private CompletableFuture<Void> loadLocal(String service) {
    CompletableFuture<Void> loaded = agent.services().load(service, Scope.LOCAL);
    return loaded.isDone() || isUnknown(service) ? loaded : Futures.DONE;
  }

  private boolean isUnknown(String service) {
    return agent.catalog().service(service).freshness().isUnknown();
  }

  /** Keeps the services from expiring while a query is blocked. */
  private CompletionStage<HttpReply> retaining(
      List<String> services, Scope scope, HttpCall call, CompletionStage<HttpReply> reply) {
    if (!call.has("index")) {
      return reply;
    }
    List<Subscription> retained =
        services.stream().map(service -> agent.services().retain(service, scope)).toList();
    return reply.whenComplete((done, failure) -> retained.forEach(Subscription::close));
  }

  private static CompletionStage<HttpReply> after(
      CompletableFuture<Void> loaded, HttpCall call, HttpHandler read) {
    return loaded.isDone()
        ? read.handle(call)
        : loaded.thenComposeAsync(done -> read.handle(call), RequestPool.EXECUTOR);
  }

  private CompletionStage<HttpReply> importing(
      String service, Scope scope, HttpCall call, HttpHandler read) {
    CompletableFuture<Void> imported = agent.services().load(service, scope);
    CompletionStage<HttpReply> reply =
        imported.isDone() || staysLocal(service, call)
            ? read.handle(call)
            : after(imported, call, read);
    if (!call.has("index") || agent.gossip().isEmpty()) {
      return reply;
    }
    // If the remote datacenter has only just started exporting the service, the read fails until
    // the import arrives. In that case, wait for the import and retry.
    reply =
        reply.exceptionallyCompose(
            unknown -> after(agent.services().load(service, scope), call, read));
    // Keep the import alive while the query blocks, even if no datacenter is linked yet, since a
    // link may come up in the meantime.
    return retaining(List.of(service), scope, call, reply);
  }

  private boolean staysLocal(String service, HttpCall call) {
    return Datacenters.isOpen(call)
        && !call.has("filter")
        && !isUnknown(service)
        && Failover.staysLocal(new CatalogRead(call, agent).service(service));
  }
}
