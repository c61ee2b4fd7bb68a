package io.paceline.kubernetes;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.kubernetes.PodResource.Address;
import io.paceline.kubernetes.PodResource.ReadinessGate;
import io.paceline.validation.Names;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One service of a pod that has Paceline's annotations and has not finished.
 *
 * @param id of the instance
 * @param described by the annotations; absent if they are invalid
 * @param problems what is wrong with the annotations
 * @param addresses for callers, the primary one first; empty until the pod has a network
 * @param nodeAddress absent until the kubelet has reported the pod
 * @param gated whether the pod's readiness gate still waits for the registration
 * @param terminatesAt the end of its grace period, once it is being deleted
 */
record PodService(
    Pod pod,
    String id,
    Optional<ServiceInstance> described,
    List<PodProblem> problems,
    List<String> addresses,
    Optional<String> nodeAddress,
    boolean ready,
    boolean gated,
    Optional<Instant> terminatesAt) {
  static final String GATE = "paceline.io/registered";
  private static final String CHECK = "kubernetes-ready";
  private static final String UID = "k8s-pod-uid";

  /** A finished or evicted pod still shows its address, which another pod may have by now. */
  static List<PodService> of(PodResource resource) {
    String phase = resource.status.phase();
    if ("Succeeded".equals(phase) || "Failed".equals(phase)) {
      return List.of();
    }
    PodAnnotations annotations = new PodAnnotations(resource);
    return annotations.services().stream().map(port -> of(resource, annotations, port)).toList();
  }

  private static PodService of(PodResource resource, PodAnnotations annotations, String port) {
    ObjectMeta metadata = resource.getMetadata();
    Pod pod = new Pod(metadata.getNamespace(), metadata.getName(), metadata.getUid());
    Optional<ServiceInstance> described = Optional.empty();
    List<PodProblem> problems = new ArrayList<>();
    try {
      described = Optional.of(annotations.describe(port));
    } catch (IllegalArgumentException e) {
      problems.add(new PodProblem(pod, PodProblem.INVALID, String.valueOf(e.getMessage())));
    }
    annotations.warnings().forEach(w -> problems.add(new PodProblem(pod, PodProblem.WARNING, w)));
    PodResource.Status status = resource.status;
    List<Address> addresses = annotations.usesNodeAddress() ? status.hostIPs() : status.podIPs();
    return new PodService(
        pod,
        "pod:" + pod.namespace() + ":" + pod.name() + (port.isEmpty() ? "" : ":" + port),
        described,
        List.copyOf(problems),
        addresses.stream().map(Address::ip).toList(),
        status.hostIPs().stream().map(Address::ip).findFirst(),
        status.isTrue("Ready"),
        resource.spec.readinessGates().contains(new ReadinessGate(GATE)) && !status.isTrue(GATE),
        Optional.ofNullable(metadata.getDeletionTimestamp()).map(Instant::parse));
  }

  /**
   * Returns the description with the drain and the maintenance of this pod's instance at another
   * agent, so that both outlast a handover. The result is absent if no agent has the instance.
   */
  Optional<ServiceInstance> inheritedFrom(ServiceCatalog catalog) {
    return described.flatMap(
        description ->
            catalog.lookup(description.service()).entries().stream()
                .map(ServiceEntry::instance)
                .filter(other -> other.id().equals(id) && pod.uid().equals(other.meta().get(UID)))
                .findAny()
                .map(
                    other -> {
                      ServiceInstance.Builder heir = description.toBuilder();
                      other.checks().stream()
                          .filter(CheckReport::isMaintenance)
                          .forEach(heir::putCheck);
                      other.drainingUntil().ifPresent(heir::drainingUntil);
                      return heir.build();
                    }));
  }

  /**
   * The instance that this pod should have in the registry, if any.
   *
   * @param own the one that was registered for this pod, and not for a former one of its name
   * @throws IllegalArgumentException if the pod's name is too long for an id
   */
  Optional<ServiceInstance> instance(Optional<ServiceInstance> own) {
    // A pod that was deleted while its node was down may look ready, at a reused address.
    if (addresses.isEmpty() || (terminatesAt.isPresent() && own.isEmpty())) {
      return Optional.empty();
    }
    return described.or(() -> own).map(description -> withState(description, own));
  }

  /**
   * Keeps what an operator has added to the instance: a drain, maintenance, further checks. An
   * instance of another service starts without those.
   */
  private ServiceInstance withState(ServiceInstance description, Optional<ServiceInstance> own) {
    Map<String, HostAndPort> tagged = new TreeMap<>();
    for (String address : addresses) {
      String tag = address.contains(":") ? "lan_ipv6" : "lan_ipv4";
      tagged.put(tag, HostAndPort.of(address, description.port()));
    }
    ServiceInstance.Builder instance =
        own
            .filter(old -> Names.equal(old.service(), description.service()))
            .orElse(description)
            .toBuilder()
            .service(description.service())
            .id(id)
            .port(description.port())
            .transport(description.transport())
            .tags(description.tags())
            .attributes(description.attributes())
            .address(addresses.get(0))
            .taggedAddresses(tagged)
            .meta(
                new TreeMap<>(
                    Map.of(
                        "k8s-namespace", pod.namespace(), "pod-name", pod.name(), UID, pod.uid())))
            .putCheck(
                CheckReport.builder(CHECK, ready ? HealthStatus.PASSING : HealthStatus.CRITICAL)
                    .name("Kubernetes readiness")
                    .type("kubernetes")
                    .output(ready ? "the pod is ready" : "the pod is not ready")
                    .build());
    terminatesAt.ifPresent(instance::drainingUntil);
    return instance.build();
  }
}
