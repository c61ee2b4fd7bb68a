package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Rewrites an imported instance and its node to use their WAN addresses (Consul: {@code
 * translate_wan_addrs}). Addresses are translated once, at import time, so that the Java, DNS and
 * HTTP APIs agree and queries do no extra work. The original address is kept under the {@code lan}
 * tag.
 */
final class WanAddresses {
  private static final List<String> TAGS = List.of("wan", "wan_ipv4", "wan_ipv6");
  private static final String LAN = "lan";

  private WanAddresses() {}

  static ServiceEntry translate(ServiceEntry entry) {
    return ServiceEntry.of(instance(entry), node(entry.node()), entry.suspicion());
  }

  private static ServiceInstance instance(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    Map<String, HostAndPort> tagged = instance.taggedAddresses();
    HostAndPort own = HostAndPort.of(entry.address(), instance.port());
    return first(tagged, wan -> !wan.host().isEmpty())
        .map(
            wan ->
                instance.toBuilder()
                    .address(wan.host())
                    .port(wan.port() == 0 ? own.port() : wan.port())
                    .taggedAddresses(withLan(tagged, own))
                    .build())
        .orElse(instance);
  }

  private static NodeEntry node(NodeEntry node) {
    Map<String, String> tagged = node.taggedAddresses();
    return first(tagged, wan -> !wan.isEmpty())
        .map(
            wan ->
                node.toBuilder()
                    .address(wan)
                    .taggedAddresses(withLan(tagged, node.address()))
                    .build())
        .orElse(node);
  }

  private static <T> Optional<T> first(Map<String, T> tagged, Predicate<T> usable) {
    return TAGS.stream().filter(tagged::containsKey).map(tagged::get).filter(usable).findFirst();
  }

  private static <T> Map<String, T> withLan(Map<String, T> tagged, T own) {
    Map<String, T> all = new LinkedHashMap<>(tagged);
    all.putIfAbsent(LAN, own);
    return all;
  }
}
