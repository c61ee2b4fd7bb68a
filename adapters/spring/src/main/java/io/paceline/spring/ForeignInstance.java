package io.paceline.spring;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.common.validation.Names;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * An instance that another discovery client lists.
 *
 * @param serviceId the name of its service, as the other registry spells it
 * @param endpoints the instance's host and the addresses that it resolves to, each combined with
 *     the port
 */
record ForeignInstance(ServiceEntry entry, String serviceId, Set<String> endpoints) {
  /**
   * Converts an instance. This blocks to resolve its host.
   *
   * @throws IllegalArgumentException if a catalog cannot hold the instance
   */
  static ForeignInstance of(
      String service, org.springframework.cloud.client.ServiceInstance listed, String datacenter) {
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
            .meta(meta)
            .build();
    NodeEntry node = NodeEntry.builder(host, host, datacenter).build();
    return new ForeignInstance(
        ServiceEntry.of(instance, node),
        requireNonNullElse(listed.getServiceId(), service),
        resolve(host, listed.getPort()));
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
    } catch (UnknownHostException e) {
      // Fall back to comparing host names. If calls cannot resolve it, the instance is ejected.
    }
    return endpoints;
  }
}
