package io.paceline.sidecar.options;

import static io.paceline.sidecar.options.OptionValues.localAddress;

import io.paceline.dns.config.MdnsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Multicast DNS. */
final class MdnsOptions {
  @Option(
      names = "--mdns",
      paramLabel = "ADDRESS",
      split = ",",
      description = {
        "turn on multicast DNS for the local network that has this address of the host"
            + " (default: off)",
        "Give one address for each network. The agent announces the host as"
            + " 'paceline-NODE.local'."
      })
  private List<String> links = List.of();

  @Option(
      names = "--mdns-publish",
      paramLabel = "SERVICE",
      split = ",",
      description = "services of this agent to publish by multicast DNS")
  private List<String> publish = List.of();

  @Option(
      names = "--mdns-browse",
      paramLabel = "_TYPE._tcp",
      split = ",",
      description = {
        "service types to import from multicast DNS into the catalog",
        "The agent browses the first network of --mdns."
      })
  private List<String> browse = List.of();

  /** Absent without {@code --mdns}. */
  Optional<MdnsConfig> config() throws IOException {
    if (links.isEmpty()) {
      if (!publish.isEmpty() || !browse.isEmpty()) {
        throw new IllegalArgumentException("--mdns-publish and --mdns-browse need --mdns");
      }
      return Optional.empty();
    }
    List<InetAddress> addresses = new ArrayList<>();
    for (String link : links) {
      InetSocketAddress address = localAddress("--mdns", link, 0);
      if (address.getPort() != 0) {
        throw new IllegalArgumentException("--mdns takes no port: it is always 5353");
      }
      addresses.add(address.getAddress());
    }
    return Optional.of(
        MdnsConfig.builder(addresses.get(0))
            .otherLinks(addresses.subList(1, addresses.size()))
            .publish(publish)
            .browse(browse)
            .build());
  }
}
