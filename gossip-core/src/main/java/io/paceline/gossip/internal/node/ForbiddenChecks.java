package io.paceline.gossip.internal.node;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.internal.probe.CheckSource;
import io.paceline.catalog.internal.probe.Probe;
import io.paceline.catalog.internal.registry.StoredService;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.internal.storage.NodeStore;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the stored services with a check that may no longer connect to its target. Such a service
 * turns critical, and may then be deregistered, so it counts as not restored.
 */
record ForbiddenChecks(NodeStore store, Predicate<? super InetAddress> allowed) {
  /** Keeps a copy of the stored registrations if there is such a service. */
  void keepCopy(Collection<StoredService> services) {
    keepCopy(services, HostAndPort::isIpAddress);
    // A slow name server must not delay the start.
    SharedThreads.EXECUTOR.execute(() -> keepCopy(services, target -> !target.isIpAddress()));
  }

  private void keepCopy(Collection<StoredService> services, Predicate<HostAndPort> isExamined) {
    Map<String, Boolean> byHost = new HashMap<>();
    Predicate<HostAndPort> isForbidden =
        isExamined.and(target -> byHost.computeIfAbsent(target.host(), this::isForbidden));
    List<StoredService> affected =
        services.stream().filter(service -> targets(service).anyMatch(isForbidden)).toList();
    if (!affected.isEmpty()) {
      store.keepCopyOfRegistrations(
          affected, "a check of service " + affected.getFirst().key() + " needs --check-allow");
    }
  }

  private static Stream<HostAndPort> targets(StoredService service) {
    return service.checks().stream()
        .flatMap(check -> check.definition().stream())
        .map(CheckSource::read)
        .flatMap(source -> source instanceof Probe probe ? Stream.of(probe.target()) : Stream.of());
  }

  private boolean isForbidden(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).noneMatch(allowed);
    } catch (UnknownHostException _) {
      return false; // the check fails whatever is allowed
    }
  }
}
