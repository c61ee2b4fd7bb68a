package io.paceline.dns.config;

import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.DisplayText;
import io.paceline.common.validation.Names;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The services to publish and the service types to import over multicast DNS. Immutable.
 *
 * @param links one address for each interface to publish on. All addresses on these interfaces are
 *     announced, but only the first link is browsed
 * @param publish the services whose local instances are published
 * @param browse the service types to import, such as {@code _ipp._tcp}
 */
public record MdnsConfig(List<InetAddress> links, List<String> publish, List<String> browse) {

  /**
   * Matches a service type. More lenient than RFC 6335 section 5.1, because real devices use longer
   * names and underscores.
   */
  private static final Pattern TYPE = Pattern.compile("_[a-z0-9][a-z0-9_-]{0,61}\\._(tcp|udp)");

  /**
   * Lowercases the service types. Throws {@link IllegalArgumentException} if a value is invalid.
   */
  public MdnsConfig {
    links = List.copyOf(links);
    publish = List.copyOf(publish);
    browse = browse.stream().map(Names::lowerCase).distinct().toList();
    links.forEach(MdnsConfig::requireUnicast);
    browse.forEach(MdnsConfig::requireType);
  }

  /**
   * Returns the catalog service names for the browsed types, such as {@code ipp} for {@code
   * _ipp._tcp}.
   */
  public Set<String> browsedServices() {
    return browse().stream()
        .map(type -> type.substring(1, type.indexOf('.')))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static void requireUnicast(InetAddress address) {
    Arguments.require(
        !address.isAnyLocalAddress() && !address.isMulticastAddress(),
        "mDNS address",
        DisplayText.of(address),
        "be one of this host's own addresses");
  }

  private static void requireType(String type) {
    Arguments.require(
        TYPE.matcher(type).matches(),
        "mDNS type",
        type,
        "be _NAME._tcp or _NAME._udp, with 1 to 62 letters, digits, hyphens and underscores");
  }
}
