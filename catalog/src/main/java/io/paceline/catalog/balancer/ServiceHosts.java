package io.paceline.catalog.balancer;

import static java.util.Objects.requireNonNull;

import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.Names;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Says which hosts in URLs stand for services, for the adapters of HTTP clients. Immutable.
 *
 * <p>With HTTPS, an adapter sends the URL's host as the server name (SNI), and the certificate must
 * be valid for that host. So add the names that your certificates have:
 *
 * <pre>{@code
 * ServiceHosts hosts =
 *     ServiceHosts.DEFAULT
 *         .withDomain("svc.example.com") // https://orders.svc.example.com/ calls orders
 *         .withAlias("pay.example.com", "payment_service");
 * }</pre>
 *
 * <p>The catalog's content plays no part in this. If a host fell back to DNS while the catalog
 * lacks its service, an outage would send calls to a foreign server. Case does not matter.
 */
public final class ServiceHosts {
  /** A host without a dot is the name of a service, unless it is {@code localhost}. */
  public static final ServiceHosts DEFAULT = new ServiceHosts(new String[0], Map.of());

  private static final Pattern HOST = Pattern.compile("[\\w-]+(\\.[\\w-]+)*");

  /** The domains, each with a leading dot, and the longest first. */
  private final String[] suffixes;

  private final Map<String, String> aliases;

  private ServiceHosts(String[] suffixes, Map<String, String> aliases) {
    this.suffixes = suffixes;
    this.aliases = aliases;
  }

  /**
   * Returns a copy in which {@code NAME.domain} stands for the service {@code NAME}, which may have
   * dots itself. No host below the domain is looked up in DNS any more.
   *
   * @param domain such as {@code svc.example.com}
   * @throws IllegalArgumentException if the domain is not a host name
   */
  public ServiceHosts withDomain(String domain) {
    String[] longestFirst =
        Stream.concat(Stream.of(suffixes), Stream.of("." + checked("domain", domain)))
            .sorted((one, other) -> other.length() - one.length())
            .toArray(String[]::new);
    return new ServiceHosts(longestFirst, aliases);
  }

  /**
   * Returns a copy in which this host stands for the service. Use it if the certificate has another
   * name than the service, or if a URL cannot hold the service's name. An alias wins over a domain.
   *
   * @throws IllegalArgumentException if the host is not a host name, or the service's name is
   *     invalid
   */
  public ServiceHosts withAlias(String host, String service) {
    Map<String, String> more = new HashMap<>(aliases);
    more.put(checked("host", host), Names.require("service", service));
    return new ServiceHosts(suffixes, Map.copyOf(more));
  }

  /** Returns the service that a host stands for; absent if the host is an ordinary one. */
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
   * Returns the service that a URL names. It is absent if the host is an ordinary one, or if the
   * URL has another port than the default of its scheme.
   *
   * @param port -1 if the URL has none
   */
  public Optional<String> serviceOf(String scheme, String host, int port) {
    boolean isDefaultPort = port == -1 || port == (Names.equal(scheme, "https") ? 443 : 80);
    return isDefaultPort ? serviceOf(host) : Optional.empty();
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
