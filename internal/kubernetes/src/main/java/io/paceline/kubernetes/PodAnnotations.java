package io.paceline.kubernetes;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.kubernetes.PodResource.Port;
import io.paceline.validation.DisplayText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the annotations of a pod. They are described in docs/reference/kubernetes.md. */
final class PodAnnotations {
  private static final String PREFIX = "paceline.io/";
  private static final String SERVICE = PREFIX + "service";
  private static final String PORT = PREFIX + "port";
  private static final String TAGS = PREFIX + "tags";
  private static final String ATTRIBUTE = PREFIX + "attribute-";

  /** Kubernetes allows 256 KiB, with which one pod could use up the room of its node. */
  private static final int CHARS_MAX = 4096;

  private static final Pattern LABEL = Pattern.compile("(?!-)[A-Za-z0-9_-]{1,63}(?<!-)");
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,4}");

  private final SortedMap<String, String> values = new TreeMap<>();
  private final PodResource.Spec spec;

  PodAnnotations(PodResource pod) {
    spec = pod.spec;
    values.putAll(Optional.ofNullable(pod.getMetadata().getAnnotations()).orElse(Map.of()));
    values.keySet().removeIf(key -> !key.startsWith(PREFIX));
  }

  boolean isEmpty() {
    return values.isEmpty();
  }

  /**
   * The name, port, transport, tags and attributes.
   *
   * @throws IllegalArgumentException naming the annotation and the rule
   */
  ServiceInstance describe() {
    requireKnownAndSmall();
    Port port = port();
    ServiceInstance.Builder instance =
        ServiceInstance.builder(service())
            .port(port.containerPort())
            .transport("UDP".equals(port.protocol()) ? Transport.UDP : Transport.TCP)
            .tags(tags());
    try {
      return instance.attributes(attributes()).build();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(ATTRIBUTE + "KEY: " + e.getMessage(), e);
    }
  }

  private void requireKnownAndSmall() {
    int chars = 0;
    for (Map.Entry<String, String> entry : values.entrySet()) {
      String key = entry.getKey();
      if (!List.of(SERVICE, PORT, TAGS).contains(key) && !key.startsWith(ATTRIBUTE)) {
        throw new IllegalArgumentException(
            "%s is unknown; use %s, %s, %s or %sKEY"
                .formatted(key, SERVICE, PORT, TAGS, ATTRIBUTE));
      }
      chars += key.length() + entry.getValue().length();
    }
    if (chars > CHARS_MAX) {
      throw new IllegalArgumentException(
          "the annotations %s* have %d characters, at most %d are allowed"
              .formatted(PREFIX, chars, CHARS_MAX));
    }
  }

  private String service() {
    String name = values.get(SERVICE);
    if (name == null) {
      throw new IllegalArgumentException(SERVICE + " is missing");
    }
    if (!LABEL.matcher(name).matches()) {
      throw invalid(SERVICE, name, "a DNS label: 1 to 63 letters, digits, '_' or inner '-'");
    }
    return name;
  }

  private Port port() {
    List<Port> declared = ports(spec.containers()).toList();
    String text = values.get(PORT);
    if (text == null) {
      if (declared.size() != 1) {
        throw new IllegalArgumentException(
            "%s is missing, and the containers declare %d ports instead of one"
                .formatted(PORT, declared.size()));
      }
      return declared.get(0);
    }
    if (NUMBER.matcher(text).matches() && Integer.parseInt(text) <= 0xffff) {
      int number = Integer.parseInt(text);
      List<Port> same = declared.stream().filter(port -> port.containerPort() == number).toList();
      return same.size() == 1 ? same.get(0) : new Port(null, number, null);
    }
    return Stream.concat(declared.stream(), ports(spec.initContainers()))
        .filter(port -> text.equals(port.name()))
        .findFirst()
        .orElseThrow(() -> invalid(PORT, text, "1 to 65535, or the name of a container's port"));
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

  private Map<String, String> attributes() {
    Map<String, String> attributes = new TreeMap<>();
    values.forEach(
        (key, value) -> {
          if (key.startsWith(ATTRIBUTE)) {
            attributes.put(key.substring(ATTRIBUTE.length()), value);
          }
        });
    return attributes;
  }

  private static IllegalArgumentException invalid(String key, String value, String rule) {
    return new IllegalArgumentException(
        "%s (\"%s\") must be %s".formatted(key, DisplayText.excerpt(value), rule));
  }
}
