package io.paceline.consul.read;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.mapping.ServiceMeta;
import io.paceline.consul.register.OwnNode;
import io.paceline.validation.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The instances that this process wants on its node in Consul. They update or hide Consul's copies,
 * which are a round trip behind. They add none, because Consul's ACLs may reject it (ADR 27).
 *
 * @param wanted by ID
 */
public record OwnInstances(OwnNode node, Map<String, ServiceInstance> wanted) {
  /** An entry of Consul's catalog as it will be after the pending writes; empty if removed. */
  Optional<ServiceEntry> update(ServiceEntry copy) {
    if (!copy.node().id().orElse("").equals(node.id())) {
      return Optional.of(copy);
    }
    ServiceInstance local = wanted.get(copy.instance().id());
    if (local == null || !Names.equal(local.service(), copy.instance().service())) {
      return Optional.empty();
    }
    List<CheckReport> checks = new ArrayList<>();
    copy.instance().checks().stream()
        .filter(CheckReport::isNodeCheck)
        .map(this::alive)
        .forEach(checks::add);
    node.checks(local).forEach(check -> checks.add(check.toReport()));
    return Optional.of(ServiceEntry.of(describe(local, copy).checks(checks).build(), copy.node()));
  }

  /** In Consul the liveness is critical before the session exists, and after a false failure. */
  private CheckReport alive(CheckReport check) {
    return check.id().equals(node.livenessId())
        ? check.toBuilder().status(HealthStatus.PASSING).build()
        : check;
  }

  private ServiceInstance.Builder describe(ServiceInstance local, ServiceEntry copy) {
    try {
      return ServiceMeta.toInstance(node.service(local));
    } catch (IllegalArgumentException e) {
      return copy.instance().toBuilder(); // invalid for Consul, which the mirror logs
    }
  }

  /** The names of the services with an added, changed or removed instance. */
  List<String> changedSince(OwnInstances before) {
    return Stream.concat(missingIn(before), before.missingIn(this)).distinct().toList();
  }

  private Stream<String> missingIn(OwnInstances other) {
    return wanted.values().stream()
        .filter(instance -> !instance.equals(other.wanted.get(instance.id())))
        .map(ServiceInstance::service);
  }
}
