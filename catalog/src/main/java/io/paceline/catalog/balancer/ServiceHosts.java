package io.paceline.catalog.balancer;

import static java.util.Objects.requireNonNull;

import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;

/**
 * Maps URL hosts to service names for the HTTP client adapters. Immutable.
 *
 * <p>With HTTPS, an adapter sends the URL's host as the server name (SNI), and the certificate must
 * be valid for that host. Add the names that appear in your certificates:
 *
 * <pre>{@code
 * ServiceHosts hosts =
 *     ServiceHosts.DEFAULT
 *         .withDomain("svc.example.com") // https://orders.svc.example.com/ calls orders
 *         .withAlias("pay.example.com", "payment_service");
 * }</pre>
 *
 * <p>The mapping does not depend on the catalog's contents. If a host fell back to DNS while the
 * catalog lacks its service, an outage would send calls to an unrelated server. Matching is
 * case-insensitive.
 */
public final class ServiceHosts {
  /** The default mapping: any host without a dot, except {@code localhost}, is a service name. */
  public static final ServiceHosts DEFAULT = new ServiceHosts(new String[0], Map.of());

  private static final Pattern HOST = Pattern.compile("[\\w-]+(\\.[\\w-]+)*");

  /** The domains, sorted longest first. Each has a leading dot. */
  private final String[] suffixes;

  private final Map<String, String> aliases;

  private ServiceHosts(String[] suffixes, Map<String, String> aliases) {
    this.suffixes = suffixes;
    this.aliases = aliases;
  }

  /**
   * Returns a copy that maps {@code NAME.domain} to the service {@code NAME}. The service name may
   * itself contain dots. Hosts in this domain are no longer looked up in DNS.
   *
   * @param domain a domain name, such as {@code svc.example.com}
   * @throws IllegalArgumentException if the domain is not a valid host name
   */
  public ServiceHosts withDomain(String domain) {
    String[] longestFirst =
        Stream.concat(Stream.of(suffixes), Stream.of("." + checked("domain", domain)))
            .sorted((one, other) -> other.length() - one.length())
            .toArray(String[]::new);
    return new ServiceHosts(longestFirst, aliases);
  }

  /**
   * Returns a copy that maps {@code host} to {@code service}. Use this if the name in the
   * certificate differs from the service name, or if the service name is not valid in a URL.
   * Aliases take precedence over domains.
   *
   * @throws IllegalArgumentException if the host name or service name is invalid
   */
  public ServiceHosts withAlias(String host, String service) {
    Map<String, String> more = new HashMap<>(aliases);
    more.put(checked("host", host), Names.require("service", service));
    return new ServiceHosts(suffixes, Map.copyOf(more));
  }

  /** Returns the service that a host maps to, or empty for an ordinary host. */
  public Optional<String> serviceOf(String host) {
    String name = Names.lowerCase(host);
    String alias = aliases.get(name);
    if (alias != null) {
      return Optional.of(alias);
    }
    for (String suffix : suffixes) {
      if (name.endsWith(suffix) && name.length() > suffix.length()) {
        return Optional.of(host.substring(0, host.length() - suffix.length()));
      }
    }
    boolean isOrdinary = name.contains(".") || name.contains(":") || name.equals("localhost");
    return isOrdinary ? Optional.empty() : Optional.of(host);
  }

  /**
   * Returns the service that a URL refers to, or empty if the URL has an ordinary host or a
   * non-default port.
   *
   * @param port the URL's port, or -1 if the URL has none
   */
  public Optional<String> serviceOf(String scheme, String host, int port) {
    boolean isDefaultPort = port == -1 || port == (Names.equal(scheme, "https") ? 443 : 80);
    return isDefaultPort ? serviceOf(host) : Optional.empty();
  }

  /**
   * Returns the server names (SNI) to set in the {@link javax.net.ssl.SSLParameters} of a
   * connection to a service's host. Unless they are set, the JDK sends only a name that contains a
   * dot. The list is empty if TLS forbids the name, for example because it has an underscore.
   */
  public static List<SNIServerName> serverNames(String host) {
    try {
      return List.of(new SNIHostName(host));
    } catch (IllegalArgumentException _) {
      return List.of();
    }
  }

  private static String checked(String what, String host) {
    Arguments.require(
        HOST.matcher(requireNonNull(host, what)).matches(),
        what,
        host,
        "be a host name, such as svc.example.com");
    return Names.lowerCase(host);
  }
}
