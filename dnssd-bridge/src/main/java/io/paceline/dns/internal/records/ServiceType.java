package io.paceline.dns.internal.records;

import io.paceline.catalog.Transport;
import io.paceline.common.internal.validation.Names;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * A service type such as {@code _web._tcp} (RFC 6763 section 7).
 *
 * @param service the service name, without the underscore
 * @param transport the transport protocol, from the second label
 */
public record ServiceType(String service, Transport transport) {

  /** Parses two labels, or returns null if they are not a service type. */
  public static @Nullable ServiceType parse(String service, String transport) {
    Transport parsed =
        switch (Names.lowerCase(transport)) {
          case "_tcp" -> Transport.TCP;
          case "_udp" -> Transport.UDP;
          default -> null;
        };
    boolean legal = service.length() > 1 && service.startsWith("_");
    return legal && parsed != null ? new ServiceType(service.substring(1), parsed) : null;
  }

  /** Returns this type's name in a domain, or null if the service name is too long for a label. */
  public @Nullable Name in(Name domain) {
    return Labels.prepend("_" + service, Labels.prepend("_" + transport.label(), domain));
  }
}
