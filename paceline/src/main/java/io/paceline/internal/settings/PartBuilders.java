package io.paceline.internal.settings;

import io.paceline.catalog.HostAndPort;
import io.paceline.consul.ConsulConfig;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.MdnsConfig;
import io.paceline.gossip.internal.embedded.GossipConfig;
import java.net.BindException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Holds the builders of a member's components while the settings are applied. Not thread-safe. */
final class PartBuilders {
  final GossipConfig.Builder gossip;
  final DnsConfig.Builder dns = DnsConfig.builder();
  final MdnsConfig.Builder mdns = MdnsConfig.builder();
  final ConsulConfig.Builder consul;

  PartBuilders(String name, List<String> consulServers) {
    consul = ConsulConfig.builder(consulServers.toArray(String[]::new));
    gossip = GossipConfig.lan(name);
  }

  /** Resolves the recursors' host names once, so that a typo is detected at startup. */
  void recursors(List<String> servers) throws BindException {
    for (String server : servers) {
      try {
        InetAddress unused =
            InetAddress.getByName(HostAndPort.parse(server, DnsConfig.RECURSOR_PORT).host());
      } catch (UnknownHostException e) {
        BindException failure = new BindException("\"" + server + "\" cannot be resolved");
        failure.initCause(e);
        throw failure;
      }
    }
    dns.recursors(servers);
  }
}
