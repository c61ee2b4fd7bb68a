package io.paceline.consul.internal.json;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.validation.Hosts;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An entry in a service's {@code TaggedAddresses} (Consul: {@code ServiceAddress}). */
public record ServiceAddressJson(String address, int port) {
  private static final int MAX_PORT = 65_535;

  /** Returns the tagged addresses that the instance was registered with. */
  static Map<String, ServiceAddressJson> registered(ServiceInstance instance) {
    Map<String, ServiceAddressJson> all = new TreeMap<>();
    instance
        .taggedAddresses()
        .forEach((tag, at) -> all.put(tag, new ServiceAddressJson(at.host(), at.port())));
    return all;
  }

  /**
   * Returns the instance's tagged addresses, including the defaults a Consul agent would derive
   * from its IP address. Returns null if there are none.
   */
  static @Nullable Map<String, ServiceAddressJson> taggedAddressesOf(ServiceInstance instance) {
    Map<String, ServiceAddressJson> all = registered(instance);
    String address = instance.address().orElse("");
    String family = AddressFamily.of(address);
    if (!family.isEmpty() && instance.externalNode().isEmpty()) {
      ServiceAddressJson primary = new ServiceAddressJson(address, instance.port());
      all.putIfAbsent("lan_" + family, primary);
      all.putIfAbsent("wan_" + family, primary);
    }
    return all.isEmpty() ? null : all;
  }

  /** Converts the tagged addresses in a response, skipping any whose host or port is invalid. */
  static Map<String, HostAndPort> usable(Map<String, ServiceAddressJson> json) {
    Map<String, HostAndPort> all = new LinkedHashMap<>();
    json.forEach(
        (tag, at) -> {
          if (Hosts.isValid(at.address) && at.port >= 0 && at.port <= MAX_PORT) {
            all.put(tag, HostAndPort.of(at.address, at.port));
          }
        });
    return all;
  }

  /**
   * Validates and converts the tagged addresses in a request. A tag such as {@code lan_ipv6}
   * requires an address of that family.
   */
  static Map<String, HostAndPort> validated(Map<String, ServiceAddressJson> json) {
    Map<String, HostAndPort> all = new LinkedHashMap<>();
    json.forEach(
        (tag, at) -> {
          String family = tag.substring(tag.indexOf('_') + 1);
          if (tag.matches("[lw]an_ipv[46]") && !AddressFamily.of(at.address).equals(family)) {
            throw new IllegalArgumentException(
                "Service tagged address \"" + tag + "\" must be a valid " + family + " address");
          }
          all.put(tag, HostAndPort.of(at.address, at.port));
        });
    return all;
  }
}
