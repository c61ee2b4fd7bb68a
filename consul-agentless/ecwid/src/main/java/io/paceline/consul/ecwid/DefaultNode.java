package io.paceline.consul.ecwid;

import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.RegistrationConfig;
import java.io.IOException;
import java.net.InetAddress;

/** Derives the Consul node for a process that does not configure one. */
final class DefaultNode {
  private DefaultNode() {}

  /**
   * Derives the node's name from a service ID. Service IDs are unique per host and stable across
   * restarts, as node names must be.
   */
  static RegistrationConfig.Builder of(ClientConfig config, String serviceId) {
    try {
      String host = InetAddress.getLocalHost().getHostName();
      return RegistrationConfig.builder(
          serviceId.isEmpty() ? host : host + "-" + serviceId, config.sourceAddress());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not find this host's name and address; pass them to AgentlessConsul.client: "
              + e.getMessage(),
          e);
    }
  }
}
