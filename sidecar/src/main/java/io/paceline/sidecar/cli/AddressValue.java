package io.paceline.sidecar.cli;

import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.host.LocalAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/** The value of an option that is an address, in any form of {@link HostAndPort}. */
final class AddressValue {
  private AddressValue() {}

  /**
   * An address of this host, in any form of {@link LocalAddress#parse}.
   *
   * @param option named in messages
   * @param defaultPort the port if none is written
   * @throws IllegalArgumentException if the text is malformed
   * @throws BindException if this host has no such address at the moment
   */
  static InetSocketAddress local(String option, String text, int defaultPort) throws IOException {
    try {
      return LocalAddress.parse(text, defaultPort);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
    } catch (BindException e) {
      throw unavailable(option, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * The address of a server. A name is resolved now.
   *
   * @throws IllegalArgumentException if the text is malformed
   * @throws BindException if the name cannot be resolved at the moment
   */
  static InetSocketAddress remote(String option, String text, int defaultPort)
      throws BindException {
    try {
      HostAndPort server = HostAndPort.parse(text, defaultPort);
      return new InetSocketAddress(InetAddress.getByName(server.host()), server.port());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
    } catch (UnknownHostException e) {
      throw unavailable(option, "\"" + text + "\" cannot be resolved", e);
    }
  }

  /** Checks seeds. They stay text, because a name is resolved again with every attempt. */
  static List<String> seeds(String option, List<String> texts) {
    for (String text : texts) {
      try {
        HostAndPort unused = HostAndPort.parse(text, GossipConfig.DEFAULT_PORT);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
      }
    }
    return texts;
  }

  private static BindException unavailable(String option, String what, IOException cause) {
    BindException failure = new BindException(option + ": " + what);
    failure.initCause(cause);
    return failure;
  }
}
