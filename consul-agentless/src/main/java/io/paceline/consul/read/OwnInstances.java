package io.paceline.consul.read;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.DrainCheck;
import io.paceline.common.validation.Names;
import io.paceline.consul.mapping.ServiceMeta;
import io.paceline.consul.register.NodeEntries;
import io.paceline.consul.register.OwnNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The instances that this process wants on its node in Consul. They update or hide Consul's copies,
 * which are a round trip behind. They never add an instance, because Consul's ACLs may reject it
 * (rule A1).
 *
 * @param address the address of the node
 */
public record OwnInstances(OwnNode node, String address, NodeEntries wanted) {
  /** Returns a node of Consul's catalog as it will be after the pending writes. */
  NodeEntry update(NodeEntry copy) {
    return isOurs(copy) ? copy.toBuilder().address(address).build() : copy;
  }

  private boolean isOurs(NodeEntry copy) {
    return node.isOurs(copy.name(), copy.id().orElse(""), copy.meta());
  }

  /**
   * Returns an entry of Consul's catalog as it will be after the pending writes, or empty if those
   * writes remove the entry.
   */
  Optional<ServiceEntry> update(ServiceEntry copy) {
    if (!isOurs(copy.node())) {
      return Optional.of(copy);
    }
    ServiceInstance local = wanted.services().get(copy.instance().id());
    if (local == null || !Names.equal(local.service(), copy.instance().service())) {
      return Optional.empty();
    }
    List<CheckReport> checks = new ArrayList<>();
    copy.instance().checks().stream()
        .filter(check -> check.id().equals(node.livenessId()))
        .map(OwnInstances::alive)
        .forEach(checks::add);
    node.nodeChecks(wanted).forEach(check -> checks.add(check.toReport()));
    node.checks(local).forEach(check -> checks.add(check.toReport()));
    return Optional.of(
        ServiceEntry.of(
            DrainCheck.removedFrom(describe(local, copy).checks(checks).build()),
            update(copy.node())));
  }

  /**
   * Shows this process's liveness check as passing. In Consul it is critical until the session
   * exists, and after a false failure.
   */
  private static CheckReport alive(CheckReport liveness) {
    return liveness.toBuilder().status(HealthStatus.PASSING).build();
  }

  private ServiceInstance.Builder describe(ServiceInstance local, ServiceEntry copy) {
    try {
      return ServiceMeta.toInstance(node.service(local))
          .tags(local.enableTagOverride() ? copy.instance().tags() : local.tags());
    } catch (IllegalArgumentException e) {
      return copy.instance().toBuilder(); // invalid for Consul, which RegistrySync logs
    }
  }

  /** Returns the names of the services with an added, changed or removed instance. */
  List<String> changedSince(OwnInstances before) {
    return Stream.concat(missingIn(before), before.missingIn(this)).distinct().toList();
  }

  private Stream<String> missingIn(OwnInstances other) {
    boolean all =
        !address.equals(other.address) || !wanted.nodeChecks().equals(other.wanted.nodeChecks());
    return wanted.services().values().stream()
        .filter(instance -> all || !instance.equals(other.wanted.services().get(instance.id())))
        .map(ServiceInstance::service);
  }
}
