package io.paceline.catalog.internal.adapter;

import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;

/**
 * Builds the server name for a TLS handshake (SNI). By default, the JDK sends the name only if it
 * contains a dot.
 */
public final class ServerNames {
  private ServerNames() {}

  /**
   * Returns the host as a server name, or an empty list if TLS forbids that name, for example
   * because it has an underscore.
   */
  public static List<SNIServerName> of(String host) {
    try {
      return List.of(new SNIHostName(host));
    } catch (IllegalArgumentException e) {
      return List.of();
    }
  }
}
