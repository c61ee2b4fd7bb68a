package io.paceline.catalog.adapter;

import io.paceline.validation.Names;

/**
 * Decides which URLs name a service, for the adapters of HTTP clients. The form alone decides. If a
 * name fell back to DNS while the catalog lacks it, an outage would send calls to a foreign host.
 */
public final class ServiceUrls {
  private ServiceUrls() {}

  /**
   * Whether the host is a service's name: it has no dot, is not {@code localhost} or an IPv6
   * address, and the port is the scheme's default.
   *
   * @param port -1 if the URL has none
   */
  public static boolean namesService(String scheme, String host, int port) {
    return (port == -1 || port == (Names.equal(scheme, "https") ? 443 : 80))
        && host.indexOf('.') < 0
        && host.indexOf(':') < 0
        && !Names.equal(host, "localhost");
  }
}
