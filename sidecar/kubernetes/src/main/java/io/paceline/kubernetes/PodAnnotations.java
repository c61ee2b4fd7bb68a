package io.paceline.kubernetes;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.kubernetes.PodResource.Port;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the pod annotations described in docs/reference/kubernetes.md.
 *
 * <p>A service needs a valid name, address and port to be registered. Other annotation errors only
 * produce a warning, so that they do not remove a service from the catalog. Not thread-safe.
 */
final class PodAnnotations {
  private static final String PREFIX = "paceline.io/";
  private static final String SERVICE = PREFIX + "service";
  private static final String FURTHER_SERVICE = SERVICE + "-";
  private static final String PORT = PREFIX + "port";
  private static final String SHARED = PREFIX + "shared";
  private static final String ADDRESS = PREFIX + "address";
  private static final String TAGS = PREFIX + "tags";
  private static final String META = PREFIX + "meta-";
  private static final List<String> FIXED_KEYS = List.of(SERVICE, PORT, SHARED, ADDRESS, TAGS);

  /**
   * The maximum total size of a pod's Paceline annotations. Kubernetes allows 256 KiB, which would
   * let a single pod exhaust its node's quota.
   */
  private static final int CHARS_MAX = 4096;

  private static final int SERVICES_MAX = 8;

