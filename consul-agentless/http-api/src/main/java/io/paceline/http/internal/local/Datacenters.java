package io.paceline.http.internal.local;

import io.paceline.common.internal.validation.Names;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import java.util.List;

/** Resolves the {@code ?dc=} parameter, which names a {@code dc} tag in the gossip pool. */
public final class Datacenters {
  private static final String NO_PATH = "No path to datacenter"; // same message as Consul

  private Datacenters() {}

  /** Returns the requested datacenter, or throws if it has no nodes in the gossip pool. */
  public static String requireKnown(HttpCall call, LocalAgent agent) {
    String name = call.parameter("dc").orElse("");
    if (isLocal(name, agent)) {
      return agent.datacenter();
    }
    if (!isKnown(name, agent)) {
      throw noPath();
    }
    return name;
  }

  /** Returns whether a datacenter is local or part of the gossip pool. */
  public static boolean isKnown(String name, LocalAgent agent) {
    return isLocal(name, agent)
        || agent.poolDatacenters().of(agent.catalog()).stream()
            .anyMatch(each -> Names.equal(each, name));
  }

  /** Returns the datacenter's name as the list spells it, or throws if the list lacks it. */
  public static String requireAmong(List<String> known, String name) {
    return known.stream()
        .filter(each -> Names.equal(each, name))
        .findFirst()
        .orElseThrow(Datacenters::noPath);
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
