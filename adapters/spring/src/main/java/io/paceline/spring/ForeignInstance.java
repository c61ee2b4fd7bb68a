package io.paceline.spring;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.validation.Hosts;
import io.paceline.common.internal.validation.Names;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * An instance reported by another discovery client.
 *
 * @param endpoints the host:port strings for the instance's host name and each of its resolved
 *     addresses
 */
record ForeignInstance(ServiceEntry entry, Set<String> endpoints) {
  /**
   * Converts a Spring Cloud instance. Blocks while resolving its host name.
   *
   * @param tags the {@link QueryTags}. Spring's instances have no tags, but Consul's client has
   *     already selected them by these
   * @throws IllegalArgumentException if the instance cannot be represented in a catalog
   */
  static ForeignInstance of(
      String service,
      org.springframework.cloud.client.ServiceInstance listed,
      String datacenter,
      List<String> tags) {
    String host = requireNonNullElse(listed.getHost(), "").replaceAll("^\\[|]$", "");
    Map<String, String> meta =
        new LinkedHashMap<>(requireNonNullElse(listed.getMetadata(), Map.of()));
    meta.values().removeIf(Objects::isNull);
    meta.put(PacelineServiceInstance.SECURE, Boolean.toString(listed.isSecure()));
    ServiceInstance instance =
        ServiceInstance.builder(service)
            .id(requireNonNullElse(listed.getInstanceId(), service + ":" + listed.getPort()))
            .port(listed.getPort())
            .zone(meta.getOrDefault(PacelineServiceInstance.ZONE, ""))
            .tags(tags)
            .meta(meta)
            .build();
    NodeEntry node = NodeEntry.builder(host, Hosts.require("host", host), datacenter).build();
    return new ForeignInstance(ServiceEntry.of(instance, node), resolve(host, listed.getPort()));
  }

  static String endpoint(String host, int port) {
    return Names.lowerCase(host) + ":" + port;
  }

  private static Set<String> resolve(String host, int port) {
    Set<String> endpoints = new HashSet<>(Set.of(endpoint(host, port)));
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        endpoints.add(endpoint(address.getHostAddress(), port));
      }
    } catch (UnknownHostException _) {
      // Fall back to comparing host names. If calls can't resolve the host either, the instance
      // will be ejected.
    }
    return endpoints;
  }
}
