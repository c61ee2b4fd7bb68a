package io.paceline.kubernetes;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.validation.Names;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What is kept of a pod that has Paceline's annotations and has not finished.
 *
 * @param described by the annotations; absent if they are invalid
 * @param invalid why they are invalid; absent if they are valid
 * @param addresses the primary one first; empty until the pod has a network
 * @param terminatesAt the end of its grace period, once it is being deleted
 */
record AnnotatedPod(
    String namespace,
    String name,
    String uid,
    Optional<ServiceInstance> described,
    Optional<String> invalid,
    List<String> addresses,
    boolean ready,
    Optional<Instant> terminatesAt) {
  private static final String CHECK = "kubernetes-ready";

  /** A finished or evicted pod still shows its address, which another pod may have by now. */
  static Optional<AnnotatedPod> of(PodResource pod) {
    PodAnnotations annotations = new PodAnnotations(pod);
    String phase = pod.status.phase();
    if (annotations.isEmpty() || "Succeeded".equals(phase) || "Failed".equals(phase)) {
      return Optional.empty();
    }
    Optional<ServiceInstance> described = Optional.empty();
    Optional<String> invalid = Optional.empty();
    try {
      described = Optional.of(annotations.describe());
    } catch (IllegalArgumentException e) {
      invalid = Optional.of(String.valueOf(e.getMessage()));
    }
    ObjectMeta metadata = pod.getMetadata();
    return Optional.of(
        new AnnotatedPod(
            metadata.getNamespace(),
            metadata.getName(),
            metadata.getUid(),
            described,
            invalid,
            pod.status.podIPs().stream().map(PodResource.Address::ip).toList(),
            pod.status.conditions().contains(new PodResource.Condition("Ready", "True")),
            Optional.ofNullable(metadata.getDeletionTimestamp()).map(Instant::parse)));
  }

  /** The id of a pod's instance. */
  static String id(String namespace, String name) {
    return "pod:" + namespace + ":" + name;
  }

  String id() {
    return id(namespace, name);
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
            .id(id())
            .port(description.port())
            .transport(description.transport())
            .tags(description.tags())
            .attributes(description.attributes())
            .address(addresses.get(0))
            .taggedAddresses(tagged)
            .meta(
                new TreeMap<>(
                    Map.of("k8s-namespace", namespace, "pod-name", name, "k8s-pod-uid", uid)))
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
