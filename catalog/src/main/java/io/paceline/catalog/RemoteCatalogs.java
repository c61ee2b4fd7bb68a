package io.paceline.catalog;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The services that this member imports from linked datacenters. Safe for use by many threads; no
 * method blocks.
 */
public interface RemoteCatalogs {
  /** In place of a service's name: every exported service. */
  String ALL = "*";

  /**
   * The linked datacenters, without the local one, in failover order: the current ones first, then
   * by the configured order, round trip and name. One volatile read, which returns the same object
   * until something changes.
   */
  List<RemoteDatacenter> datacenters();

  /**
   * Whether {@link #datacenters} is complete: unknown after a start, until a gateway has found the
   * linked datacenters. Read it before the list.
   */
  Freshness freshness();

  /**
   * Imports a service from now on, if a datacenter may have it. Beyond 1,024 such names, old ones
   * without instances are evicted. {@link #ALL} lasts for ten minutes after the last call. An
   * invalid name is ignored.
   *
   * @return completes when {@link #datacenters} shows the response of each reachable datacenter, or
   *     after a second; never fails
   */
  CompletableFuture<Void> importService(String service);

  /** Imports a service, or {@link #ALL}, until the subscription is closed. It is not evicted. */
  Subscription retain(String service);

  /**
   * Calls the listener once, and then after each change of {@link #datacenters} or {@link
   * #freshness}. Calls are coalesced and never concurrent. With a direct executor, the listener
   * must not block.
   */
  Subscription watch(Runnable listener, Executor executor);
}
