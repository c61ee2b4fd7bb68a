package io.paceline.kubernetes;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.validation.Names;
import io.paceline.kubernetes.PodResource.Address;
import io.paceline.kubernetes.PodResource.ReadinessGate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A service declared by the Paceline annotations on a pod that has not terminated.
 *
 * @param id the instance ID
 * @param name the service name; absent if its annotation is missing or invalid
 * @param described the instance defined by the annotations; absent if they are invalid
 * @param problems the annotation errors and warnings
 * @param addresses the client-facing addresses, primary first; empty until the pod's network is set
 *     up
 * @param nodeAddress the address of the pod's node; absent until the kubelet has reported the pod
 * @param gated whether the pod's readiness gate is still waiting for registration
 * @param terminatesAt the end of the pod's grace period, if the pod is being deleted
 */
record PodService(
    Pod pod,
    String id,
    Optional<String> name,
    Optional<ServiceInstance> described,
    List<PodProblem> problems,
    List<String> addresses,
    String node,
    Optional<String> nodeAddress,
    boolean ready,
    boolean gated,
    Optional<Instant> terminatesAt) {
  static final String GATE = "paceline.io/registered";
  private static final String CHECK = "kubernetes-ready";
  private static final String UID = "k8s-pod-uid";
  private static final String NAMESPACE = "k8s-namespace";
  private static final String NAME = "pod-name";
  private static final String NODE = "k8s-node-name";
  private static final String NODE_ADDRESS = "k8s-node-address";

  /** The metadata keys that identify a pod, which its annotations must not be able to forge. */
  static final Set<String> RESERVED_KEYS =
      Set.of(UID, NAMESPACE, NAME, NODE, NODE_ADDRESS, Origin.META);

  /** Returns a pod's services. A finished or evicted pod has none, since its IP may be reused. */
  static List<PodService> of(String node, PodResource resource) {
    String phase = resource.status.phase();
    if ("Succeeded".equals(phase) || "Failed".equals(phase)) {
      return List.of();
    }
    PodAnnotations annotations = new PodAnnotations(resource);
    return annotations.services().stream()
        .map(port -> of(node, resource, annotations, port))
        .toList();
  }

  private static PodService of(
      String node, PodResource resource, PodAnnotations annotations, String port) {
    ObjectMeta metadata = resource.getMetadata();
    Pod pod = new Pod(metadata.getNamespace(), metadata.getName(), metadata.getUid());
    Optional<String> name = Optional.empty();
    Optional<ServiceInstance> described = Optional.empty();
    List<PodProblem> problems = new ArrayList<>();
    try {
      name = Optional.of(annotations.name(port));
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
        name,
        described,
        List.copyOf(problems),
        addresses.stream().map(Address::ip).toList(),
        node,
        status.hostIPs().stream().map(Address::ip).findFirst(),
        status.isTrue("Ready"),
        resource.spec.readinessGates().contains(new ReadinessGate(GATE)) && !status.isTrue(GATE),
        Optional.ofNullable(metadata.getDeletionTimestamp()).map(Instant::parse));
  }

  /** Returns a node's pod services as registered by the given members. Scans the whole catalog. */
  static List<PodService> registeredBy(Set<String> members, String node, CatalogSnapshot catalog) {
    return catalog.services().stream()
        .flatMap(service -> service.entries().stream())
        .filter(entry -> members.contains(entry.node().name()))
        .map(ServiceEntry::instance)
        .filter(Origin.Kind.POD::marks)
        .filter(instance -> node.equals(instance.meta().get(NODE)))
        .map(instance -> copyOf(node, instance))
        .toList();
  }

  private static PodService copyOf(String node, ServiceInstance instance) {
    Map<String, String> meta = instance.meta();
    Stream<String> tagged = instance.taggedAddresses().values().stream().map(HostAndPort::host);
    return new PodService(
        new Pod(
            meta.getOrDefault(NAMESPACE, ""),
            meta.getOrDefault(NAME, ""),
            meta.getOrDefault(UID, "")),
        instance.id(),
        Optional.of(instance.service()),
        Optional.of(descriptionOf(instance)),
        List.of(),
        Stream.concat(instance.address().stream(), tagged).distinct().toList(),
        node,
        Optional.ofNullable(meta.get(NODE_ADDRESS)),
        instance.checks().stream()
            .anyMatch(check -> check.id().equals(CHECK) && check.status() == HealthStatus.PASSING),
        false,
        instance.drainingUntil());
  }

  /**
   * Returns a copy of the instance with only the fields that are preserved when another agent takes
   * it over.
   */
  private static ServiceInstance descriptionOf(ServiceInstance instance) {
    ServiceInstance.Builder description =
        ServiceInstance.builder(instance.service())
            .port(instance.port())
            .transport(instance.transport())
            .tags(instance.tags())
            .meta(instance.meta())
            .checkReports(instance.checks().stream().filter(CheckReport::isMaintenance).toList());
    instance.drainingUntil().ifPresent(description::drainingUntil);
    return description.build();
  }

  /**
   * Returns this pod's instance as registered by another agent, or empty if there is none. This
   * preserves its drain and maintenance state across a handover.
   */
  Optional<ServiceInstance> inheritedFrom(ServiceCatalog catalog) {
    return name.stream()
        .flatMap(service -> catalog.lookupRegistered(service).entries().stream())
        .map(ServiceEntry::instance)
        .filter(Origin.Kind.POD::marks)
        .filter(other -> other.id().equals(id) && pod.uid().equals(other.meta().get(UID)))
        .findAny()
        .map(PodService::descriptionOf);
  }

  /**
   * Returns the instance that should be registered for this pod, if any.
   *
   * @param own the instance currently registered for this exact pod, rather than for an earlier pod
   *     with the same name
   * @throws IllegalArgumentException if the pod's name is too long for an ID
   */
  Optional<ServiceInstance> instance(Optional<ServiceInstance> own) {
    // Skip a terminating pod unless it is already registered. If it was deleted while its node was
    // down, it may still look ready even though its address has been reused.
    if (addresses.isEmpty() || (terminatesAt.isPresent() && own.isEmpty())) {
      return Optional.empty();
    }
    Optional<ServiceInstance> earlier =
        own.filter(old -> name.isPresent() && Names.equal(old.service(), name.get()));
    return described.or(() -> earlier).map(description -> withState(description, earlier));
  }

  /**
   * Applies the pod's state, preserving any drain, maintenance or checks that an operator added.
   */
  private ServiceInstance withState(ServiceInstance description, Optional<ServiceInstance> own) {
    Map<String, HostAndPort> tagged = new TreeMap<>();
    for (String address : addresses) {
      String tag = address.contains(":") ? "lan_ipv6" : "lan_ipv4";
      tagged.put(tag, HostAndPort.of(address, description.port()));
    }
    ServiceInstance.Builder instance =
        own.orElse(description).toBuilder()
            .service(description.service())
            .id(id)
            .port(description.port())
            .transport(description.transport())
            .tags(description.tags())
            .address(addresses.get(0))
            .taggedAddresses(tagged)
            .meta(meta(description))
            .putCheckReport(
                CheckReport.builder(CHECK, ready ? HealthStatus.PASSING : HealthStatus.CRITICAL)
                    .name("Kubernetes readiness")
                    .type("kubernetes")
                    .output(ready ? "the pod is ready" : "the pod is not ready")
                    .build());
    terminatesAt.ifPresent(instance::drainingUntil);
    return Origin.Kind.POD.mark(instance.build());
  }

  private Map<String, String> meta(ServiceInstance description) {
    Map<String, String> meta = new TreeMap<>(description.meta());
    meta.putAll(Map.of(NAMESPACE, pod.namespace(), NAME, pod.name(), UID, pod.uid(), NODE, node));
    nodeAddress.ifPresent(address -> meta.put(NODE_ADDRESS, address));
    return meta;
  }
}
