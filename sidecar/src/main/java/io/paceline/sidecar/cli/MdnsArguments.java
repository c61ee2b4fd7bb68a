package io.paceline.sidecar.cli;

import io.paceline.dns.config.MdnsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the options of multicast DNS. */
final class MdnsArguments {
  private MdnsArguments() {}

  /** Empty without {@code --mdns}. */
  static Optional<MdnsConfig> config(AgentArguments arguments) throws IOException {
    List<InetAddress> links = new ArrayList<>();
    for (String text : AgentRun.list(arguments, AgentOption.MDNS)) {
      InetSocketAddress address = AddressValue.local(AgentOption.MDNS.flag(), text, 0);
      if (address.getPort() != 0) {
        throw new IllegalArgumentException("--mdns takes no port: it is always 5353");
      }
      links.add(address.getAddress());
    }
    if (links.isEmpty()) {
      if (Stream.of(AgentOption.MDNS_PUBLISH, AgentOption.MDNS_PROXY, AgentOption.MDNS_BROWSE)
          .anyMatch(arguments::has)) {
        throw new IllegalArgumentException(
            "--mdns-publish, --mdns-proxy and --mdns-browse need --mdns");
      }
      return Optional.empty();
    }
    return Optional.of(
        MdnsConfig.builder(links.get(0))
            .otherLinks(links.subList(1, links.size()))
            .publish(AgentRun.list(arguments, AgentOption.MDNS_PUBLISH))
            .proxy(AgentRun.list(arguments, AgentOption.MDNS_PROXY))
            .browse(AgentRun.list(arguments, AgentOption.MDNS_BROWSE))
            .build());
  }
}
