package io.paceline.sidecar.api;

import io.paceline.service.NodeEntry;
import io.paceline.sidecar.http.HttpCall;
import io.paceline.sidecar.http.HttpProblem;

/** Resolves {@code ?dc=}. A datacenter is the set of nodes with the same {@code dc} tag. */
final class Datacenters {
  private Datacenters() {}

  /** The datacenter that a read asks for; rejects one without nodes. */
  static String requireKnown(HttpCall call, LocalAgent agent) {
    String name = call.parameter("dc").orElse("");
    if (isLocal(name, agent)) {
      return agent.datacenter();
    }
    if (agent.catalog().nodes().stream()
        .map(NodeEntry::datacenter)
        .noneMatch(name::equalsIgnoreCase)) {
      throw noPath();
    }
    return name;
  }

  /** Rejects a write to another datacenter than the agent's. */
  static void requireLocal(HttpCall call, LocalAgent agent) {
    requireLocal(call.parameter("dc").orElse(""), agent);
  }

  static void requireLocal(String name, LocalAgent agent) {
    if (!isLocal(name, agent)) {
      throw noPath();
    }
  }

  private static boolean isLocal(String name, LocalAgent agent) {
    return name.isEmpty() || name.equalsIgnoreCase(agent.datacenter());
  }

  private static HttpProblem noPath() {
    return new HttpProblem(500, "No path to datacenter"); // Consul's status and message
  }
}