  private static final Pattern LABEL = Pattern.compile("(?!-)[A-Za-z0-9_-]{1,63}(?<!-)");
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,4}");

  private final SortedMap<String, String> values = new TreeMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final PodResource.Spec spec;
  private final String namespace;

  PodAnnotations(PodResource pod) {
    spec = pod.spec;
    namespace = pod.getMetadata().getNamespace();
    values.putAll(Optional.ofNullable(pod.getMetadata().getAnnotations()).orElse(Map.of()));
    values.keySet().removeIf(key -> !key.startsWith(PREFIX));
  }

  /**
   * Returns the annotation suffix for each of the pod's services: the empty string for {@code
   * paceline.io/service}, and {@code PORT} for each {@code paceline.io/service-PORT}.
   */
  List<String> services() {
    List<String> services = new ArrayList<>(suffixesOf(FURTHER_SERVICE));
    if (values.containsKey(SERVICE) || (services.isEmpty() && !values.isEmpty())) {
      services.add(0, "");
    }
    if (services.size() > SERVICES_MAX) {
      warnings.add("only the first %s services of a pod are registered".formatted(SERVICES_MAX));
    }
    return services.stream().limit(SERVICES_MAX).toList();
  }

  /**
   * Returns the name, port, transport, tags and metadata of one of the {@link #services}.
   *
   * @throws IllegalArgumentException if an annotation is invalid. The message names the annotation
   *     and the rule that it violates
   */
  ServiceInstance describe(String service) {
    requireSmall();
    String name = name(service);
    Port port = service.isEmpty() ? mainPort() : port(FURTHER_SERVICE + service, service);
    ServiceInstance instance =
        ServiceInstance.builder(name)
            .port(number(port))
            .transport("UDP".equals(port.protocol()) ? Transport.UDP : Transport.TCP)
            .tags(tags())
            .meta(meta())
            .build();
    values.keySet().stream()
        .filter(other -> !FIXED_KEYS.contains(other))
        .filter(other -> !other.startsWith(META) && !other.startsWith(FURTHER_SERVICE))
        .findFirst()
        .ifPresent(unknown -> warnings.add(unknown + " is unknown, and is ignored"));
    return instance;
  }

  /** Returns whether clients should use the node's address instead of the pod's. */
  boolean usesNodeAddress() {
    return "node".equals(values.get(ADDRESS));
  }

  /** Returns the warnings collected so far about ignored annotations and assumed values. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  private void requireSmall() {
    int chars =
        values.entrySet().stream().mapToInt(e -> e.getKey().length() + e.getValue().length()).sum();
    if (chars > CHARS_MAX) {
      throw new IllegalArgumentException(
          "the annotations %s* have %s characters, at most %s are allowed"
              .formatted(PREFIX, chars, CHARS_MAX));
    }
  }

  /**
   * Returns the name of one of the {@link #services}. It includes the namespace, so that deploying
   * the same manifest to two namespaces creates two services.
   *
   * @throws IllegalArgumentException if the name is missing or invalid
   */
  String name(String service) {
    String key = service.isEmpty() ? SERVICE : FURTHER_SERVICE + service;
    String name = values.get(key);
    if (name == null) {
      throw new IllegalArgumentException(key + " is missing");
    }
    requireLabel(key, name);
    if (oneOf(SHARED, "false", "true").equals("true") || namespace.equals("default")) {
      return name;
    }
    return requireLabel(key + " with the namespace", name + "-" + namespace);
  }

  private static String requireLabel(String key, String name) {
    if (!LABEL.matcher(name).matches()) {
      throw invalid(key, name, "a DNS label: 1 to 63 letters, digits, '_' or inner '-'");
    }
    return name;
  }

  private String oneOf(String key, String byDefault, String other) {
    String value = values.getOrDefault(key, byDefault);
    if (!value.equals(byDefault) && !value.equals(other)) {
      throw invalid(key, value, byDefault + " or " + other);
    }
    return value;
  }

  private Port mainPort() {
    String text = values.get(PORT);
    if (text != null) {
      return port(PORT, text);
    }
    List<Port> declared = ports(spec.containers()).toList();
    if (declared.isEmpty()) {
      throw new IllegalArgumentException(PORT + " is missing, and no container declares a port");
    }
    Port first = declared.get(0);
    if (declared.size() > 1) {
      warnings.add(
          "%s is missing, so the first of %s ports is used: %s"
              .formatted(PORT, declared.size(), first.containerPort()));
    }
    return first;
  }

  private Port port(String key, String text) {
    List<Port> declared = ports(spec.containers()).toList();
    if (NUMBER.matcher(text).matches() && Integer.parseInt(text) <= 0xffff) {
      int number = Integer.parseInt(text);
      List<Port> same = declared.stream().filter(port -> port.containerPort() == number).toList();
      return same.stream()
          .filter(port -> same.size() == 1 || !"UDP".equals(port.protocol()))
          .findFirst()
          .orElse(new Port(null, number, null, null));
    }
    return Stream.concat(declared.stream(), ports(spec.initContainers()))
        .filter(port -> text.equals(port.name()))
        .findFirst()
        .orElseThrow(() -> invalid(key, text, "1 to 65535, or the name of a container's port"));
  }

  /** Returns the port to register. A pod that uses the node's address must have a host port. */
  private int number(Port port) {
    if (oneOf(ADDRESS, "pod", "node").equals("pod")) {
      return port.containerPort();
    }
    Integer hostPort = port.hostPort();
    if (hostPort == null) {
      throw new IllegalArgumentException(
          "%s is \"node\", but the port %s has no hostPort"
              .formatted(ADDRESS, port.containerPort()));
    }
    return hostPort;
  }

  private static Stream<Port> ports(List<PodResource.Container> containers) {
    return containers.stream().flatMap(container -> container.ports().stream());
  }

  private List<String> tags() {
    return Stream.of(values.getOrDefault(TAGS, "").split(","))
        .map(String::strip)
        .filter(tag -> !tag.isEmpty())
        .toList();
  }

  private Map<String, String> meta() {
    Map<String, String> meta = new TreeMap<>();
    for (String key : suffixesOf(META)) {
      if (PodService.RESERVED_KEYS.contains(key)) {
        warnings.add(META + key + " is ignored: the agent sets this key");
      } else {
        meta.put(key, values.get(META + key));
      }
    }
    return meta;
  }

  private List<String> suffixesOf(String prefix) {
    return values.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> key.substring(prefix.length()))
        .toList();
  }

  private static IllegalArgumentException invalid(String key, String value, String rule) {
    return new IllegalArgumentException(
        "%s (\"%s\") must be %s".formatted(key, DisplayText.excerpt(value), rule));
  }
}
