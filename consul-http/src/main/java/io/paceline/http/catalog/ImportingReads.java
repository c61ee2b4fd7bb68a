package io.paceline.http.catalog;

import io.paceline.catalog.Failover;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteCatalogs;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.http.blocking.RequestPool;
import io.paceline.http.local.Datacenters;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpHandler;
import io.paceline.http.routing.HttpReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Wraps the handler of a read, so that it runs after the data has arrived that the catalog is about
 * to get: its first content, or an import from linked datacenters. A read waits for a second at
 * most. Thread-safe.
 */
public final class ImportingReads {
  private final LocalAgent agent;

  public ImportingReads(LocalAgent agent) {
    this.agent = agent;
  }

  /** For a read that may show any service of the datacenter in {@code ?dc=}. */
  public HttpHandler ofAll(HttpHandler read) {
    return call ->
        asksForLinked(call)
            ? importing(RemoteCatalogs.ALL, call, read)
            : local(ServiceCatalog.LISTS, agent.catalog().freshness(), call, read);
  }

  /** For a read of the service in the path, in the datacenter in {@code ?dc=}. */
  public HttpHandler ofService(HttpHandler read) {
    return ofService(call -> false, read);
  }

  /** The same for a read that may fail over if it names no datacenter. */
  public HttpHandler ofService(Predicate<HttpCall> failsOver, HttpHandler read) {
    return call ->
        (Datacenters.isOpen(call) ? failsOver.test(call) : asksForLinked(call))
            ? importing(call.rest(), call, read)
            : local(call.rest(), agent.catalog().service(call.rest()).freshness(), call, read);
  }

  private boolean asksForLinked(HttpCall call) {
    return Datacenters.mayBeLinked(call, agent, agent.catalog());
  }

  private CompletionStage<HttpReply> local(
      String service, Freshness freshness, HttpCall call, HttpHandler read) {
    return freshness.isUnknown()
        ? after(agent.services().load(service), call, read)
        : read.handle(call);
  }

  private static CompletionStage<HttpReply> after(
      CompletableFuture<Void> loaded, HttpCall call, HttpHandler read) {
    return loaded.isDone()
        ? read.handle(call)
        : loaded.thenComposeAsync(done -> read.handle(call), RequestPool.EXECUTOR);
  }

  private CompletionStage<HttpReply> importing(String service, HttpCall call, HttpHandler read) {
    CompletableFuture<Void> imported = agent.services().load(service);
    CompletionStage<HttpReply> reply =
        imported.isDone() || staysLocal(service, call)
            ? read.handle(call)
            : after(imported, call, read);
    if (!call.has("index") || agent.gossip().isEmpty()) {
      return reply;
    }
    // While a query is held, its import must not expire, and the first link may come up.
    Subscription retained = agent.gossip().get().wan().retain(service);
    return reply.whenComplete((done, failure) -> retained.close());
  }

  private boolean staysLocal(String service, HttpCall call) {
    return Datacenters.isOpen(call)
        && !call.has("filter")
        && Failover.staysLocal(new CatalogRead(call, agent).service(service));
  }
}
