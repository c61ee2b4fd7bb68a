package io.paceline.dns.mdns;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.snapshot.MirroredInstances;
import io.paceline.dns.records.TxtRecords;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.jmdns.ServiceInfo;
import org.jspecify.annotations.Nullable;

/** Converts an instance that JmDNS discovered to the catalog's form. */
final class DiscoveredInstance {
  private DiscoveredInstance() {}

  /** The catalog's id of an instance: its full name on the link. */
  static String id(ServiceInfo info) {
    return info.getName() + suffix(type(info));
  }

  /**
   * The instance; absent while it is incomplete, or where it has no address that others reach.
   *
   * @throws IllegalArgumentException if the catalog cannot hold it
   */
  static Optional<ServiceInstance> instance(ServiceInfo info) {
    String address = address(info);
    if (address == null || info.getPort() == 0) {
      return Optional.empty();
    }
    String type = type(info);
    boolean udp = type.endsWith("._udp");
    return Optional.of(
        ServiceInstance.builder(type.substring(1, type.length() - "._tcp".length()))
            .id(id(info))
            .address(address)
            .port(info.getPort())
            .transport(udp ? Transport.UDP : Transport.TCP)
            .attributes(TxtRecords.attributes(info.getTextBytes()))
            .meta(Map.of(MirroredInstances.SOURCE_KEY, ImportCandidates.MDNS))
            .build());
  }

  /** The type of an instance that was seen: {@code _ipp._tcp}. */
  static String type(ServiceInstance instance) {
    return "_" + instance.service() + "._" + instance.transport().label();
  }

  /** What an instance that was seen is called within its type. */
  static String name(ServiceInstance instance) {
    return instance.id().substring(0, instance.id().length() - suffix(type(instance)).length());
  }

  private static String suffix(String type) {
    return "." + type + ".local";
  }

  private static String type(ServiceInfo info) {
    String type = info.getType().toLowerCase(Locale.ROOT);
    return type.substring(0, type.length() - ".local.".length());
  }

  private static @Nullable String address(ServiceInfo info) {
    for (Inet4Address address : info.getInet4Addresses()) {
      return address.getHostAddress();
    }
    for (Inet6Address address : info.getInet6Addresses()) {
      if (!address.isLinkLocalAddress()) { // of no use beyond the link
        String text = address.getHostAddress();
        int scope = text.indexOf('%');
        return scope < 0 ? text : text.substring(0, scope);
      }
    }
    return null;
  }
}
