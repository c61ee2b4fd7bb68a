package io.paceline.consul.register;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import io.paceline.consul.json.CheckJson;
import io.paceline.consul.json.NodeJson;
import io.paceline.consul.json.NodeServicesJson;
import io.paceline.consul.json.ServiceJson;
import io.paceline.consul.json.WeightsJson;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the catalog differs from this process's desired state. Contents are compared, never indexes:
 * the index of a check stays as it is when the end of its session turns it critical.
 *
 * @param nodeLost whether the node is missing, or was changed externally
 * @param livenessLost whether the liveness check is missing or not passing, if this process
 *     maintains it
 * @param services ids of services to write again
 * @param foreignServices ids of services on our node that are not registered here
 * @param foreignChecks ids of checks on our node that are not registered here
 */
record Drift(
    boolean nodeLost,
    boolean livenessLost,
    List<String> services,
    List<String> foreignServices,
    List<String> foreignChecks) {

  boolean isNone() {
    return !nodeLost
        && !livenessLost
        && services.isEmpty()
        && foreignServices.isEmpty()
        && foreignChecks.isEmpty();
  }

  /** Compares the desired state with the node, services and checks that the catalog has. */
  static Drift between(
      OwnNode own,
      long incarnation,
      Collection<ServiceInstance> wanted,
      NodeServicesJson found,
      List<CheckJson> foundChecks) {
    // What is ours is removed from these two, so that the foreign ones are left.
    Map<String, ServiceJson> services = new LinkedHashMap<>(found.services());
    Map<String, CheckJson> checks = new LinkedHashMap<>();
    foundChecks.forEach(check -> checks.put(check.checkId(), check));
    checks.remove(own.livenessId());

    List<String> differing = new ArrayList<>();
    for (ServiceInstance instance : wanted) {
      boolean same = sameService(own.service(instance), services.remove(instance.id()));
      for (CheckJson ours : own.checks(instance)) {
        CheckJson theirs = checks.remove(ours.checkId());
        same &= theirs != null && theirs.status().equals(ours.status());
      }
      if (!same) {
        differing.add(instance.id());
      }
    }
    return new Drift(
        !sameNode(own, incarnation, found.node()),
        own.isLivenessLost(foundChecks),
        differing,
        List.copyOf(services.keySet()),
        List.copyOf(checks.keySet()));
  }

  private static boolean sameNode(OwnNode own, long incarnation, NodeJson node) {
    return node.id().equals(own.id())
        && (own.isServers()
            || (node.address().equals(own.address()) && node.meta().equals(own.meta(incarnation))));
  }

  private static boolean sameService(ServiceJson ours, @Nullable ServiceJson theirs) {
    return theirs != null
        && theirs.service().equals(ours.service())
        && theirs.address().equals(ours.address())
        && requireNonNullElse(theirs.port(), 0).equals(ours.port())
        && theirs.tags().equals(ours.tags())
        && theirs.meta().equals(ours.meta())
        && (ours.weights() == null
            || requireNonNullElse(theirs.weights(), WeightsJson.of(Weights.DEFAULT))
                .equals(ours.weights()));
  }
}
