package io.paceline.kubernetes;

import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Builds a pod's JSON. By default, the pod is ready and exposes only port 8080. */
final class TestPod {
  private static final KubernetesSerialization SERIALIZATION = ApiServer.serialization();

  final String name;
  private final Map<String, String> annotations = new HashMap<>();
  private final Map<String, Object> metadata = new HashMap<>();
  private final Map<String, Object> spec = new HashMap<>();
  private final Map<String, Object> status = new HashMap<>();
  private final List<Object> ports = new ArrayList<>();

  TestPod(String name, String service) {
    this.name = name;
    metadata.putAll(Map.of("namespace", "default", "name", name, "annotations", annotations));
    spec.put("containers", List.of(Map.of("name", "main", "image", "none", "ports", ports)));
    annotate("service", service).port("http", 8080, "TCP").addresses("10.0.0.1");
    phase("Running").ready(true);
  }

  TestPod annotate(String key, String value) {
    annotations.put("paceline.io/" + key, value);
    return this;
  }

  TestPod without(String key) {
    annotations.remove("paceline.io/" + key);
    return this;
  }

  TestPod port(String portName, int number, String protocol) {
    ports.add(Map.of("name", portName, "containerPort", number, "protocol", protocol));
    return this;
  }

  TestPod hostPort(int number, int hostPort) {
    ports.add(Map.of("containerPort", number, "hostPort", hostPort));
    return this;
  }

  TestPod nodeAddress(String ip) {
    status.put("hostIP", ip);
    status.put("hostIPs", List.of(Map.of("ip", ip)));
    return this;
  }

  TestPod gated() {
    spec.put("readinessGates", List.of(Map.of("conditionType", "paceline.io/registered")));
    return this;
  }

  TestPod metadata(String key, String value) {
    metadata.put(key, value);
    return this;
  }

  TestPod node(String node) {
    spec.put("nodeName", node);
    return this;
  }

  TestPod phase(String phase) {
    status.put("phase", phase);
    return this;
  }

  TestPod ready(boolean ready) {
    status.put("conditions", List.of(Map.of("type", "Ready", "status", ready ? "True" : "False")));
    return this;
  }

  TestPod addresses(String... ips) {
    status.put("podIPs", Stream.of(ips).map(ip -> Map.of("ip", ip)).toList());
    return this;
  }

  String json() {
    return JsonMapper.shared()
        .writeValueAsString(
            Map.of(
                "apiVersion",
                "v1",
                "kind",
                "Pod",
                "metadata",
                metadata,
                "spec",
                spec,
                "status",
                status));
  }

  /** Parses the pod as the agent does. */
  List<PodService> read() {
    metadata.putIfAbsent("uid", "uid-of-" + name);
    return PodService.of("n", SERIALIZATION.unmarshal(json(), PodResource.class));
  }
}
