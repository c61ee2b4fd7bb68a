package io.paceline.http.local;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.common.validation.Names;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import java.util.Optional;

/**
 * Resolves the {@code ?dc=} parameter, which names either a linked datacenter or a {@code dc} tag
 * in the local gossip pool.
 */
public final class Datacenters {
  private static final String NO_PATH = "No path to datacenter"; // same message as Consul

  private Datacenters() {}

  /** Returns the requested datacenter, or throws if it has no nodes in the gossip pool. */
  public static String requireKnown(HttpCall call, LocalAgent agent) {
    String name = call.parameter("dc").orElse("");
    if (isLocal(name, agent)) {
      return agent.datacenter();
    }
    CatalogSnapshot catalog = agent.catalog();
    if (!isInPool(name, agent, catalog)) {
      Freshness known = catalog.remotesFreshness();
      throw known.isCurrent() ? noPath() : new HttpProblem(500, NO_PATH + ": " + known.reason());
    }
    return name;
  }

  /** Returns the linked datacenter that a read asks for, if any. */
  public static Optional<RemoteDatacenter> linked(
      HttpCall call, LocalAgent agent, CatalogSnapshot catalog) {
    return call.parameter("dc")
        .flatMap(catalog::remote)
        .filter(remote -> !isInPool(remote.name(), agent, catalog));
  }

  /**
   * Returns whether the request may target a linked datacenter, including a link we haven't learned
   * about yet.
   */
  public static boolean mayBeLinked(HttpCall call, LocalAgent agent, CatalogSnapshot catalog) {
    String name = call.parameter("dc").orElse("");
    return !isLocal(name, agent)
        && (!catalog.remotesFreshness().isCurrent() || catalog.remote(name).isPresent())
        && !isInPool(name, agent, catalog);
  }

  /** Returns whether a datacenter is local, part of the gossip pool, or linked. */
  public static boolean isKnown(String name, LocalAgent agent) {
    return isLocal(name, agent)
        || agent.catalog().remote(name).isPresent()
        || isInPool(name, agent, agent.catalog());
  }

  /** Returns whether the request omits {@code ?dc=}, so the agent may choose the datacenter. */
  public static boolean isOpen(HttpCall call) {
    return call.parameter("dc").orElse("").isEmpty();
  }

  private static boolean isInPool(String name, LocalAgent agent, CatalogSnapshot catalog) {
    return agent.poolDatacenters().of(catalog).stream().anyMatch(each -> Names.equal(each, name));
  }

  /** Rejects writes to any datacenter other than the local one. */
  public static void requireLocal(HttpCall call, LocalAgent agent) {
    requireLocal(call.parameter("dc").orElse(""), agent);
  }

  public static void requireLocal(String name, LocalAgent agent) {
    if (!isLocal(name, agent)) {
      throw noPath();
    }
  }

  private static boolean isLocal(String name, LocalAgent agent) {
    return name.isEmpty() || Names.equal(name, agent.datacenter());
  }

  private static HttpProblem noPath() {
    return new HttpProblem(500, NO_PATH);
  }
}
