package io.paceline.sidecar.options;

import io.paceline.gossip.internal.host.LocalAddress;
import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.Variables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The local agent's HTTP endpoint, read from its configuration file. This keeps the CLI and the
 * systemd reload command working when an operator moves the HTTP port or enables HTTPS.
 *
 * @param address the agent's HTTP address; loopback if it listens on all addresses
 * @param certificate the agent's certificate file, if the agent serves HTTPS
 */
public record HostAgent(InetSocketAddress address, Optional<Path> certificate) {
  private static final String CONFIG = "/etc/paceline/paceline.yaml";

  /**
   * Reads the file named by {@code $PACELINE_CONFIG}, or else the one that the systemd unit uses.
   *
   * @return the local agent's endpoint, or empty if that file is missing, unreadable or invalid
   */
  public static Optional<HostAgent> find(Map<String, String> environment) {
    String named = environment.getOrDefault(AgentSettings.CONFIG.variable(), "");
    Path config = Path.of(named.isEmpty() ? CONFIG : named);
    if (!Files.isReadable(config)) {
      return Optional.empty();
    }
    try {
      Map<Setting<?>, ConfigFile.Value> file =
          ConfigFile.read(config, List.of(AgentSettings.HTTP, AgentSettings.HTTP_CERT_FILE));
      String bind = first(file, AgentSettings.HTTP).orElse(AgentSettings.HTTP_ADDRESS);
      InetSocketAddress address =
          LocalAddress.parse(bind, LocalAddress.loopback(AgentSettings.HTTP_PORT));
      if (address.getAddress().isAnyLocalAddress()) {
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort());
      }
      return Optional.of(
          new HostAgent(address, first(file, AgentSettings.HTTP_CERT_FILE).map(Path::of)));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the address in {@code CONSUL_HTTP_ADDR}, unless it is a Unix socket. */
  public static Optional<String> consulAddress(Map<String, String> environment) {
    return Optional.ofNullable(environment.get("CONSUL_HTTP_ADDR"))
        .filter(address -> !address.isEmpty() && !address.startsWith("unix:"))
        .map(address -> Variables.withConsulScheme(address, environment::get));
  }

  private static Optional<String> first(
      Map<Setting<?>, ConfigFile.Value> file, Setting<?> setting) {
    return Optional.ofNullable(file.get(setting)).map(value -> value.texts().getFirst());
  }
}
