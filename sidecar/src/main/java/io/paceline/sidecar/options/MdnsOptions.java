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
      description = "address of each link for multicast DNS (default: none)")
  private List<String> links = List.of();

  @Option(
      names = "--mdns-publish",
      paramLabel = "SERVICE",
      split = ",",
      description = "local services to publish by multicast DNS")
  private List<String> publish = List.of();

  @Option(
      names = "--mdns-proxy",
      paramLabel = "SERVICE",
      split = ",",
      description = "services to publish also for members on other links")
  private List<String> proxy = List.of();

  @Option(
      names = "--mdns-browse",
      paramLabel = "_TYPE._tcp",
      split = ",",
      description = "service types to import from multicast DNS")
  private List<String> browse = List.of();

  /** Absent without {@code --mdns}. */
  Optional<MdnsConfig> config() throws IOException {
    if (links.isEmpty()) {
      if (!publish.isEmpty() || !proxy.isEmpty() || !browse.isEmpty()) {
        throw new IllegalArgumentException(
            "--mdns-publish, --mdns-proxy and --mdns-browse need --mdns");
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
            .proxy(proxy)
            .browse(browse)
            .build());
  }
}
