package io.paceline.consul.ecwid;

import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.RegistrationConfig;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** The node of a process that configures none. */
final class DefaultNode {
  private DefaultNode() {}

  /**
   * Service IDs are unique at a host's agent and survive a restart. A node's name needs both
   * properties.
   */
  static RegistrationConfig of(ConsulConfig config, String serviceId) {
    try {
      String host = InetAddress.getLocalHost().getHostName();
      return RegistrationConfig.of(
          serviceId.isEmpty() ? host : host + "-" + serviceId, addressTowards(config.servers()));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not find this host's name and address; pass a RegistrationConfig: "
              + e.getMessage(),
          e);
    }
  }

  /** Connecting a UDP socket selects the route and sends nothing. */
  private static String addressTowards(List<ConsulAddress> servers) throws IOException {
    IOException failure = new IOException("no route to a Consul server");
    for (ConsulAddress server : servers) {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(new InetSocketAddress(server.host(), server.port()));
        return socket.getLocalAddress().getHostAddress();
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }
}
