package io.paceline.consul.ecwid;

import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.RegistrationConfig;
import java.io.IOException;
import java.net.InetAddress;

/** The node of a process that configures none. */
final class DefaultNode {
  private DefaultNode() {}

  /**
   * Derives the node's name from a service ID. Such an ID is unique at a host's agent and survives
   * a restart, and a node's name needs both properties.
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
